// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.handler.OwedEvents;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.Resolutions;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import java.util.List;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;

/**
 * Compares the {@link OwedEvents} of an offset with Cassandra. An owed event normally has a row. If
 * it has a {@linkplain Resolutions resolution} instead, it was discarded, or replayed without an
 * offset. If it has neither, a restore has undone its replay. A resolution is stored before the row
 * is removed, so read the rows first.
 */
record OwedRows(LocalSubscription local) {
  private static final int CONCURRENT_READS = 16;

  private ParkedRows rows() {
    return local.parked(local.definition());
  }

  Resolutions resolutions() {
    return new Resolutions(rows());
  }

  /** One listing finds most rows. It may fail on tombstones, or be for other instances by now. */
  CompletionStage<OwedEvents> withoutRows(int instance, OwedEvents owed) {
    ParkedRows rows = rows();
    return owed.isEmpty() || instance >= rows.definition().instances()
        ? withoutRows(owed)
        : rows.ofInstance(instance)
            .thenCompose(all -> withoutRows(owed.minus(OwedEvents.of(all.orElse(List.of())))));
  }

  private CompletionStage<OwedEvents> withoutRows(OwedEvents owed) {
    return read(owed, (stream, listed) -> rows().ofStream(stream, listed.first(), listed.last()))
        .thenApply(found -> owed.minus(OwedEvents.of(found)));
  }

  CompletionStage<List<ParkedEvent>> resolutionsOf(OwedEvents owed) {
    return read(
        owed, (stream, listed) -> resolutions().ofStream(stream, listed.first(), listed.last()));
  }

  CompletionStage<OwedEvents> unresolved(OwedEvents owed) {
    return resolutionsOf(owed).thenApply(found -> owed.minus(OwedEvents.of(found)));
  }

  private static CompletionStage<List<ParkedEvent>> read(
      OwedEvents owed,
      BiFunction<String, NavigableSet<Long>, CompletionStage<List<ParkedEvent>>> ofStream) {
    Queue<ParkedEvent> found = new ConcurrentLinkedQueue<>();
    return Stages.atATime(
            CONCURRENT_READS,
            owed.streams(),
            stream -> ofStream.apply(stream, owed.versionsOf(stream)).thenAccept(found::addAll))
        .thenApply(
            done -> found.stream().filter(row -> owed.has(row.streamId(), row.version())).toList());
  }

  /** Adds rows with 0 attempts, which need no operator. */
  CompletionStage<Void> parkAgain(OwedEvents lost, FeedOffset offset) {
    return Stages.oneByOne(
        lost.streams(),
        stream ->
            Stages.oneByOne(
                lost.versionsOf(stream),
                version ->
                    rows().park(local.newRow(stream, version, offset, 0, ParkedCopies.LOST))));
  }
}
