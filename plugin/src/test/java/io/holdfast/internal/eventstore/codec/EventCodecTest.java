// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.IdGenerator;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EventCodecTest {
  record Paid(int amount) {}

  record Shipped(String to) {}

  private static final EventMetadata METADATA = EventMetadata.empty().withUserId("ann");

  private static VersionedEvent stored(String type, Object payload) {
    EventCodec codec = new EventCodec(JsonEventSerializer.of(), () -> "id-1");
    EventData data = codec.encode("s", NewEvent.of(type, payload).withMetadata(METADATA));
    return new VersionedEvent(7, new RecordedEvent(data, 17));
  }

  private static EventCodec codec() {
    EventSerializer serializer =
        JsonEventSerializer.lossless()
            .register(Paid.class)
            .register(Shipped.class)
            .upcaster(
                "Sold",
                1,
                Set.of("Paid", "Shipped"),
                event ->
                    List.of(
                        new JsonEvent("Paid", 1, event.payload()),
                        new JsonEvent("Shipped", 1, event.payload())))
            .upcaster("Viewed", 1, Set.of(), event -> List.of())
            .build();
    return new EventCodec(serializer, IdGenerator.randomUuid());
  }

  @Test
  void readsAnEventAsItIs() {
    assertThat(codec().decode("s", stored("Paid", new Paid(3)), null))
        .isEqualTo(
            List.of(new StreamDomainEvent<>("id-1", "s", "Paid", 7, 17, new Paid(3), METADATA)));
  }

  @Test
  void givesTheStoredEventsVersionTimeAndMetadataToAllItsParts() {
    assertThat(codec().decode("s", stored("Sold", Map.of("amount", 3, "to", "Ü")), null))
        .isEqualTo(
            List.of(
                new StreamDomainEvent<>("id-1", "s", "Paid", 7, 17, new Paid(3), METADATA),
                new StreamDomainEvent<>(
                    // Applications store such ids, so they must never change.
                    "ea922a62-7148-86c9-b083-f27cc5000001",
                    "s",
                    "Shipped",
                    7,
                    17,
                    new Shipped("Ü"),
                    METADATA)));
  }

  @Test
  void readsNothingOfADroppedEvent() {
    assertThat(codec().decode("s", stored("Viewed", Map.of()), null)).isEmpty();
  }

  /** As one whose classes do not fit each other. */
  private static final EventSerializer FAILING =
      new EventSerializer() {
        @Override
        public Optional<String> typeOf(Object payload) {
          return Optional.of("Paid");
        }

        @Override
        public SerializedPayload serialize(String type, Object payload) {
          throw new ExceptionInInitializerError("no such field");
        }

        @Override
        public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
          throw new StackOverflowError();
        }
      };

  @Test
  void takesAnErrorOfASerializerForAFailureOfOneEvent() {
    EventCodec codec = new EventCodec(FAILING, IdGenerator.randomUuid());
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> codec.encode("s", NewEvent.of(new Paid(3))))
        .withMessageContainingAll("'s'", "ExceptionInInitializerError", "no such field");
    assertThatExceptionOfType(UnreadableEventException.class)
        .isThrownBy(() -> codec.decode("s", stored("Paid", new Paid(3)), null))
        .withMessageContainingAll("event 7 of stream 's'", "nested too deeply");
  }

  @Test
  void saysWhichEventCannotBeRead() {
    FeedOffset offset = FeedPosition.inSingleLog(3);
    assertThatExceptionOfType(UnreadableEventException.class)
        .isThrownBy(() -> codec().decode("s", stored("Paid", Map.of("amount", "much")), offset))
        .withMessageContaining("event 7 of stream 's' (type 'Paid') cannot be read")
        .satisfies(failure -> {
          assertThat(failure.streamId()).isEqualTo("s");
          assertThat(failure.version()).isEqualTo(7);
          assertThat(failure.type()).isEqualTo("Paid");
          assertThat(failure.offset()).contains(offset);
        });
  }
}
