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
import io.cloudevents.rw.CloudEventRWException;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.serialization.SerializedPayload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts events to CloudEvents in Kafka's binary mode: the attributes are headers, and the
 * payload is the record's value. Thread-safe.
 *
 * <ol>
 *   <li>{@link CloudEventWriter} writes the event as a CloudEvent in JSON, whose members become the
 *       headers. They depend only on the kind of the payload, so a small placeholder stands for it.
 *       Only a string or null is passed as it is.
 *   <li>That JSON has the placeholder as {@code data}, as {@code data_base64}, or not at all. This
 *       decides the form of the value.
 * </ol>
 */
final class BinaryMode {
  private static final Logger LOG = LoggerFactory.getLogger(BinaryMode.class);

  static final String CONTENT_TYPE = "datacontenttype";
  private static final String DATA = "data";
  private static final Set<String> NOT_COPIED_TO_HEADERS =
      Set.of("specversion", DATA, CloudEventWriter.DATA_BASE64, CloudEventWriter.CONVERTED);
  private static final Pattern JSON_TYPE = Pattern.compile("(?i)[^;]+[/+]json\\s*(;.*)?");
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final CloudEventWriter WRITER = new CloudEventWriter(MAPPER);

  /** The headers that each CloudEvent needs, with a value that is valid for all. */
  private static final List<Header> REQUIRED =
      Stream.of("ce_specversion", "ce_id", "ce_source", "ce_type")
          .<Header>map(name -> new RecordHeader(name, "1.0".getBytes(UTF_8)))
          .toList();

  /** The names of unreadable headers. They may come from events, so their number is limited. */
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private static final int MAX_WARNINGS = 100;

  /** The W3C trace context. Tracing libraries look for it in headers without a prefix. */
  static final List<String> TRACE = List.of("traceparent", "tracestate");

  private BinaryMode() {}

  /**
   * The record that {@link Sender} publishes. Its value is the serialized payload, except in three
   * cases:
   *
   * <ul>
   *   <li>It is empty if the payload is erased or left out, or if the CloudEvent has no data.
   *   <li>A string that the CloudEvent has as {@code data_base64} is decoded.
   *   <li>A string with a content type such as {@code text/plain} loses its JSON quotes.
   * </ul>
   *
   * @param identify may change the attributes
   */
  static ProducerRecord<String, byte[]> record(
      String topic,
      StreamDomainEvent<?> event,
      @Nullable SerializedPayload payload,
      Consumer<ObjectNode> identify) {
    ObjectNode json = WRITER.write(withPlaceholder(event, payload));
    identify.accept(json);
    ProducerRecord<String, byte[]> record = write(topic, event.streamId(), json, payload);
    for (String name : TRACE) {
      if (event.metadata().entries().get(name) instanceof String value) {
        record.headers().add(name, value.getBytes(UTF_8));
      }
    }
    return record;
  }

  private static ProducerRecord<String, byte[]> write(
      String topic, String key, ObjectNode json, @Nullable SerializedPayload payload) {
    var record = KafkaMessageFactory.createWriter(topic, key).create(SpecVersion.V1);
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

  /**
   * Reads a record with the header as a consumer of CloudEvents would, which fails on the whole
   * record. Other consumers can read it, so this is only a warning.
   */
  static void warnIfUnreadable(String name, String value) {
    if (WARNED.contains(name) || WARNED.size() >= MAX_WARNINGS) {
      return;
    }
    Headers headers = new RecordHeaders(REQUIRED).add(name, value.getBytes(UTF_8));
    try {
      KafkaMessageFactory.createReader(headers, new byte[0]).toEvent();
    } catch (CloudEventRWException unreadable) {
      if (WARNED.add(name)) { // The value may be personal data, so it is not logged.
        LOG.warn(
            "Consumers that use the CloudEvents SDK will reject records with the header '{}'. After 'ce_', a name may have only ASCII letters and digits; ce_time needs a time in RFC 3339, and ce_dataschema a URI. If you have such consumers, correct it, or leave out the prefix 'ce_'. This is logged once",
            name);
      }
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
}
