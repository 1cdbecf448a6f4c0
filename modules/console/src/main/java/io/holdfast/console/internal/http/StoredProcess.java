// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * What a process still waits for, by the {@link io.holdfast.workflows.WorkflowEvent}s at the end of
 * its stream. Unlike {@code Workflows.process}, this needs no class of the service, and asks no
 * actor.
 *
 * @param isComplete false if only the stream's last events were read, or some are not JSON
 */
record StoredProcess(
    String streamId, long version, boolean hasEnded, boolean isComplete, List<Message> messages) {
  private static final int MAX_EVENTS = 1_000;
  private static final long MAX_BYTES = 1 << 20;

  /**
   * A command or a deadline that is open, or was refused.
   *
   * @param version of the event that says when and where it goes. The message is the event before
   *     it
   * @param target empty if the process itself gets it
   * @param refusal the class of the exception; {@code null} if the message is open
   */
  record Message(
      long version, String type, String target, @Nullable Instant due, @Nullable String refusal) {
    ObjectNode json() {
      return ApiJson.MAPPER
          .createObjectNode()
          .put("version", version - 1)
          .put("type", type)
          .put("target", target)
          .put("due", Objects.toString(due, null))
          .put("refusal", refusal);
    }
  }

  /** The time since which a manager's timed messages get answers. Earlier releases stored none. */
  static CompletionStage<Instant> answeredSince(EventStore store, String manager) {
    return store
        .readStream(manager + ".start|marks", ReadStreamOptions.all().limit(1))
        .thenApply(
            read -> read.events().isEmpty() ? Instant.EPOCH : read.events().get(0).recordedAt());
  }

  static CompletionStage<StoredProcess> read(
      EventStore store, String manager, String id, Instant answeredSince) {
    String streamId = manager + ".process|" + id;
    return store
        .readStream(streamId, ReadStreamOptions.all().reversed().limit(MAX_EVENTS), MAX_BYTES)
        .thenApply(read -> of(streamId, read, answeredSince));
  }

  private static StoredProcess of(String streamId, ReadStreamResult read, Instant answeredSince) {
    List<StreamDomainEvent<?>> events = new ArrayList<>(read.events());
    Collections.reverse(events);
    Map<String, Message> messages = new LinkedHashMap<>();
    boolean hasEnded = false;
    boolean isEnding = false;
    boolean isComplete = read.continueFrom().isEmpty();
    String previousType = "";
    for (StreamDomainEvent<?> event : events) {
      switch (event.type()) {
        case "ProcessCommandQueued", "ProcessDeadlineSet" -> {
          JsonNode data = ShownPayloads.of(event).data();
          Instant due =
              data.has("dueMillis") ? Instant.ofEpochMilli(data.get("dueMillis").asLong()) : null;
          isComplete &= data.isObject();
          boolean hasFired =
              due != null
                  && due.isBefore(answeredSince)
                  && event.recordedAt().isBefore(answeredSince);
          if (data.isObject() && !hasFired) {
            messages.putIfAbsent(
                data.path("id").asText(),
                new Message(
                    event.version(), previousType, data.path("target").asText(), due, null));
          }
        }
        case "ProcessCommandAnswered" -> {
          String id = ShownPayloads.of(event).data().path("id").asText();
          isEnding |= id.equals("end-when-answered");
          Message sent = messages.remove(id);
          if (sent != null && event.metadata().entries().get("refusal") instanceof String refusal) {
            messages.put(
                id, new Message(sent.version(), sent.type(), sent.target(), sent.due(), refusal));
          }
        }
        case "ProcessEnded" -> hasEnded = true;
        default -> previousType = event.type();
      }
    }
    if (hasEnded || isEnding) {
      messages.values().removeIf(message -> message.target().isEmpty());
    }
    return new StoredProcess(
        streamId, read.currentVersion(), hasEnded, isComplete, List.copyOf(messages.values()));
  }

  ObjectNode json() {
    ObjectNode json =
        ApiJson.MAPPER
            .createObjectNode()
            .put("streamId", streamId)
            .put("version", version)
            .put("ended", hasEnded)
            .put("complete", isComplete);
    json.putArray("messages").addAll(messages.stream().map(Message::json).toList());
    return json;
  }
}
