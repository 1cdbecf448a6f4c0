// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.memory;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.session.Request;
import io.holdfast.internal.cassandra.memory.ReadBudget.Holder;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Reservation;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.errors.OverloadException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.test.Patience;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ReadBudgetTest {
  private static final long MAX = 1_000;
  private static final Duration LONG = Duration.ofHours(1);

  private final ReadBudget budget = budget(10, LONG);

  private static ReadBudget budget(int maxWaiting, Duration timeout) {
    return new ReadBudget(
        "store.cassandra", new ReadBudget.Limits(MAX, maxWaiting, timeout), Runnable::run);
  }

  private Reservation node() {
    return budget.open(new Use(Holder.NODE, null), "read this");
  }

  private Reservation check() {
    return budget.open(new Use(Holder.CHECK, null), "read a row");
  }

  private Reservation consumer() {
    return budget.open(new Use(Holder.CONSUMER, null), "read that");
  }

  private static CompletableFuture<Long> acquire(Reservation room, long bytes) {
    return acquire(room, bytes, bytes);
  }

  private static CompletableFuture<Long> acquire(Reservation room, long least, long most) {
    return room.reserve(new Need(least, most))
        .thenApply(admitted -> room.bytes())
        .toCompletableFuture();
  }

  private static long spare(Reservation room, long most) {
    room.resize(new Need(0, most));
    return room.bytes();
  }

  private static void hold(Reservation room, long bytes) {
    assertThat(acquire(room, bytes)).isCompletedWithValue(bytes);
  }

  private static Throwable failure(CompletableFuture<Long> refused) {
    return refused.handle((granted, failure) -> failure).join();
  }

  @Test
  void holdsWhatArrivedInPlaceOfWhatWasReserved() {
    Reservation room = node();
    assertThat(acquire(room, 900)).isCompletedWithValue(900L);
    room.resize(20);
    assertThat(budget.heldBytes()).isEqualTo(20);
    room.resize(0);
    assertThat(budget.heldBytes()).isZero();
  }

  @Test
  void letsReadsInInTheOrderInWhichTheyCame() {
    Reservation first = node();
    hold(first, 900);
    CompletableFuture<Long> large = acquire(node(), 500);
    CompletableFuture<Long> small = acquire(node(), 50);
    assertThat(large).isNotDone();
    assertThat(small).isNotDone();
    first.close();
    assertThat(large).isCompletedWithValue(500L);
    assertThat(small).isCompletedWithValue(50L);
    assertThat(budget.heldBytes()).isEqualTo(550);
  }

  @Test
  void grantsUpToHalfOfWhatIsLeft() {
    assertThat(acquire(node(), 10, 2_000)).isCompletedWithValue(500L);
    assertThat(acquire(node(), 10, 2_000)).isCompletedWithValue(250L);
    assertThat(acquire(node(), 200, 2_000)).isCompletedWithValue(200L);
  }

  @Test
  void leavesAQuarterToTheNodeHoweverManyConsumersWait() {
    hold(consumer(), 750);
    CompletableFuture<Long> waiting = acquire(consumer(), 10);
    assertThat(waiting).isNotDone();
    assertThat(acquire(node(), 250)).isCompleted();
    CompletableFuture<Long> own = acquire(node(), 10);
    assertThat(own).isNotDone();
  }

  @Test
  void letsALoneReadInWhateverItsSize() {
    Reservation room = node();
    assertThat(acquire(room, 5_000)).isCompletedWithValue(5_000L);
    CompletableFuture<Long> next = acquire(node(), 3_000);
    assertThat(next).isNotDone();
    CompletableFuture<Long> consumers = acquire(consumer(), 2_000);
    room.close();
    assertThat(next).isCompletedWithValue(3_000L);
    assertThat(consumers).isCompletedWithValue(2_000L);
  }

  @Test
  void readsAheadOnlyIntoTheFirstHalfAndIfNobodyWaits() {
    assertThat(spare(node(), 400)).isEqualTo(400);
    assertThat(spare(node(), 400)).isEqualTo(100);
    assertThat(spare(node(), 400)).isZero();
    ReadBudget other = budget(10, LONG);
    Reservation most = other.open(new Use(Holder.CONSUMER, null), "read");
    hold(most, 700);
    assertThat(acquire(other.open(new Use(Holder.CONSUMER, null), "read"), 100)).isNotDone();
    most.resize(660);
    assertThat(spare(other.open(new Use(Holder.NODE, null), "read"), 1)).isZero();
  }

  @Test
  void refusesWhatWaitsTooLong() {
    ReadBudget impatient = budget(10, Duration.ofMillis(1));
    Reservation room = impatient.open(new Use(Holder.CONSUMER, null), "read that");
    hold(room, 700);
    CompletableFuture<Long> refused =
        acquire(impatient.open(new Use(Holder.CONSUMER, null), "read events of stream 'a'"), 100)
            .orTimeout(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    assertThat(failure(refused))
        .cause()
        .isInstanceOf(StorageException.class)
        .hasCauseInstanceOf(OverloadException.class)
        .hasMessageContaining("read events of stream 'a'")
        .hasMessageContaining("700 bytes of at most 1,000 (store.cassandra.max-read-bytes)")
        .hasMessageContaining("store.cassandra.read-queue-timeout");
    room.close();
    assertThat(impatient.heldBytes()).isZero();
    assertThat(impatient.waiting()).isZero();
  }

  @Test
  void refusesWhatIsMoreThanMayWait() {
    ReadBudget one = budget(1, LONG);
    hold(one.open(new Use(Holder.NODE, null), "read"), MAX);
    CompletableFuture<Long> waiting = acquire(one.open(new Use(Holder.NODE, null), "read"), 1);
    CompletableFuture<Long> refused = acquire(one.open(new Use(Holder.NODE, null), "read"), 1);
    assertThat(waiting).isNotDone();
    assertThat(failure(refused))
        .cause()
        .hasCauseInstanceOf(OverloadException.class)
        .hasMessageContaining("store.cassandra.max-queued-reads");
  }

  @Test
  void givesAllBackWhenAReadIsClosedWhateverItDoes() {
    Reservation holding = node();
    hold(holding, MAX);
    Reservation waiting = node();
    CompletableFuture<Long> ended = acquire(waiting, 10);
    CompletableFuture<Long> next = acquire(node(), 20);
    waiting.close();
    assertThat(ended).isCompletedExceptionally();
    holding.close();
    holding.close();
    holding.resize(20);
    assertThat(next).isCompletedWithValue(20L);
    assertThat(budget.heldBytes()).isEqualTo(20);
    assertThat(acquire(holding, 1)).isCompletedExceptionally();
    assertThat(spare(holding, 1)).isZero();
  }

  private ReadAhead<String> pages(long bytes, Supplier<CompletionStage<List<String>>> answer) {
    PageCursor<String> cursor =
        new PageCursor<>() {
          @Override
          public boolean hasNext() {
            return true;
          }

          @Override
          public Request<String> next() {
            return new Request<>("read", Need.of(bytes), room -> answer.get());
          }
        };
    return new ReadAhead<>(budget, Use.byNode(), cursor, () -> 0);
  }

  @Test
  void holdsWhatIsUnderWayUntilItHasComeAlsoIfTheReadIsClosedBefore() {
    CompletableFuture<List<String>> answer = new CompletableFuture<>();
    ReadAhead<String> pages = pages(600, () -> answer);
    CompletionStage<Optional<List<String>>> sent = pages.next();
    pages.close();
    assertThat(budget.heldBytes()).isEqualTo(600);
    CompletableFuture<Long> next = acquire(node(), 900);
    assertThat(next).isNotDone();

    answer.complete(List.of("rows"));

    assertThat(sent).isCompletedWithValue(Optional.of(List.of("rows")));
    assertThat(next).isCompletedWithValue(900L);
    assertThat(budget.heldBytes()).isEqualTo(900);
  }

  @Test
  void sendsNothingForAReadThatIsClosed() {
    AtomicBoolean sent = new AtomicBoolean();
    ReadAhead<String> pages =
        pages(
            700,
            () -> {
              sent.set(true);
              return completedFuture(List.of("rows"));
            });
    pages.close();

    assertThat(pages.next()).isCompletedExceptionally();
    assertThat(sent).isFalse();
    assertThat(budget.heldBytes()).isZero();
  }

  @Test
  void checksHaveRoomOfTheirOwnAndWaitForEachOtherOnly() {
    hold(node(), 900);
    assertThat(acquire(node(), 900)).isNotDone();
    Reservation first = check();
    hold(first, 100);
    CompletableFuture<Long> second = acquire(check(), 100);
    assertThat(second).isNotDone();
    first.close();
    assertThat(second).isCompletedWithValue(100L);
  }

  /** A read that has waited too long fails on a thread of the executor, which may be busy. */
  @Test
  void letsNobodyWaitBehindOneThatHasGivenUp() {
    Queue<Runnable> busy = new ConcurrentLinkedQueue<>();
    ReadBudget impatient =
        new ReadBudget(
            "store.cassandra", new ReadBudget.Limits(MAX, 10, Duration.ofMillis(1)), busy::add);
    hold(impatient.open(new Use(Holder.NODE, LONG), "read this"), 900);
    CompletableFuture<Long> tooLate =
        acquire(impatient.open(new Use(Holder.NODE, null), "read much"), 900);
    await().until(() -> !busy.isEmpty());
    hold(impatient.open(new Use(Holder.NODE, LONG), "read little"), 50);
    busy.forEach(Runnable::run);
    assertThat(tooLate).isCompletedExceptionally();
    assertThat(impatient.heldBytes()).isEqualTo(950);
  }

  @Test
  void endsAllWaitingWhenItIsClosed() {
    hold(node(), MAX);
    CompletableFuture<Long> waiting = acquire(node(), 10);
    budget.close();
    assertThatThrownBy(waiting::join).hasCauseInstanceOf(StorageException.class);
    assertThat(acquire(node(), 1)).isCompletedExceptionally();
  }
}
