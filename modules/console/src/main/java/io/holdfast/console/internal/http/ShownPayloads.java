// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.holdfast.console.internal.common.Json;
import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.eventstore.ReadOnlyStore;
import io.holdfast.internal.eventstore.encryption.RedactedForms;
import io.holdfast.internal.query.ActorBytes;
import io.holdfast.internal.serialization.EncryptedForms;
import io.holdfast.internal.serialization.ErrorsAsExceptions;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.serialization.CompressingEventSerializer;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Reads any stored payload for display. Any serializer of a service may decrypt, so none is called
 * unless the service allows decrypted data. Thread-safe.
 */
final class ShownPayloads implements EventSerializer {
  private static final EventSerializer JSON =
      CompressingEventSerializer.of(JsonEventSerializer.of());

  private final ActorSystem<?> system;
  private final @Nullable EventSerializer service;

  /** A payload that is decoded only if it is shown. */
  record Payload(String contentType, Supplier<Shown> shown) {}

  /**
   * @param note tells people how the data differs from stored JSON
   */
  record Shown(JsonNode data, @Nullable String note) {}

  /**
   * @param service {@code null} unless decrypted data may be shown
   */
  ShownPayloads(ActorSystem<?> system, @Nullable EventStore service) {
    this.system = system;
    this.service = service == null ? null : ReadOnlyStore.serializerOf(service);
  }

  @Override
  public Optional<String> typeOf(Object payload) {
    return Optional.empty();
  }

  @Override
  public SerializedPayload serialize(String type, Object payload) {
    throw new SerializationException("the console stores no events");
  }

  @Override
  public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
    return List.of(
        new TypedPayload(type, new Payload(payload.contentType(), () -> show(type, payload))));
  }

  /** The display of an event's payload, whichever store has read it. */
  static Shown of(StreamDomainEvent<?> event) {
    if (event.payload() instanceof ErasedPayload) {
      return new Shown(NullNode.getInstance(), "Erased.");
    }
    return event.payload() instanceof Payload payload
        ? payload.shown().get()
        : new Shown(Json.toTree(event.payload()), null);
  }

  private Shown show(String type, SerializedPayload stored) {
    EventSerializer serializer = service;
    try {
      return ErrorsAsExceptions.call(
          () -> serializer == null ? asStored(type, stored) : decoded(serializer, type, stored));
    } catch (Exception e) { // a serializer may throw any exception
      return new Shown(
          ofBytes(stored.bytes()).data(), "The stored bytes, because it cannot be read: " + e);
    }
  }

  static Shown asStored(String type, SerializedPayload stored) {
    SerializedPayload plain = JSON.unwrap(type, stored);
    if (EncryptedForms.isEncrypted(plain)) {
      return RedactedForms.of(plain)
          .map(form ->
              new Shown(asStored(type, form).data(), "Encrypted. This is its redacted form."))
          .orElseGet(() -> new Shown(NullNode.getInstance(), "Encrypted."));
    }
    return plain.isJson()
        ? new Shown(Json.readVerbatim(plain.bytes().utf8String()), null)
        : ofBytes(plain.bytes());
  }

  private Shown decoded(EventSerializer serializer, String type, SerializedPayload stored) {
    Optional<SerializedObject> ofActor = ActorBytes.read(stored);
    if (ofActor.isPresent()) {
      SerializedObject event = ofActor.get();
      Object object =
          SerializationExtension.get(system)
              .deserialize(event.bytes().toArray(), event.serializerId(), event.manifest())
              .get();
      return new Shown(ofObject(object), "Read by Pekko's serializer.");
    }
    SerializedPayload plain = serializer.unwrap(type, stored);
    if (plain.isJson()) {
      return asStored(type, plain);
    }
    List<TypedPayload> read = serializer.deserialize(type, stored);
    if (read.size() == 1 && read.getFirst().payload() instanceof byte[] bytes) {
      return ofBytes(ByteString.fromArrayUnsafe(bytes));
    }
    List<JsonNode> parts = read.stream().map(part -> ofObject(part.payload())).toList();
    return new Shown(
        parts.size() == 1 ? parts.get(0) : Json.toTree(parts), "Read by the service's serializer.");
  }

  /** An object as JSON, or else as its string, as for a message of Protocol Buffers. */
  static JsonNode ofObject(Object object) {
    try {
      return asStored("object", JSON.serialize("object", object)).data();
    } catch (SerializationException noJson) {
      return TextNode.valueOf(Problem.encodable(object.toString()));
    }
  }

  private static Shown ofBytes(ByteString bytes) {
    String text = bytes.utf8String();
    boolean isText =
        ByteString.fromString(text).equals(bytes)
            && text.chars().allMatch(c -> !Character.isISOControl(c) || Character.isWhitespace(c));
    return new Shown(
        TextNode.valueOf(isText ? text : bytes.encodeBase64().utf8String()),
        "%s bytes, shown as %s.".formatted(bytes.size(), isText ? "text" : "Base64"));
  }
}
