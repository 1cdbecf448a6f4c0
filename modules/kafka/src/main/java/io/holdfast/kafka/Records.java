// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.internal.eventstore.codec.StoredPayload;
import io.holdfast.internal.subscription.handler.ErasureHandling;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Decides which records an event becomes, and with which identities. Thread-safe.
 *
 * @param contract the application's function; {@code null} to publish each event as it is
 * @param erasureTopics the topics in which erasures are announced; empty if they are not
 */
record Records(
    String topic,
    URI source,
    EncryptedPayloads encrypted,
    @Nullable Function<StreamDomainEvent<?>, List<KafkaRecord>> contract,
    Set<String> erasureTopics) {
  private static final String SUBJECT = "holdfastsubject";
  private static final String ERASED = "io.holdfast.subject.erased";

  /** The metadata entries that say how to read the stored content. */
  private static final List<String> FORMAT =
      List.of(BinaryMode.CONTENT_TYPE, CloudEventWriter.DATA_BASE64);

  /** The event's payload is an {@link ErasedPayload} or a {@link StoredPayload.OfStream}. */
  List<ProducerRecord<String, byte[]>> of(StreamDomainEvent<?> event) {
    if (!(event.payload() instanceof StoredPayload.OfStream stored)) {
      return convert(event, null);
    }
    boolean isPersonal = ErasureHandling.isInClear(event);
    boolean isConfidential = isPersonal || stored.content().confidential();
    if (isConfidential && encrypted == EncryptedPayloads.LEAVE_OUT) {
      String subject = event.subject() == null ? "" : event.subject();
      return convert(event.withPayload(new ErasedPayload(subject)), null);
    }
    Object object = stored.object();
    var records =
        convert(object == null ? event : event.withPayload(object), stored.content().payload());
    for (ProducerRecord<String, byte[]> record : records) {
      if (isConfidential && encrypted == EncryptedPayloads.REFUSE) {
        throw unpublishable(
            "%s is stored encrypted, and topic '%s' would have it in clear; set KafkaPublisher.encryptedPayloads to LEAVE_OUT or SEND_IN_CLEAR, or filter the event out"
                .formatted(name(event), record.topic()));
      } else if (isPersonal
          && record.headers().lastHeader("ce_" + SUBJECT) != null
          && !erasureTopics.isEmpty()
          && !erasureTopics.contains(record.topic())) {
        throw unpublishable(
            "%s has a subject, and topic '%s' would not learn of its erasure; pass the topic to KafkaPublisher.announceErasures"
                .formatted(name(event), record.topic()));
      }
    }
    return records;
  }

  private List<ProducerRecord<String, byte[]>> convert(
      StreamDomainEvent<?> event, @Nullable SerializedPayload content) {
    if (contract == null) {
      var whole =
          outward(
              event,
              event.streamId(),
              event.type(),
              withSubject(event, event.metadata()),
              event.tags());
      return List.of(BinaryMode.record(topic, whole, content, json -> identifyWhole(json, event)));
    }
    List<ProducerRecord<String, byte[]>> records = new ArrayList<>();
    Map<List<String>, Integer> counts = new HashMap<>();
    for (KafkaRecord chosen : call(contract, event)) {
      String to = chosen.topic().orElse(topic);
      if (!chosen.namesDataSubject()
          && chosen.payload().isEmpty()
          && ErasureHandling.isInClear(event)) {
        throw unpublishable(
            "%s has personal data, which consumers of topic '%s' could not find after an erasure; give the record its own payload, or leave out withoutDataSubject()"
                .formatted(name(event), to));
      }
      String key = chosen.key().orElse(event.streamId());
      // Only like records are counted, so a build that adds other ones changes no id.
      int number = counts.merge(List.of(to, key, chosen.type()), 1, Integer::sum);
      String id = id(event, to, key, chosen.type(), Integer.toString(number));
      var record =
          BinaryMode.record(
              to,
              outward(event, key, chosen.type(), publicMetadata(event, chosen), Set.of()),
              chosen.payload().orElse(content),
              json -> identify(json, id));
      chosen
          .headers()
          .forEach((name, value) -> record.headers().remove(name).add(name, value.getBytes(UTF_8)));
      records.add(record);
    }
    return records;
  }

  private static List<KafkaRecord> call(
      Function<StreamDomainEvent<?>, List<KafkaRecord>> contract, StreamDomainEvent<?> event) {
    return requireNonNull(
        contract.apply(event),
        "the function of records has returned null; return List.of() instead");
  }

  private static EventMetadata publicMetadata(StreamDomainEvent<?> event, KafkaRecord chosen) {
    Map<String, @Nullable Object> entries = new HashMap<>(event.metadata().entries());
    entries
        .keySet()
        .removeIf(name ->
            !BinaryMode.TRACE.contains(name)
                && !(chosen.namesDataSubject() && name.equals(EventMetadata.REDACTED))
                && !(chosen.payload().isEmpty() && FORMAT.contains(name)));
    EventMetadata metadata = new EventMetadata(null, null, null, entries);
    return chosen.namesDataSubject() ? withSubject(event, metadata) : metadata;
  }

  private static EventMetadata withSubject(StreamDomainEvent<?> event, EventMetadata metadata) {
    return ErasureHandling.isInClear(event) ? metadata.with(SUBJECT, event.subject()) : metadata;
  }

  /** The event as consumers see it. A record of a contract does not show the event's id. */
  private StreamDomainEvent<?> outward(
      StreamDomainEvent<?> event,
      String key,
      String type,
      EventMetadata metadata,
      Set<String> tags) {
    return new StreamDomainEvent<>(
        contract == null ? event.id() : "",
        key,
        type,
        event.version(),
        event.timestamp(),
        event.payload(),
        metadata,
        tags);
  }

  /**
   * Keeps the identity of an export in other attributes: they have the version and the event's id.
   */
  private void identifyWhole(ObjectNode json, StreamDomainEvent<?> event) {
    json.set("holdfastsource", json.get("source"));
    json.set("holdfastid", json.get("id"));
    if (json.has(CloudEventWriter.QUOTED)) {
      json.put(
          CloudEventWriter.QUOTED,
          json.get(CloudEventWriter.QUOTED).asText().replaceFirst("\\bid\\b", "holdfastid"));
    }
    identify(json, id(event));
  }

  private void identify(ObjectNode json, String id) {
    json.put("source", source.toString());
    json.put("id", id);
  }

  /**
   * Consumers store these ids: never change how they are made. After a restore, a new event may get
   * the version and the id of a lost one, so the time of recording counts, too.
   */
  private static String id(StreamDomainEvent<?> event, String... more) {
    StringBuilder text =
        new StringBuilder(128).append(event.version()).append(':').append(event.timestamp());
    append(text, event.streamId(), event.id());
    append(text, more);
    return UUID.nameUUIDFromBytes(text.toString().getBytes(UTF_8)).toString();
  }

  private static void append(StringBuilder text, String... parts) {
    for (String part : parts) {
      text.append(':').append(part.length()).append(':').append(part);
    }
  }

  /**
   * The record that announces an erasure in one partition. Its id is always new: an announcement is
   * repeated after a late record of the subject, so consumers must not drop it.
   */
  ProducerRecord<String, byte[]> erasure(String subject, String to, int partition) {
    String id = UUID.randomUUID().toString();
    var event =
        new StreamDomainEvent<>(
            id,
            subject,
            ERASED,
            1,
            System.currentTimeMillis(),
            subject,
            EventMetadata.empty().with(SUBJECT, subject));
    var record = BinaryMode.record(to, event, null, json -> identify(json, id));
    return new ProducerRecord<>(
        record.topic(), partition, record.key(), record.value(), record.headers());
  }

  static String name(StreamDomainEvent<?> event) {
    return "event %s of stream '%s'".formatted(event.version(), event.streamId());
  }

  /**
   * The failure that parks an event. If the payload has a subject, Holdfast withholds all of a
   * failure's message but its summary, so the reason is passed as one.
   *
   * @param reason must not quote the payload
   */
  static ParkEventException unpublishable(String reason) {
    return new ParkEventException(reason, SerializationException.withSummary(reason));
  }
}
