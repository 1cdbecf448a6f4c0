// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.holdfast.console.internal.common.Json;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.NewEvent;
import org.jspecify.annotations.Nullable;

/**
 * The event store's limits for events. A whole log is checked against them before its first event
 * is written. The store checks each event again.
 *
 * @param maxIdLength the maximum length of stream ids, event ids, types and tags, in characters
 * @param maxEventBytes the maximum size of an event as JSON
 * @param maxBatchEvents the maximum number of events in one batch
 * @param maxBatchBytes the maximum size of the events in one batch
 */
public record EventLimits(
    int maxIdLength, long maxEventBytes, int maxBatchEvents, long maxBatchBytes) {
  /** The size of an event beside its payload, metadata and names. */
  public static final int ROW_BYTES = 128;

  /** An event is never stored with more bytes for each character of its text. */
  private static final int MAX_GROWTH = 8;

  public static EventLimits of(Config config) {
    Config eventStore = config.getConfig("holdfast.event-store");
    return new EventLimits(
        eventStore.getInt("max-id-length"),
        eventStore.getBytes("max-event-bytes"),
        eventStore.getInt("max-batch-events"),
        eventStore.getBytes("max-batch-bytes"));
  }

  /**
   * @param textLength the number of characters of the event in its log
   */
  void check(String streamId, NewEvent<JsonNode> event, long textLength)
      throws BrokenLineException {
    checkId("subject", streamId);
    checkId("id", event.id());
    checkId("type", event.type());
    for (String tag : event.tags()) {
      checkId(CloudEventWriter.TAGS, tag);
    }
    if (ROW_BYTES + MAX_GROWTH * textLength <= maxEventBytes) {
      return;
    }
    long bytes = ROW_BYTES + jsonBytes(event);
    if (bytes > maxEventBytes) {
      throw new BrokenLineException(
          "the event has %s bytes; the most is %s (holdfast.event-store.max-event-bytes)"
              .formatted(bytes, maxEventBytes));
    }
  }

  private void checkId(String attribute, @Nullable String id) throws BrokenLineException {
    if (id == null || id.isEmpty()) {
      throw new BrokenLineException("'%s' is empty".formatted(attribute));
    }
    if (id.length() > maxIdLength) {
      throw new BrokenLineException(
          "'%s' has %s characters; the most is %s (holdfast.event-store.max-id-length)"
              .formatted(attribute, id.length(), maxIdLength));
    }
  }

  /** Slightly more than the store counts, because the field names of the record are included. */
  private static long jsonBytes(NewEvent<JsonNode> event) {
    try {
      return Json.MAPPER.writeValueAsBytes(event).length;
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("JSON that was read cannot be written", e);
    }
  }
}
