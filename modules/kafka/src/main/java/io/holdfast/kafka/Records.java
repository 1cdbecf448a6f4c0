// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cloudevents.SpecVersion;
import io.cloudevents.core.data.BytesCloudEventData;
import io.cloudevents.kafka.KafkaMessageFactory;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Converts events to CloudEvents in Kafka's binary mode: the attributes are headers, and the
 * payload is the record's value. Thread-safe.
 *
 * <ol>
 *   <li>The store's serializer writes the payload, without compression and encryption.
 *   <li>{@link CloudEventWriter} writes the event as a CloudEvent in JSON, whose members become the
 *       headers. They depend only on the kind of the payload, so a small placeholder stands for it.
 *       Only a string or null is passed as it is.
 *   <li>That JSON has the placeholder as {@code data}, as {@code data_base64}, or not at all. This
 *       decides the form of the value.
 * </ol>
 */
final class Records {
  private static final String CONTENT_TYPE = "datacontenttype";
  private static final String DATA = "data";
  private static final String GZIP = "application/vnd.holdfast.gzip";
  private static final Set<String> NOT_COPIED_TO_HEADERS =
      Set.of("specversion", DATA, CloudEventWriter.DATA_BASE64);
  private static final Pattern JSON_TYPE = Pattern.compile("(?i)[^;]+[/+]json\\s*(;.*)?");
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final CloudEventWriter WRITER = new CloudEventWriter(MAPPER);

  private final String topic;
  private final EventSerializer serializer;
  private final EncryptedPayloads encrypted;

  Records(String topic, EventSerializer serializer, EncryptedPayloads encrypted) {
    this.topic = topic;
    this.serializer = serializer;
    this.encrypted = encrypted;
  }

  /**
   * The record that {@link Sender} publishes. Its value is the serialized payload, except in three
   * cases:
   *
   * <ul>
   *   <li>It is empty if the payload is erased or left out, or if the CloudEvent has no data.
   *   <li>A string that the CloudEvent has as {@code data_base64} is decoded.
   *   <li>A string with a content type such as {@code text/plain} loses its JSON quotes.
   * </ul>
   */
  ProducerRecord<String, byte[]> of(StreamDomainEvent<?> event) {
    SerializedPayload payload = payloadToPublish(event);
    ObjectNode json = WRITER.write(withPlaceholder(event, payload));
    var record = KafkaMessageFactory.createWriter(topic, event.streamId()).create(SpecVersion.V1);
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      if (!NOT_COPIED_TO_HEADERS.contains(member.getKey())) {
        record.withContextAttribute(member.getKey(), member.getValue().asText());
      }
    }
    boolean hasBase64 = json.has(CloudEventWriter.DATA_BASE64);
    boolean hasData = hasBase64 || json.has(DATA);
    if (payload == null || !hasData) {
      // Null would be a tombstone, for which consumers do not call their deserializer.
      return record.end(BytesCloudEventData.wrap(new byte[0]));
    }
    if (!hasBase64 && !json.has(CONTENT_TYPE)) { // Binary mode has no default content type.
      record.withContextAttribute(CONTENT_TYPE, SerializedPayload.JSON);
    }
    return record.end(BytesCloudEventData.wrap(value(json, payload)));
  }

  /**
   * The value of the record. If the data in {@code json} is a string, it is the real payload, and
   * may need decoding. All other data is a placeholder for the serialized payload.
   */
  private static byte[] value(ObjectNode json, SerializedPayload payload) {
    byte[] serialized = payload.bytes().toArrayUnsafe();
    JsonNode base64 = json.get(CloudEventWriter.DATA_BASE64);
    if (base64 != null) {
      return base64.isTextual() ? Base64.getDecoder().decode(base64.asText()) : serialized;
    }
    JsonNode data = json.path(DATA);
    boolean isPlainText =
        data.isTextual()
            && json.has(CONTENT_TYPE)
            && !JSON_TYPE.matcher(json.path(CONTENT_TYPE).asText()).matches();
    return isPlainText ? data.asText().getBytes(UTF_8) : serialized;
  }

  /** The payload without compression and encryption; {@code null} if none is published. */
  private @Nullable SerializedPayload payloadToPublish(StreamDomainEvent<?> event) {
    if (event.payload() instanceof ErasedPayload) {
      return null;
    }
    // The event is decoded already. Serializing it again shows which layers the store adds.
    SerializedPayload stored = serializer.serialize(event.type(), event.payload());
    SerializedPayload plain = serializer.unwrap(event.type(), stored);
    boolean isPlain = isAtMostCompressed(stored, plain);
    boolean hasPersonalData = event.subject() != null && !event.isRedacted();
    if (isPlain && !hasPersonalData) {
      return plain;
    }
    return switch (encrypted) {
      case SEND_IN_CLEAR -> plain;
      case LEAVE_OUT -> null;
      case REFUSE ->
          throw unpublishable(
              "%s is stored encrypted, and topic '%s' would have it in clear; set KafkaPublisher.encryptedPayloads to LEAVE_OUT or SEND_IN_CLEAR, or filter the event out"
                  .formatted(name(event), topic));
    };
  }

  /**
   * Any layer but compression counts as encryption, also that of the user's own serializer. A
   * compressed payload names the content type of the layer below it in its parameter "content".
   */
  private static boolean isAtMostCompressed(SerializedPayload stored, SerializedPayload plain) {
    return stored.equals(plain)
        || (stored.mediaType().equals(GZIP)
            && stored.parameter("content").equals(Optional.of(plain.contentType())));
  }

  /** The event with as much of its payload as decides the attributes. */
  private static StreamDomainEvent<?> withPlaceholder(
      StreamDomainEvent<?> event, @Nullable SerializedPayload payload) {
    if (payload == null) {
      return event.withPayload(NullNode.getInstance());
    }
    EventMetadata metadata =
        payload.contentType().equals(SerializedPayload.JSON)
            ? event.metadata()
            : event.metadata().with(CONTENT_TYPE, payload.contentType());
    return new StreamDomainEvent<>(
        event.id(),
        event.streamId(),
        event.type(),
        event.version(),
        event.timestamp(),
        placeholderFor(payload),
        metadata,
        event.tags());
  }

  /** Only a string or null is parsed: all other JSON leads to the same attributes. */
  private static JsonNode placeholderFor(SerializedPayload payload) {
    if (!payload.isJson()) {
      return BinaryNode.valueOf(new byte[0]);
    }
    byte[] bytes = payload.bytes().toArrayUnsafe();
    boolean isStringOrNull = bytes.length > 0 && (bytes[0] == '"' || bytes[0] == 'n');
    try {
      return isStringOrNull ? MAPPER.readTree(bytes) : MAPPER.createObjectNode();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The bytes of the key, the value and the headers of a record. */
  static long size(ProducerRecord<String, byte[]> record) {
    long bytes = record.key().getBytes(UTF_8).length;
    for (Header header : record.headers()) {
      bytes += header.key().length() + header.value().length;
    }
    return bytes + record.value().length;
  }

  static String name(StreamDomainEvent<?> event) {
    return "event %s of stream '%s'".formatted(event.version(), event.streamId());
  }

  /**
   * The failure that parks an event. If the payload has a subject, Holdfast withholds all of a
   * failure's message but its <em>summary</em>, so the reason is passed as one.
   *
   * @param reason must not quote the payload
   */
  static ParkEventException unpublishable(String reason) {
    return new ParkEventException(reason, SerializationException.withSummary(reason));
  }
}
