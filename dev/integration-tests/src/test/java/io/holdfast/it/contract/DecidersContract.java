// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.contract;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Committed;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.SeveralStreams;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.it.fixtures.ReadCounter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Commands that a {@link CommandService} handles, and the snapshots of its states. */
interface DecidersContract extends StoreUnderTest {
  @Test
  default void handlesCommandsOfOneAggregateOnce() {
    StreamDecider<String, List<String>, String> words =
        new StreamDecider<>() {
          @Override
          public List<String> initialState() {
            return List.of();
          }

          @Override
          public StatePolicy<List<String>> statePolicy() {
            return StatePolicy.immutable();
          }

          @Override
          public List<String> decide(String command, List<String> state) {
            return state.contains(command) ? List.of() : List.of(command);
          }

          @Override
          public List<String> evolve(List<String> state, String event) {
            List<String> next = new ArrayList<>(state);
            next.add(event);
            return next;
          }
        };
    CommandService<String, List<String>, String> service =
        CommandService.of(store(), words, String.class).withMaxAttempts(100);
    List<CompletionStage<Decided<List<String>, String>>> handled =
        IntStream.range(0, 20).mapToObj(i -> service.handle(streamId(), "word " + i % 5)).toList();
    handled.forEach(stage -> get(stage));
    assertThat(versions()).containsExactly(1L, 2L, 3L, 4L, 5L);
    get(store().deleteStream(streamId(), ExpectedVersion.any()));
    assertThat(get(service.handle(streamId(), "word 1")).version()).isEqualTo(6);
  }

  private CommandService<String, String, String> letters(EventStore store) {
    return CommandService.of(store, new Letters(), String.class);
  }

  @Test
  default void loadsAPastState() {
    CommandService<String, String, String> service = letters(store());
    Instant begin = clock().instant();
    for (String letter : List.of("a", "b", "c")) {
      clock().advance(Duration.ofSeconds(10));
      get(service.handle(streamId(), letter));
    }

    assertThat(get(service.loadAt(streamId(), 0)).state()).isEmpty();
    assertThat(get(service.loadAt(streamId(), 2))).isEqualTo(new Decided<>(List.of(), "ab", 2));
    assertThat(get(service.loadAt(streamId(), begin))).isEqualTo(new Decided<>(List.of(), "", 0));
    assertThat(get(service.loadAt(streamId(), begin.plusSeconds(20))))
        .isEqualTo(new Decided<>(List.of(), "ab", 2));
    assertThat(get(service.loadAt(streamId(), Instant.MAX)))
        .isEqualTo(get(service.load(streamId())));
    assertThat(failure(service.loadAt(streamId(), 4), RejectedException.class))
        .hasMessageContaining("0–3");

    get(store().truncateStream(streamId(), 3));
    assertThat(get(service.loadAt(streamId(), 3))).isEqualTo(get(service.load(streamId())));
    failure(service.loadAt(streamId(), 2), RejectedException.class);
    failure(service.loadAt(streamId(), begin.plusSeconds(20)), RejectedException.class);
  }

  private void assertState(CommandService<String, String, String> service, String state) {
    assertThat(failure(service.handle(streamId(), "?"), IllegalStateException.class))
        .hasMessage(state);
  }

  @Test
  default void readsOnlyWhatADeciderDoesNotKnow() {
    ReadCounter counter = new ReadCounter(store());
    CommandService<String, String, String> service = letters(counter.store());
    assertThat(get(service.handle(streamId(), "abc")).state()).isEqualTo("abc");
    assertThat(counter.reads()).isEqualTo(1);
    assertThat(get(service.handle(streamId(), "de")).state()).isEqualTo("abcde");
    assertThat(counter.reads()).isZero();

    get(store().append(AppendEventInput.of(streamId(), "Told", "f")));
    assertThat(get(service.withStore(counter.store()).handle(streamId(), "g")).state())
        .isEqualTo("abcdefg");
    assertThat(counter.events()).isEqualTo(1);
    get(store().append(AppendEventInput.of(streamId(), "Told", "h")));
    assertState(service, "abcdefgh");
    assertThat(counter.events()).isEqualTo(1);
  }

  @Test
  default void decidesOnNoEventThatIsGone() {
    CommandService<String, String, String> service = letters(store());
    get(service.handle(streamId(), "abcde"));
    get(store().deleteStream(streamId(), ExpectedVersion.any()));
    assertThat(get(service.handle(streamId(), "x")).version()).isEqualTo(6);
    assertThat(get(service.handle(streamId(), "yz")).state()).isEqualTo("xyz");
    get(store().truncateStream(streamId(), 8));
    assertState(service, "z");
    get(service.handle(streamId(), "ab"));

    get(store().setStreamMetadata(streamId(), StreamMetadata.none().withMaxCount(2)));
    assertThat(get(service.handle(streamId(), "c")).state()).isEqualTo("abc");
    assertState(service, "bc");
    get(store().setStreamMetadata(streamId(), StreamMetadata.none()));
    assertThat(get(service.handle(streamId(), "d")).state()).isEqualTo("bcd");

    get(store().append(AppendEventInput.of(streamId(), "Told", "e")));
    get(store().closeStream(streamId(), ExpectedVersion.any()));
    failure(service.handle(streamId(), "f"), StreamClosedException.class);
    assertThat(get(service.handle(streamId(), "")).state()).isEqualTo("bcde");
  }

  @Test
  default void decidesOnSeveralStreams() {
    String other = streamId() + "-other";
    String checked = streamId() + "-checked";
    ReadCounter counter = new ReadCounter(store());
    CommandService<String, String, String> service = letters(counter.store());
    SeveralStreams<String> streams =
        service.stream(streamId())
            .and(service.stream(other), String::concat)
            .and(service.stream(checked), String::concat);
    get(store().append(AppendEventInput.of(checked, "Told", "c")));

    Function<Committed, String> joined =
        committed ->
            Stream.of(streamId(), other, checked)
                .map(id -> committed.decided(service, id).state())
                .reduce("", String::concat);

    Committed first =
        get(
            streams
                .command(state ->
                    List.of(
                        service.events(streamId(), List.of("a", state)),
                        service.events(other, List.of("b"))))
                .commit());
    assertThat(joined.apply(first)).isEqualTo("acbc");
    assertThat(first.streams())
        .containsOnlyKeys(streamId(), other, checked)
        .containsEntry(checked, new AppendBatchResult(List.of(), 1));
    assertThat(requireNonNull(first.streams().get(streamId())).currentVersion()).isEqualTo(2);
    assertThat(ids()).hasSize(2);

    counter.reads();
    Committed second =
        get(streams.command(state -> List.of(service.events(other, List.of("d")))).commit());
    assertThat(joined.apply(second)).isEqualTo("acbdc");
    assertThat(counter.reads()).as("reads of remembered streams").isZero();
    get(store().append(AppendEventInput.of(checked, "Told", "e")));
    Committed third =
        get(streams.command(state -> List.of(service.events(streamId(), List.of(state)))).commit());
    assertThat(joined.apply(third)).isEqualTo("acacbdcebdce");

    CompletionStage<Committed> refused =
        streams
            .command(state -> {
              throw new IllegalStateException(state);
            })
            .commit();
    assertThat(failure(refused, IllegalStateException.class)).hasMessage("acacbdcebdce");
    assertThat(get(store().getStreamVersions(List.of(streamId(), other, checked))))
        .isEqualTo(Map.of(streamId(), 3L, other, 2L, checked, 2L));
  }

  /** Others change the stream between the read and the append of a command. */
  @Test
  default void decidesOnTheEventsThatAStreamWithAMaximumKeeps() {
    Queue<Supplier<CompletionStage<?>>> others = new ConcurrentLinkedQueue<>();
    Letters letters = new Letters();
    StreamDecider<String, String, String> disturbed =
        new StreamDecider<>() {
          @Override
          public String initialState() {
            return letters.initialState();
          }

          @Override
          public String stateAfterDeletion(long firstVersion) {
            return initialState();
          }

          @Override
          public StatePolicy<String> statePolicy() {
            return StatePolicy.immutable();
          }

          @Override
          public List<String> decide(String command, String state) {
            if (!others.isEmpty()) {
              get(others.remove().get());
            }
            return letters.decide(command, state);
          }

          @Override
          public String evolve(String state, String letter) {
            return letters.evolve(state, letter);
          }
        };
    CommandService<String, String, String> service =
        CommandService.of(store(), disturbed, String.class);
    get(store().setStreamMetadata(streamId(), StreamMetadata.none().withMaxCount(2)));
    get(service.handle(streamId(), "ab"));
    others.add(() -> store().append(AppendEventInput.of(streamId(), "Told", "c")));
    assertThat(get(service.handle(streamId(), "d")).state()).isEqualTo("bcd");
    others.add(() -> store().deleteStream(streamId(), ExpectedVersion.any()));
    assertThat(get(service.handle(streamId(), "e")).state()).isEqualTo("e");
  }

  private Optional<StreamSnapshot<?>> snapshot(StreamInfo stream, int schemaVersion) {
    return get(store().readSnapshot(stream, "letters", schemaVersion));
  }

  private void awaitSnapshot(int schemaVersion, int version) {
    StreamInfo stream = get(store().getStreamInfo(streamId()));
    await()
        .until(
            () -> snapshot(stream, schemaVersion).filter(f -> f.version() == version).isPresent());
  }

  @Test
  default void beginsAtTheLatestSnapshotOfADecidersState() {
    StateSnapshots<String> first = StateSnapshots.of("letters", 1, String.class).withInterval(10);
    CommandService<String, String, String> service = letters(store()).withSnapshots(first);
    for (int events = 5; events <= 25; events += 5) {
      get(service.handle(streamId(), "abcde"));
      if (events >= 10) {
        awaitSnapshot(1, events / 10 * 10);
      }
    }

    ReadCounter counter = new ReadCounter(store());
    assertState(letters(counter.store()).withSnapshots(first), "abcde".repeat(5));
    assertThat(counter.events()).isEqualTo(5);

    StateSnapshots<String> second = StateSnapshots.of("letters", 2, String.class).withInterval(10);
    assertState(letters(counter.store()).withSnapshots(second), "abcde".repeat(5));
    assertThat(counter.events()).isEqualTo(25);
    awaitSnapshot(2, 25);
    assertThat(snapshot(get(store().getStreamInfo(streamId())), 1)).isEmpty();

    get(store().deleteStream(streamId(), ExpectedVersion.any()));
    get(store().append(AppendEventInput.of(streamId(), "Told", "x")));
    assertState(letters(counter.store()).withSnapshots(second), "x");
  }

  private void saveSnapshot(long firstVersion, long version) {
    get(
        store()
            .saveSnapshot(
                new StreamSnapshot<>(
                    streamId(), "letters", 1, firstVersion, version, "at " + version)));
  }

  @Test
  default void keepsTheLatestSnapshotOfTheEventsThatAStreamHas() {
    fill(5);
    StreamInfo five = get(store().getStreamInfo(streamId()));
    assertThat(snapshot(five, 1)).isEmpty();
    saveSnapshot(1, 4);
    saveSnapshot(1, 3);
    assertThat(snapshot(five, 1))
        .contains(new StreamSnapshot<>(streamId(), "letters", 1, 1, 4, "at 4"));
    assertThat(snapshot(five, 2)).isEmpty();
    // A state that was computed again replaces the one of the same version, whatever it is.
    for (String state : List.of("computed again", "a", "zero", "at 4")) {
      StreamSnapshot<?> again = new StreamSnapshot<>(streamId(), "letters", 1, 1, 4, state);
      get(store().saveSnapshot(again));
      assertThat(snapshot(five, 1)).contains(again);
    }
    saveSnapshot(1, 5);
    assertThat(snapshot(five, 1)).map(StreamSnapshot::version).contains(5L);

    StreamInfo truncated = get(store().truncateStream(streamId(), 2));
    assertThat(snapshot(five, 1)).isEmpty();
    assertThat(snapshot(truncated, 1)).isEmpty();
    saveSnapshot(1, 5); // It arrives late.
    assertThat(snapshot(five, 1)).isEmpty();
    saveSnapshot(2, 5);
    assertThat(snapshot(truncated, 1)).isPresent();
    get(store().deleteStream(streamId(), ExpectedVersion.any()));
    assertThat(snapshot(truncated, 1)).isEmpty();
  }

  @Test
  default void rejectsSnapshotsThatItCouldNotKeep() {
    Map<StreamSnapshot<?>, String> wrong =
        Map.of(
            new StreamSnapshot<>(streamId(), "", 1, 1, 1, "x"), "snapshot name is empty",
            new StreamSnapshot<>("", "letters", 1, 1, 1, "x"), "stream id is empty",
            new StreamSnapshot<>(streamId(), "letters", 1, 1, 1, 'x'), "java.lang.Character",
            new StreamSnapshot<>(streamId(), "letters", 1, 5, 4, "x"), "events 5 to 4",
            new StreamSnapshot<>(streamId(), "letters", 1, 1, Long.MAX_VALUE, "x"), "100000000000",
            new StreamSnapshot<>(streamId(), "letters", 1, 1, 1, "x".repeat(1 << 20)),
                "1,048,578 bytes");
    wrong.forEach((snapshot, reason) ->
        assertThat(failure(store().saveSnapshot(snapshot), RejectedException.class))
            .hasMessageContaining(reason));
  }
}
