// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The events of the programs, their upcasters, and their subjects. */
final class Orders {
  private Orders() {}

  sealed interface OrderEvent {
    /** Empty if the event has no subject. */
    String person();
  }

  record Paid(long number, String person) implements OrderEvent {}

  record Shipped(long number, String person) implements OrderEvent {}

  /** A state whose list is changed in place. */
  record Basket(List<String> items) {}

  /** A stored type. */
  enum Type {
    PAID("Paid", "Paid"),
    SHIPPED("Shipped", "Shipped"),
    RENAMED("Sent", "Shipped"),
    SPLIT("Sold", "Paid", "Shipped", "Paid"),
    DROPPED("Viewed");

    final String stored;
    private final String parts;

    Type(String stored, String... parts) {
      this.stored = stored;
      this.parts = String.join(" ", parts);
    }

    /** The types that it is read as. */
    List<String> parts() {
      return parts.isEmpty() ? List.of() : List.of(parts.split(" ", -1));
    }
  }

  enum Upcasters {
    DECLARED,
    /** Behind a serializer that lacks {@code typeChanges()}: only stored types select events. */
    HIDDEN
  }

  private static final Map<Upcasters, EventSerializer> SERIALIZERS =
      Map.of(Upcasters.DECLARED, json(), Upcasters.HIDDEN, new Wrapper(json()));

  static Object payload(String type, long number, String person) {
    return switch (type) {
      case "Paid" -> new Paid(number, person);
      case "Shipped" -> new Shipped(number, person);
      default -> Map.of("number", number, "person", person);
    };
  }

  static EventStore start(EventStoreBuilder store, Upcasters upcasters) {
    return store
        .serializer(requireNonNull(SERIALIZERS.get(upcasters)))
        .encryption(new PlainKey(), (type, payload) -> subjectOf(payload))
        .start();
  }

  private static Optional<String> subjectOf(Object payload) {
    Object person = payload instanceof Map<?, ?> old ? old.get("person") : "";
    return Optional.of(payload instanceof OrderEvent event ? event.person() : "" + person)
        .filter(subject -> !subject.isEmpty());
  }

  private static EventSerializer json() {
    JsonEventSerializer.Builder json =
        JsonEventSerializer.lossless().register(OrderEvent.class).register(Basket.class);
    upcast(json, "Sent", List.of("Shipped"));
    upcast(json, "Sold", List.of("Paid", "Sent", "Paid"));
    upcast(json, "Viewed", List.of());
    return json.build();
  }

  private static void upcast(JsonEventSerializer.Builder json, String type, List<String> into) {
    json.upcaster(type, 1, Set.copyOf(into), event -> parts(event, into));
  }

  private static List<JsonEvent> parts(JsonEvent event, List<String> types) {
    return types.stream().map(type -> new JsonEvent(type, 1, event.payload())).toList();
  }

  private record Wrapper(EventSerializer inner) implements EventSerializer {
    @Override
    public Optional<String> typeOf(Object payload) {
      return inner.typeOf(payload);
    }

    @Override
    public SerializedPayload serialize(String type, Object payload) {
      return inner.serialize(type, payload);
    }

    @Override
    public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
      return inner.deserialize(type, payload);
    }
  }

  private record PlainKey() implements MasterKey {
    @Override
    public byte[] encrypt(byte[] key, byte[] subject) {
      return key.clone();
    }

    @Override
    public byte[] decrypt(byte[] encrypted, byte[] subject) {
      return encrypted.clone();
    }
  }
}
