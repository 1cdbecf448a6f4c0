// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.handler.HandlerCalls;
import io.holdfast.internal.subscription.handler.HandlerCalls.Turn;
import io.holdfast.internal.subscription.handler.LedgerStore;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore.Position;
import io.holdfast.internal.subscription.node.Resolutions;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Keeps the rows of parked events in Cassandra equal to the list in a read model's SQL database,
 * the <em>ledger</em>. The ledger is the truth: an event that it lists gets a row, unless an
 * operator has discarded the event, and any other row is removed. So a row may be lost at any time.
 *
 * <p>For example, event 7 is replayed, and its row is removed. Then a backup is restored that lists
 * 7 as parked. The instance opens the ledger again, and {@link #reconcile} gives 7 a new row.
 */
record ParkedCopies(LocalSubscription local, LedgerStore ledger) {
  static final String LOST = "waits for a replay, because the database lacks it";

  private ParkedRows rows() {
    return local.parked(local.definition());
  }

  /**
   * Makes the rows of an instance equal to the ledger's list. The rows are read first. Otherwise a
   * replay between the two reads would leave a listed event without a row, which would be parked
   * again.
   *
   * @param open reads the ledger's list, and the offset that this method returns
   */
  CompletionStage<Optional<FeedOffset>> reconcile(
      Subscription definition, int instance, Supplier<CompletionStage<Optional<Position>>> open) {
    return local
        .parked(definition)
        .ofInstance(instance) // Empty with too many tombstones; then no row is removed.
        .thenCompose(existing ->
            open.get()
                .thenCompose(position ->
                    position.isEmpty()
                        ? completedFuture(Optional.empty())
                        : alignRows(existing.orElse(List.of()), position.get())));
  }

  private CompletionStage<Optional<FeedOffset>> alignRows(
      List<ParkedEvent> existing, Position position) {
    List<ParkedEvent> surplus =
        existing.stream()
            .filter(row -> !position.lists(row.streamId(), row.version(), row.version()))
            .toList();
    return Stages.oneByOne(surplus, event -> rows().rowsOf(event).thenCompose(rows()::removeRows))
        .thenApply(removed -> position.lacking(existing).entrySet())
        .thenCompose(withoutRows -> Stages.oneByOne(withoutRows, one -> parkAll(one, position)))
        .thenApply(restored -> Optional.of(position.offset()));
  }

  private CompletionStage<Void> parkAll(Map.Entry<String, NavigableSet<Long>> stream, Position at) {
    return Stages.oneByOne(
        stream.getValue(), version -> parkAgain(stream.getKey(), version, at.offset()));
  }

  /** Adds a row unless the event has one or is discarded. With 0 attempts, it needs no operator. */
  private CompletionStage<Void> parkAgain(String stream, long version, FeedOffset offset) {
    return rows()
        .ofStream(stream, version, version)
        .thenCompose(
            found -> found.isEmpty() ? dropIfResolved(stream, version) : completedFuture(true))
        .thenCompose(needsNoRow ->
            needsNoRow
                ? completedFuture(null)
                : rows().park(local.newRow(stream, version, offset, /* attempts= */ 0, LOST)));
  }

  /** Removes an event from the ledger if an operator has discarded it. Returns whether it did. */
  CompletionStage<Boolean> dropIfDiscarded(String stream, long version) {
    return rows()
        .ofStream(stream, version, version)
        .thenCompose(
            found -> found.isEmpty() ? dropIfResolved(stream, version) : completedFuture(false));
  }

  /** A missing row may also mean a replay that a restore has undone, so discards are recorded. */
  private CompletionStage<Boolean> dropIfResolved(String stream, long version) {
    return new Resolutions(rows())
        .isResolved(stream, version)
        .thenCompose(isResolved -> isResolved ? drop(stream, version) : completedFuture(false));
  }

  /** A replay without parts only unlists the event. It waits for no other call of the handler. */
  private CompletionStage<Boolean> drop(String stream, long version) {
    HandlerCalls calls = local.handling().calls();
    return calls
        .<Object>call(Turn.NONE, () -> ledger.replay(stream, version, List.of()))
        .thenApply(done -> true);
  }

  CompletionStage<Void> removeResolution(String stream, long version) {
    return new Resolutions(rows()).remove(stream, version);
  }
}
