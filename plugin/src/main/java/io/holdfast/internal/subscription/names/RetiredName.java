// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.names;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Polling;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.reserved.ParkedEventsKeys;
import io.holdfast.internal.subscription.handler.LedgerRows;
import io.holdfast.internal.subscriptionstore.Retirement;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The rows of a subscription that {@link SubscriptionNames} has retired for deletion or renaming.
 *
 * <p>Another caller may finish the work at any time, and the name may then be in use again. So each
 * change is made in three steps: read the row, {@link #confirm} the retirement, and change just the
 * row that was read. However late that arrives, it meets no row of a later subscription. For
 * example, a delayed removal of instance 0 names the owner that it has read, and the new row has
 * another.
 */
record RetiredName(
    SubscriptionStore store, Clocks clocks, String name, Subscription row, Retirement retirement) {
  /** An instance without a report for this long (three default heartbeats) counts as gone. */
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration MAX_WAIT = Duration.ofSeconds(30);
  private static final Backoff PAUSES = Backoff.ofMillis(50, 500);

  /** Another caller has finished this stage. */
  static final class OvertakenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OvertakenException() {
      super("another call has changed the subscription", null, false, false);
    }
  }

  /** Fails unless the row still has the retirement, which is stored in place of its build. */
  CompletionStage<Void> confirm() {
    return store
        .find(name)
        .thenAccept(now -> {
          if (!now.map(Subscription::build).equals(Optional.of(retirement.text()))) {
            throw new OvertakenException();
          }
        });
  }

  /** Lets a read model in SQL confirm the retirement when it changes its own rows. */
  LedgerRows.Held held() {
    return new LedgerRows.Held(name, row.instances(), this::confirm);
  }

  /**
   * Lets instances finish and store offsets. This only spares repeats: the retirement is the fence.
   */
  CompletionStage<?> awaitInstances() {
    return new Polling(clocks, PAUSES, MAX_WAIT, Runnable::run)
        .until(
            clocks.now(),
            () ->
                confirm()
                    .thenCompose(
                        confirmed -> Stages.results(row.instances(), i -> store.progress(name, i))),
            reports -> reports.stream().flatMap(Optional::stream).noneMatch(this::mayRun));
  }

  private boolean mayRun(Progress report) {
    return !report.state().equals(State.STOPPED.name())
        && !report.state().equals(Progress.HANDED_OVER)
        && report.at().plus(REPORT_TIMEOUT).isAfter(clocks.wall().instant());
  }

  /**
   * Runs an action for each row of a parked event, and each of the reserved partition.
   *
   * @param guard the name whose rows the action writes: this one, or the new name in a renaming
   */
  CompletionStage<Void> eachParked(
      RetiredName guard, Function<ParkedEvent, CompletionStage<?>> action) {
    return Stages.oneByOne(
        IntStream.range(ParkedEventsKeys.PARTITION, row.partitions()).boxed().toList(),
        partition ->
            store
                .parked(name, partition)
                .thenCompose(rows ->
                    rows.isEmpty() ? completedFuture(null) : guard.ifStillRetired(rows, action)));
  }

  private <T> CompletionStage<Void> ifStillRetired(
      Collection<T> rows, Function<T, CompletionStage<?>> action) {
    return confirm().thenCompose(confirmed -> Stages.oneByOne(rows, action));
  }

  /**
   * Removes all rows but the one with the retirement. Deleting a partition would hide later rows.
   */
  CompletionStage<Void> clear() {
    return store
        .owners(name)
        .thenCompose(owners ->
            ifStillRetired(
                owners.entrySet(), one -> store.removeInstance(name, one.getKey(), one.getValue())))
        .thenCompose(removed -> eachParked(this, event -> store.removeParked(name, event)));
  }
}
