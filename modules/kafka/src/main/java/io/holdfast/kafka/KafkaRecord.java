// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static java.util.Objects.requireNonNull;

import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializedPayload;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A record that {@linkplain KafkaPublisher#records a publisher's function} creates from an event.
 * By default it goes to the publisher's topic, with the stream id as its key. Immutable.
 */
public final class KafkaRecord {
  private static final EventSerializer JSON = JsonEventSerializer.of();

  private static final Pattern TOPIC = Pattern.compile("(?!\\.\\.?$)[\\w.-]{1,249}");
  private static final Pattern RESERVED =
      Pattern.compile("(?i)content-type|ce_(specversion|id|source|type|holdfast.*)");

  private final String type;
  private final Optional<SerializedPayload> payload;
  private final Optional<String> key;
  private final Optional<String> topic;
  private final Map<String, String> headers;
  private final boolean namesDataSubject;

  private KafkaRecord(
      String type,
      Optional<SerializedPayload> payload,
      Optional<String> key,
      Optional<String> topic,
      Map<String, String> headers,
      boolean namesDataSubject) {
    this.type = requireNonNull(type, "type");
    this.payload = payload;
    this.key = key;
    this.topic = topic;
    this.headers = headers;
    this.namesDataSubject = namesDataSubject;
  }

  /**
   * A record with its own payload.
   *
   * @param payload is written as JSON with Jackson 2, as {@link JsonEventSerializer#of} does. For
   *     another format or mapper, pass a {@link SerializedPayload}
   * @throws io.holdfast.serialization.SerializationException if it cannot be written
   */
  public static KafkaRecord of(String type, Object payload) {
    requireNonNull(type, "type");
    SerializedPayload bytes =
        requireNonNull(payload, "payload") instanceof SerializedPayload given
            ? given
            : JSON.serialize(type, payload);
    return new KafkaRecord(
        type,
        Optional.of(bytes),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        /* namesDataSubject= */ true);
  }

  /**
   * A record with the event's stored content, including the fields that this build does not know.
   * It has no data if the event is erased.
   */
  public static KafkaRecord ofStoredContent(String type) {
    return new KafkaRecord(
        type,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        /* namesDataSubject= */ true);
  }

  /**
   * Returns a copy with a different key, which is also its {@code subject} attribute. Records of
   * one stream stay in order only if they have the same key and topic.
   *
   * @throws IllegalArgumentException if the key is empty
   */
  public KafkaRecord withKey(String key) {
    if (requireNonNull(key, "key").isEmpty()) {
      throw new IllegalArgumentException(
          "the key is empty; give one, or leave it out to use the stream id");
    }
    return new KafkaRecord(type, payload, Optional.of(key), topic, headers, namesDataSubject);
  }

  /**
   * Returns a copy for a different topic.
   *
   * @throws IllegalArgumentException if the name is invalid
   */
  public KafkaRecord withTopic(String topic) {
    return new KafkaRecord(
        type, payload, key, Optional.of(checkedTopic(topic)), headers, namesDataSubject);
  }

  /**
   * Returns a copy with a header added or replaced. A name such as {@code ce_region} makes it an
   * attribute of the CloudEvent. If the CloudEvents SDK could not read it, as with {@code
   * ce_tenant_id}, a warning is logged once: only consumers of plain headers can read the record.
   *
   * @param value is written in UTF-8
   * @throws IllegalArgumentException for {@code content-type}, {@code ce_specversion}, {@code
   *     ce_id}, {@code ce_source}, {@code ce_type}, and names that begin with {@code ce_holdfast}
   */
  public KafkaRecord withHeader(String name, String value) {
    if (RESERVED.matcher(requireNonNull(name, "name")).matches()) {
      throw new IllegalArgumentException(
          "header '%s' is set by the publisher; choose another name".formatted(name));
    }
    BinaryMode.warnIfUnreadable(name, requireNonNull(value, "value"));
    Map<String, String> more = new LinkedHashMap<>(headers);
    more.put(name, value);
    return new KafkaRecord(
        type, payload, key, topic, Collections.unmodifiableMap(more), namesDataSubject);
  }

  /**
   * Returns a copy without the headers {@code ce_holdfastsubject} and {@code ce_holdfastredacted},
   * which name the person whose data the event has. Use it only if the record has no personal data:
   * consumers cannot match it with an erasure, so its topic needs no {@linkplain
   * KafkaPublisher#announceErasures announcements}. {@link KafkaPublisher#encryptedPayloads} still
   * applies. A subject's {@linkplain #ofStoredContent stored content} cannot be published in this
   * way, except in its redacted form.
   */
  public KafkaRecord withoutDataSubject() {
    return new KafkaRecord(type, payload, key, topic, headers, /* namesDataSubject= */ false);
  }

  public String type() {
    return type;
  }

  /** Empty for the event's stored content. */
  public Optional<SerializedPayload> payload() {
    return payload;
  }

  /** Empty for the stream id. */
  public Optional<String> key() {
    return key;
  }

  /** Empty for the publisher's topic. */
  public Optional<String> topic() {
    return topic;
  }

  public Map<String, String> headers() {
    return headers;
  }

  /** False after {@link #withoutDataSubject}. */
  public boolean namesDataSubject() {
    return namesDataSubject;
  }

  static String checkedTopic(String topic) {
    if (!TOPIC.matcher(requireNonNull(topic, "topic")).matches()) {
      throw new IllegalArgumentException(
          "topic '%s': must have 1 to 249 ASCII letters, digits, '.', '_' or '-'".formatted(topic));
    }
    return topic;
  }
}
