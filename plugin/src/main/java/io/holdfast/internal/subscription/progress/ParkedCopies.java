// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.Stages;
import io.holdfast.internal.subscription.handler.HandlerCalls;
import io.holdfast.internal.subscription.handler.HandlerCalls.Turn;
import io.holdfast.internal.subscription.handler.LedgerStore;
import io.holdfast.internal.subscription.node.Discards;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore.Position;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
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
        .ofInstance(instance) // Empty if there are too many tombstones to read the rows.
        .thenCompose(
            existing ->
                open.get()
                    .thenCompose(
                        position ->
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
    return Stages.oneByOne(surplus, row -> rows().rowsOf(row).thenCompose(rows()::removeRows))
        .thenCompose(
            removed ->
                Stages.oneByOne(
                    position.lacking(existing).entrySet(),
                    stream ->
                        Stages.oneByOne(
                            stream.getValue(),
                            version -> parkAgain(stream.getKey(), version, position.offset()))))
        .thenApply(restored -> Optional.of(position.offset()));
  }

  /** The new row has no attempts, so the instance replays it by itself. */
  private CompletionStage<Void> parkAgain(String stream, long version, FeedOffset passed) {
    String reason = "waits for a replay, because the database lacks it";
    return rows()
        .ofStream(stream, version, version)
        .thenCompose(
            found -> found.isEmpty() ? dropIfMarked(stream, version) : completedFuture(true))
        .thenCompose(
            needsNoRow ->
                needsNoRow
                    ? completedFuture(null)
                    : rows()
                        .park(local.newRow(stream, version, passed, /* attempts= */ 0, reason)));
  }

  /** Removes an event from the ledger if an operator has discarded it. */
  CompletionStage<Boolean> dropIfDiscarded(String stream, long version) {
    return rows()
        .ofStream(stream, version, version)
        .thenCompose(
            found -> found.isEmpty() ? dropIfMarked(stream, version) : completedFuture(false));
  }

  /** A discard leaves a mark. That tells it from a replay which a restore has undone. */
  private CompletionStage<Boolean> dropIfMarked(String stream, long version) {
    return new Discards(rows())
        .isMarked(stream, version)
        .thenCompose(isMarked -> isMarked ? drop(stream, version) : completedFuture(false));
  }

  /** A replay without parts only takes the event off the ledger's list. */
  private CompletionStage<Boolean> drop(String stream, long version) {
    HandlerCalls calls = local.handling().calls();
    return calls
        .<Object>call(Turn.NONE, () -> ledger.replay(stream, version, List.of()))
        .thenApply(done -> true);
  }

  CompletionStage<Void> unmark(String stream, long version) {
    return new Discards(rows()).unmark(stream, version);
  }
}
