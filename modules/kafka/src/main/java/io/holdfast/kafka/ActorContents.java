// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.eventstore.codec.StoredPayload;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.serialization.EventContent;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import java.io.NotSerializableException;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.DisabledJavaSerializer;
import org.apache.pekko.serialization.JavaSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Finds the content of a persistent actor's event: its stored bytes, with the content type of their
 * Pekko serializer. Adapters and migrations give objects, so only their results are serialized
 * again. Thread-safe.
 */
final class ActorContents {
  private static final String CBOR = "application/cbor";
  private static final String PROTOBUF = "application/protobuf";

  /** By name, because the modules for Jackson are optional. */
  private static final Map<String, String> CONTENT_TYPES =
      Map.of(
          "org.apache.pekko.serialization.jackson.JacksonJsonSerializer",
          SerializedPayload.JSON,
          "org.apache.pekko.serialization.jackson3.JacksonJsonSerializer",
          SerializedPayload.JSON,
          "org.apache.pekko.serialization.jackson.JacksonCborSerializer",
          CBOR,
          "org.apache.pekko.serialization.jackson3.JacksonCborSerializer",
          CBOR,
          "org.apache.pekko.remote.serialization.ProtobufSerializer",
          PROTOBUF,
          "org.apache.pekko.serialization.StringSerializer",
          "text/plain; charset=utf-8");

  // The classes of actors' events are written for Pekko, which may use Jackson 3.
  private static final EventSerializer BY_GETTERS =
      JsonEventSerializer.lossless().allowJackson3Annotations().build();
  private static final EventSerializer WITH_FIELDS =
      JsonEventSerializer.lossless().allowJackson3Annotations().module(new AllFields()).build();

  private final Serialization pekko;

  ActorContents(ActorSystem<?> system) {
    this.pekko = SerializationExtension.get(system);
  }

  /** Replaces the payload of an actor's event with one like that of a stream's event. */
  StreamDomainEvent<?> resolve(StreamDomainEvent<?> event) {
    if (!(event.payload() instanceof StoredPayload.OfActor actor)) {
      return event;
    }
    SerializedPayload payload =
        actor.isAdapted() ? write(event.type(), actor.object()) : stored(event.type(), actor);
    return event.withPayload(
        new StoredPayload.OfStream(
            new EventContent(event.type(), payload, /* confidential= */ false), actor.object()));
  }

  private SerializedPayload stored(String type, StoredPayload.OfActor event) {
    SerializedObject stored = event.stored();
    Serializer serializer = pekko.serializerByIdentity().apply(stored.serializerId());
    boolean isMigrated =
        isJackson(serializer)
            && Manifest.parse(stored.manifest())
                .isMigratedTo(Manifest.parse(Serializers.manifestFor(serializer, event.object())));
    return isMigrated
        ? write(type, event.object())
        : content(serializer, stored.bytes().toArrayUnsafe());
  }

  /** An object as Pekko would store it; as JSON if no serializer is bound to its class. */
  SerializedPayload write(String type, Object object) {
    Serializer serializer = boundTo(object);
    return serializer == null
            || serializer instanceof DisabledJavaSerializer
            || serializer instanceof JavaSerializer
        ? json(type, object)
        : content(serializer, pekko.serialize(object).get());
  }

  private @Nullable Serializer boundTo(Object object) {
    try {
      return pekko.serializerFor(object.getClass());
    } catch (NotSerializableException unbound) {
      return null;
    }
  }

  private static SerializedPayload content(Serializer serializer, byte[] bytes) {
    return new SerializedPayload(
        contentType(serializer),
        ByteString.fromArrayUnsafe(isJackson(serializer) ? decompress(serializer, bytes) : bytes));
  }

  private static SerializedPayload json(String type, Object object) {
    try {
      return WITH_FIELDS.serialize(type, object);
    } catch (SerializationException hasFieldThatIsNoData) {
      return BY_GETTERS.serialize(type, object);
    }
  }

  private static String contentType(Serializer serializer) {
    return CONTENT_TYPES.getOrDefault(serializer.getClass().getName(), "application/octet-stream");
  }

  private static boolean isJackson(Serializer serializer) {
    String contentType = contentType(serializer);
    return contentType.equals(SerializedPayload.JSON) || contentType.equals(CBOR);
  }

  /**
   * A manifest of Pekko's Jackson serializers, such as {@code shop.Added#2}.
   *
   * @param className empty with {@code type-in-manifest = off}
   * @param version empty if the class has no migration
   */
  private record Manifest(String className, OptionalInt version) {
    static Manifest parse(String text) {
      int at = text.lastIndexOf('#');
      return at < 0
          ? new Manifest(text, OptionalInt.empty())
          : new Manifest(
              text.substring(0, at), OptionalInt.of(Integer.parseInt(text.substring(at + 1))));
    }

    /**
     * A migration belongs to the stored class, so the version of another class says nothing. It
     * converts each version but its current one, including later ones.
     */
    boolean isMigratedTo(Manifest read) {
      boolean isRenamed = !read.className.isEmpty() && !read.className.equals(className);
      return isRenamed
          || (read.version.isPresent() && read.version.getAsInt() != version.orElse(1));
    }
  }

  /** Pekko compresses large payloads, with gzip or with a frame of its own around LZ4. */
  private static byte[] decompress(Serializer jackson, byte[] bytes) {
    try {
      return (byte[])
          jackson.getClass().getMethod("decompress", byte[].class).invoke(jackson, (Object) bytes);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "%s cannot decompress an event; use a tested version of Pekko"
              .formatted(jackson.getClass().getName()),
          e);
    }
  }

  /** Writes private fields, as Pekko's own mapper does. */
  private static final class AllFields extends SimpleModule {
    private static final long serialVersionUID = 1L;

    @Override
    public void setupModule(SetupContext context) {
      ObjectMapper mapper = context.getOwner();
      mapper.setVisibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY);
    }
  }
}
