// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.decider;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.it.fixtures.ReadCounter;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How many events a command reads from streams of different lengths. */
@Tag("slow")
@Tag("store")
class DeciderReadsTest {
  private static final int BATCH = 1_000;
  private static final int INTERVAL = 100;

  /** Adds numbers. */
  private static final class Sum implements StreamDecider<Integer, Long, Integer> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public StatePolicy<Long> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Integer> decide(Integer number, Long sum) {
      return List.of(number);
    }

    @Override
    public Long evolve(Long sum, Integer number) {
      return sum + number;
    }
  }

  /** JSON, and states that cannot be read while their key is away. */
  private static final class Numbers implements EventSerializer {
    private final EventSerializer json =
        JsonEventSerializer.lossless()
            .register("Number", Integer.class)
            .register("Sum", Long.class)
            .build();
    volatile boolean hasKey = true;

    @Override
    public Optional<String> typeOf(Object payload) {
      return json.typeOf(payload);
    }

    @Override
    public SerializedPayload serialize(String type, Object payload) {
      return json.serialize(type, payload);
    }

    @Override
    public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
      if (type.equals("Sum") && !hasKey) {
        throw new SerializationException("no key");
      }
      return json.deserialize(type, payload);
    }
  }

  private final Numbers serializer = new Numbers();
  private final EventStore store = InMemoryEventStore.builder().serializer(serializer).start();
  private final ReadCounter counter = new ReadCounter(store);

  /** A service that remembers no stream yet, like that of a node that has just started. */
  private CommandService<Integer, Long, Integer> newService() {
    return CommandService.of(counter.store(), new Sum(), Integer.class)
        .withSnapshots(StateSnapshots.of("sum", 1, Long.class).withInterval(INTERVAL));
  }

  private void fill(int events) {
    for (int left = events; left > 0; left -= BATCH) {
      get(
          store.appendBatch(
              AppendBatchInput.of(
                  "s", Collections.nCopies(Math.min(BATCH, left), NewEvent.of(1)))));
    }
  }

  private Optional<Long> snapshotVersion() {
    return get(store.readSnapshot(get(store.getStreamInfo("s")), "sum", 1))
        .map(StreamSnapshot::version);
  }

  @ParameterizedTest
  @ValueSource(ints = {INTERVAL, 100_000})
  @Tag("essential")
  void areTheSameHoweverLongTheStreamIs(int events) {
    fill(events);
    CommandService<Integer, Long, Integer> service = newService();
    assertThat(get(service.handle("s", 5)).state()).isEqualTo(events + 5);
    assertThat(counter.events()).isEqualTo(events);
    await().until(() -> snapshotVersion().equals(Optional.of((long) events)));

    assertThat(get(service.handle("s", 5)).state()).isEqualTo(events + 10);
    assertThat(counter.events()).as("events read for a remembered stream").isZero();
    assertThat(get(newService().handle("s", 5)).state()).isEqualTo(events + 15);
    assertThat(counter.events()).as("events read after a snapshot").isEqualTo(2);
  }

  @Test
  void beginsAnewWhereASnapshotCannotBeRead() {
    fill(INTERVAL);
    get(newService().handle("s", 1));
    await().until(() -> snapshotVersion().isPresent());
    counter.events();

    serializer.hasKey = false;
    assertThat(get(newService().handle("s", 1)).state()).isEqualTo(INTERVAL + 2);
    assertThat(counter.events()).isEqualTo(INTERVAL + 1);
    serializer.hasKey = true;
    await().until(() -> snapshotVersion().equals(Optional.of(INTERVAL + 1L)));
  }
}
