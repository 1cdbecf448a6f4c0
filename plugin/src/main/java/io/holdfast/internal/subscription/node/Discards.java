// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Gives parked events up for an operator, by removing their rows in Cassandra. Thread-safe.
 *
 * <p>A read model in SQL also lists its parked events in its own database, the <em>ledger</em>. If
 * that lists event 7 and there is no row, either a restore has undone the replay of 7, or 7 was
 * discarded. So a discard first stores a <em>mark</em> for 7 (not the mark of erasures). {@code
 * ParkedCopies} drops a marked event from the ledger, and has any other one replayed.
 */
public record Discards(ParkedRows rows) {
  /** Marks are rows of parked events, in a partition that no instance has. */
  public static final int PARTITION = -1;

  /** Removes an event, if it is parked. */
  public CompletionStage<Void> discard(ParkedEvent event) {
    boolean hasLedger =
        Build.Stored.in(rows.definition()).map(Build.Stored::hasLedger).orElse(false);
    return rows.rowsOf(event)
        .thenCompose(
            found ->
                hasLedger && !found.isEmpty()
                    ? mark(event).thenCompose(done -> rows.removeRows(found))
                    : rows.removeRows(found));
  }

  private CompletionStage<Void> mark(ParkedEvent event) {
    return rows.store()
        .park(
            rows.name(),
            new ParkedEvent(
                PARTITION,
                event.streamId(),
                event.version(),
                FeedOffset.beginning(),
                /* attempts= */ 0,
                /* error= */ "discarded",
                Instant.now(),
                /* generation= */ SubscriptionStore.newOwner()));
  }

  public CompletionStage<Boolean> isMarked(String stream, long version) {
    return marks(stream, version).thenApply(found -> !found.isEmpty());
  }

  /**
   * Must be called before a replay or a rebuild removes the event's row. Otherwise a mark from
   * before an earlier rebuild could remain, and after a restore the event would count as discarded.
   */
  public CompletionStage<Void> unmark(String stream, long version) {
    return marks(stream, version).thenCompose(rows::removeRows);
  }

  private CompletionStage<List<ParkedEvent>> marks(String stream, long version) {
    return rows.store().parked(rows.name(), PARTITION, stream, version, version);
  }
}
