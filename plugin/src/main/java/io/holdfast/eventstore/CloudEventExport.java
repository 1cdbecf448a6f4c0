// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.RecordedLosses;
import io.holdfast.internal.eventstore.codec.ContentReading;
import io.holdfast.internal.eventstore.codec.ImportedJson;
import io.holdfast.internal.eventstore.codec.StoredPayload;
import io.holdfast.internal.serialization.NegativeZeros;
import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.serialization.SerializedPayload;
import java.io.IOException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Exports a store's events as {@linkplain CloudEventWriter CloudEvents}, decrypted, decompressed
 * and upcast. Each names the content type and the schema version that its data has after upcasting,
 * so an import does not upcast it again. The data is not converted to the application's classes.
 */
public final class CloudEventExport {
  private static final JsonMapper JSON =
      JsonMapper.builder(StoredJson.factory())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();
  private static final CloudEventWriter WRITER = new CloudEventWriter(JSON);

  private CloudEventExport() {}

  /**
   * One line of JSON for each event that matches the filter, without a line terminator. The events
   * are those of {@link EventStore#readAll} from {@link FeedOffset#streamsFirst}, so one that is
   * appended meanwhile may come twice.
   *
   * @return fails like {@code readAll}, and with a {@link RejectedException} if the store has a
   *     wrapper that does not {@linkplain ForwardingEventStore#allowsSearch allow searches}. While
   *     nodes refuse a stream that the filter may select, as after a loss, it fails at its end like
   *     a read of that stream
   */
  public static Source<String, NotUsed> lines(EventStore store, FeedFilter filter) {
    requireNonNull(store, "store");
    requireNonNull(filter, "filter");
    if (store instanceof ForwardingEventStore wrapper && wrapper.allowsSearch()) {
      return lines(wrapper.delegate(), filter);
    }
    EventStore contents =
        Destination.viewOf(
                store, new ContentReading(/* withObjects= */ false, /* prefersRedacted= */ false))
            .orElse(null);
    if (contents == null) {
      return Source.failed(
          new RejectedException(
              "*",
              "an export would bypass the wrapper %s, which may hide events; export the store that it wraps, or override ForwardingEventStore.allowsSearch()"
                  .formatted(store.getClass().getName())));
    }
    return contents
        .readAll(filter, FeedOffset.streamsFirst())
        .map(item -> line(item.event()))
        .concatLazy(RecordedLosses.check(contents, filter));
  }

  private static String line(StreamDomainEvent<?> event) throws IOException {
    ObjectNode json = WRITER.write(withContent(event));
    json.remove(CloudEventWriter.CONVERTED); // The content type names the schema version.
    if (event.subject() != null) {
      json.put(CloudEventWriter.CONVERTED, CloudEventWriter.DECRYPTED);
    }
    return JSON.writeValueAsString(json);
  }

  private static StreamDomainEvent<?> withContent(StreamDomainEvent<?> event) throws IOException {
    if (event.payload() instanceof StoredPayload.OfActor ofActor) {
      return event.withPayload(ofActor.object());
    }
    if (!(event.payload() instanceof StoredPayload.OfStream stored)) {
      return event; // It is erased.
    }
    SerializedPayload content = stored.content().payload();
    return ImportedJson.naming(content.contentType(), event.withPayload(data(content)));
  }

  private static JsonNode data(SerializedPayload content) throws IOException {
    if (!content.isJson()) {
      return JSON.getNodeFactory().binaryNode(content.bytes().toArrayUnsafe());
    }
    try (JsonParser json = new NegativeZeros(JSON.createParser(content.bytes().utf8String()))) {
      return JSON.readTree(json);
    }
  }
}
