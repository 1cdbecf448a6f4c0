// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.Stages;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Gives parked events up for an operator, by removing their rows in Cassandra. Thread-safe.
 *
 * <p>A handler with transactions also lists its parked events in its own database. If that lists
 * event 7 and there is no row, either a restore has undone the replay of 7, or 7 was discarded. So
 * a discard first stores a <em>mark</em> for 7 (not the mark of erasures). The instance drops a
 * marked event from the list, and has any other one replayed. The command-line tool does not know
 * the handler, so each discard stores a mark.
 */
public record Discards(ParkedRows rows) {
  /** Marks are rows of parked events, in a partition that no instance has. */
  public static final int PARTITION = -1;

  /** The attempts in the mark of a replay. */
  private static final int REPLAYED = 1;

  /** Removes an event, if it is parked. */
  public CompletionStage<Void> discard(ParkedEvent event) {
    return rows.rowsOf(event)
        .thenCompose(
            found ->
                found.isEmpty()
                    ? completedFuture(null)
                    : mark(event, 0, "discarded").thenCompose(done -> rows.removeRows(found)));
  }

  /** Marks an event whose replay could not change the list, until the instance has done that. */
  public CompletionStage<Void> markReplayed(ParkedEvent event) {
    return mark(event, REPLAYED, "replayed");
  }

  /** Removes the marks of replays among these. Those of discards must outlast a restore. */
  public CompletionStage<Void> unmarkReplayed(List<ParkedEvent> marks) {
    List<ParkedEvent> replayed =
        marks.stream().filter(mark -> mark.attempts() == REPLAYED).toList();
    return Stages.tryEach(replayed, mark -> rows.removeRows(List.of(mark)));
  }

  private CompletionStage<Void> mark(ParkedEvent event, int attempts, String reason) {
    return rows.store()
        .park(
            rows.name(),
            new ParkedEvent(
                PARTITION,
                event.streamId(),
                event.version(),
                FeedOffset.beginning(),
                attempts,
                reason,
                Instant.now(),
                /* generation= */ SubscriptionStore.newOwner()));
  }

  public CompletionStage<Boolean> isMarked(String stream, long version) {
    return ofStream(stream, version, version).thenApply(found -> !found.isEmpty());
  }

  /**
   * Must be called before a replay or a rebuild removes the event's row. Otherwise a mark from
   * before an earlier rebuild could remain, and after a restore the event would count as discarded.
   */
  public CompletionStage<Void> unmark(String stream, long version) {
    return ofStream(stream, version, version).thenCompose(rows::removeRows);
  }

  /** The marks in a range of versions, both inclusive. */
  public CompletionStage<List<ParkedEvent>> ofStream(String stream, long from, long to) {
    return rows.store().parked(rows.name(), PARTITION, stream, from, to);
  }
}
