// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.contract;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.ReadCounter;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TextSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.TestClock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class InMemoryEventStoreTest extends EventStoreContract {
  private final ActorSystem<Void> system =
      ActorSystem.create(Behaviors.empty(), "sources", ConfigFactory.load());
  private final EventStore store = newStore(clock());

  static EventStore newStore(TestClock clock) {
    return InMemoryEventStore.builder(
            ConfigFactory.parseString(
                    "holdfast.event-store { deduplication-window = %s, append-timeout = %s s }"
                        .formatted(WINDOW, APPEND_TIMEOUT.toSeconds()))
                .withFallback(ConfigFactory.load()))
        .clock(clock)
        .serializer(TextSerializer.create())
        .start();
  }

  @AfterAll
  void stop() {
    system.terminate();
  }

  @Override
  public EventStore store() {
    return store;
  }

  @Override
  public ActorSystem<?> system() {
    return system;
  }

  @Override
  public void forget(String streamId) {
    // It knows nothing but what it remembers.
  }

  @Test
  void readsWhatWasAppendedInTheMillisecondOfATime() {
    Instant time = Instant.parse("2026-01-02T03:04:05.678901Z");
    EventStore timed = InMemoryEventStore.builder().clock(TestClock.at(time)).start();
    Stages.get(timed.append(AppendEventInput.of("stream", "Told", 1)));
    assertThat(
            Stages.get(
                timed
                    .readAll(FeedFilter.all(), FeedOffset.since(time))
                    .runWith(Sink.seq(), system)))
        .hasSize(1);
  }

  /** As mocks do, which nobody told the time. */
  @Test
  @SuppressWarnings("NullAway")
  void refusesAClockWithoutATime() {
    for (InstantSource clock : List.<InstantSource>of(() -> null, () -> Instant.MAX)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> InMemoryEventStore.builder().clock(clock).start())
          .withMessageContaining("has no time");
    }
  }

  @Test
  void endsAPageAtItsLimitOfBytes() {
    EventStore small =
        InMemoryEventStore.builder(
                ConfigFactory.parseString("holdfast.event-store.max-read-bytes = 1 KiB")
                    .withFallback(ConfigFactory.load()))
            .start();
    for (int i = 0; i < 3; i++) {
      get(small.append(AppendEventInput.of("s", "Told", "x".repeat(600))));
    }
    ReadStreamResult page = get(small.readStream("s", ReadStreamOptions.all(), Long.MAX_VALUE));
    assertThat(page.events()).hasSize(1);
    assertThat(page.continueFrom()).hasValue(2);
    assertThat(get(small.readStream("s")).events()).hasSize(3);
  }

  /** A store with a stream of 12 MB, and this much memory for reads. */
  private static EventStore withLargeStream(String memoryForReads) {
    EventStore large =
        InMemoryEventStore.builder(
                ConfigFactory.parseString("holdfast.cassandra.max-read-bytes = " + memoryForReads)
                    .withFallback(ConfigFactory.load()))
            .serializer(TextSerializer.create())
            .start();
    for (int i = 0; i < 60; i++) {
      get(large.append(AppendEventInput.of("Large|1", "Told", "x".repeat(200_000))));
    }
    return large;
  }

  @Test
  void aResultMayTakeHalfOfTheMemoryForReads() {
    assertThat(get(withLargeStream("24 MiB").readStream("Large|1")).events()).hasSize(60);
    failure(withLargeStream("22 MiB").readStream("Large|1"), RejectedException.class);
  }

  @Test
  void decidersReadSmallPagesThroughADecorator() {
    ReadCounter counter = new ReadCounter(withLargeStream("512 MiB"));
    StreamDecider<String, Integer, String> count =
        new StreamDecider<>() {
          @Override
          public Integer initialState() {
            return 0;
          }

          @Override
          public StatePolicy<Integer> statePolicy() {
            return StatePolicy.immutable();
          }

          @Override
          public List<String> decide(String command, Integer events) {
            return List.of();
          }

          @Override
          public Integer evolve(Integer events, String event) {
            return events + 1;
          }
        };

    assertThat(get(CommandService.of(counter.store(), count, String.class).load("Large|1")).state())
        .isEqualTo(60);
    assertThat(counter.reads()).isEqualTo(2);
  }

  @Test
  void theSizeOfAPageDependsOnlyOnValues() {
    String path = "holdfast.event-store.max-read-bytes";
    for (String copied :
        List.of("", path + " = " + ConfigFactory.defaultReference().getString(path))) {
      EventStore large = withLargeStream("512 MiB\n" + copied);
      for (long end : List.of(Long.MAX_VALUE, Long.MAX_VALUE - 1)) {
        assertThat(
                get(large.readStream("Large|1", ReadStreamOptions.all().toVersion(end), 1 << 30))
                    .continueFrom())
            .isEmpty();
      }
    }
  }

  @Test
  void aCallerMayAskForSmallerPages() {
    EventStore large = withLargeStream("40 MiB");
    ReadStreamOptions all = ReadStreamOptions.all();
    assertThat(get(large.readStream("Large|1", all, 1)).continueFrom()).hasValue(2);
    assertThat(get(large.readStream("Large|1", all, 9_100_000)).continueFrom()).hasValue(46);
    assertThat(get(large.readStream("Large|1", all, 1 << 30)).continueFrom()).hasValue(53);
    failure(large.readStream("Large|1", all, 0), RejectedException.class);
  }
}
