// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.states;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.states.DurableStateWrite.WriteLog;
import io.holdfast.internal.cassandra.states.DurableStatesTable.Stored;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.test.Patience;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The write of revision 5. */
class DurableStateWriteTest {
  private static final DurableStateRow ROW =
      new DurableStateRow("Note|17", 5, Instant.EPOCH, "", null);

  private static CompletionStage<Stored> accepted(UUID id) {
    return completedFuture(new Stored(5, id, false));
  }

  /** The monotonic clock: each pause passes at once, and moves it. */
  private long nanos;

  private final Clocks clocks =
      new Clocks(
          InstantSource.system(),
          () -> nanos,
          time -> {
            nanos += time.toNanos();
            return completedFuture(null);
          });

  private boolean ended;

  private WriteLog log = (entry, write) -> write.get();

  private static Function<UUID, CompletionStage<Stored>> other(long revision) {
    return id -> completedFuture(new Stored(revision, new UUID(1, 1), false));
  }

  private static Function<UUID, CompletionStage<Stored>> failed(Effect effect) {
    return id -> failedFuture(new StorageException("no answer", effect));
  }

  /** Gives the attempts these answers; the last one is for all further attempts, too. */
  private OptionalLong write(List<Function<UUID, CompletionStage<Stored>>> answers)
      throws Exception {
    Queue<Function<UUID, CompletionStage<Stored>>> left = new ArrayDeque<>(answers);
    return Patience.get(
        new DurableStateWrite(
                ROW,
                id -> (left.size() > 1 ? left.remove() : left.element()).apply(id),
                () -> ended,
                clocks,
                Duration.ofSeconds(30))
            .run((entry, write) -> log.log(entry, write)));
  }

  private void assertFails(Effect effect, List<Function<UUID, CompletionStage<Stored>>> answers) {
    assertThatThrownBy(() -> write(answers))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOfSatisfying(
            StorageException.class, failure -> assertThat(failure.effect()).isEqualTo(effect));
  }

  /** As the writer's log tells it. */
  private static CompletionStage<OptionalLong> notLogged(Effect effect) {
    return failedFuture(
        StorageException.withoutEffect(
            StorageException.ofUnknownEffect(new StorageException("no answer", effect))));
  }

  @Test
  void isLoggedAgainIfTheLogGotNoAnswer() throws Exception {
    WriteLog answering = log;
    log =
        (entry, write) -> {
          log = answering;
          return notLogged(Effect.UNKNOWN);
        };
    assertThat(write(List.of(DurableStateWriteTest::accepted))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(Effect.class)
  void storesNothingIfItCannotBeLogged(Effect effect) {
    log = (entry, write) -> notLogged(effect);
    assertFails(Effect.NONE, List.of(DurableStateWriteTest::accepted));
    assertThat(Duration.ofNanos(nanos).toSeconds()).isEqualTo(effect == Effect.NONE ? 0 : 29);
  }

  @Test
  void recognizesItsOwnEarlierAttempt() throws Exception {
    UUID[] first = new UUID[1];
    assertThat(
            write(
                List.of(
                    id -> {
                      first[0] = id;
                      return failed(Effect.UNKNOWN).apply(id);
                    },
                    id -> completedFuture(new Stored(5, first[0], false)))))
        .isEmpty();
  }

  @Test
  void repeatsWhatGotNoAnswerAlsoWhileItIsRefused() throws Exception {
    assertThat(
            write(
                List.of(
                    failed(Effect.UNKNOWN), failed(Effect.NONE), DurableStateWriteTest::accepted)))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 3, 5, 6})
  void isRefusedByAnotherRevision(long latest) throws Exception {
    assertThat(write(List.of(other(latest)))).hasValue(latest);
  }

  /** Each revision is stored once, so that the first attempt is not on its way any more. */
  @Test
  void isRefusedAfterAMissingAnswerIfAnotherWriteHasItsRevision() throws Exception {
    assertThat(write(List.of(failed(Effect.UNKNOWN), other(5)))).hasValue(5);
  }

  /** The first attempt may have been stored and replaced, or may be on its way. */
  @ParameterizedTest
  @ValueSource(longs = {3, 6})
  void isUnknownAfterAMissingAnswerIfAnotherRevisionIsTheLatest(long latest) {
    assertFails(Effect.UNKNOWN, List.of(failed(Effect.UNKNOWN), other(latest)));
    assertFails(
        Effect.UNKNOWN, List.of(id -> completedFuture(new Stored(latest, new UUID(1, 1), true))));
  }

  /** Then the first attempt cannot be stored any more, either. */
  @Test
  void isNotStoredIfAReaderHasRefusedIt() {
    assertFails(Effect.NONE, List.of(other(4)));
    assertFails(Effect.NONE, List.of(failed(Effect.UNKNOWN), other(4)));
  }

  @Test
  void isNotRepeatedIfNothingWasSent() {
    assertFails(Effect.NONE, List.of(failed(Effect.NONE), DurableStateWriteTest::accepted));
    assertThat(nanos).isZero();
  }

  @Test
  void isUnknownWhenItsTimeIsOver() {
    assertFails(Effect.UNKNOWN, List.of(failed(Effect.UNKNOWN), failed(Effect.NONE)));
    assertThat(Duration.ofNanos(nanos)).isBetween(Duration.ofSeconds(28), Duration.ofSeconds(30));
  }

  @Test
  void isUnknownWhenTheConnectionIsClosed() {
    ended = true;
    assertFails(Effect.UNKNOWN, List.of(failed(Effect.UNKNOWN), DurableStateWriteTest::accepted));
    assertThat(nanos).isZero();
  }
}
