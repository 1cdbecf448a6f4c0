// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.Stages;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import io.holdfast.internal.subscription.handler.OwedEvents;
import io.holdfast.internal.subscription.node.Discards;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.WaitReason;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Compares the {@link OwedEvents} of an offset with Cassandra. An owed event normally has a row. If
 * it has a {@linkplain Discards mark} instead, it was discarded, or replayed without an offset. If
 * it has neither, a restore has undone its replay. A mark is stored before the row is removed, so
 * read the rows first.
 */
record OwedRows(LocalSubscription local) {
  private ParkedRows rows() {
    return local.parked(local.definition());
  }

  Discards marks() {
    return new Discards(rows());
  }

  CompletionStage<OwedEvents> withoutRows(OwedEvents owed) {
    return read(owed, (stream, listed) -> rows().ofStream(stream, listed.first(), listed.last()))
        .thenApply(found -> owed.minus(OwedEvents.of(found)));
  }

  CompletionStage<List<ParkedEvent>> marksOf(OwedEvents owed) {
    return read(owed, (stream, listed) -> marks().ofStream(stream, listed.first(), listed.last()));
  }

  CompletionStage<OwedEvents> withoutMarks(OwedEvents owed) {
    return marksOf(owed).thenApply(found -> owed.minus(OwedEvents.of(found)));
  }

  private static CompletionStage<List<ParkedEvent>> read(
      OwedEvents owed,
      BiFunction<String, NavigableSet<Long>, CompletionStage<List<ParkedEvent>>> ofStream) {
    return Stages.results(owed.streams(), stream -> ofStream.apply(stream, owed.versionsOf(stream)))
        .thenApply(
            found ->
                found.stream()
                    .flatMap(List::stream)
                    .filter(row -> owed.has(row.streamId(), row.version()))
                    .toList());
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

  /** Adds an event whose row is stored. Fails while other events that are retried fill the note. */
  CompletionStage<OwedEvents> add(OwedEvents owed, String stream, long version) {
    List<String> ownFirst =
        Stream.concat(Stream.of(stream), owed.streams().stream()).distinct().toList();
    return shorten(owed.plus(OwedEvents.of(stream, version)), ownFirst)
        .thenApply(
            all -> {
              if (!all.fits()) {
                throw new OutageException(
                    "the offset has no room to record it, because the retried events of %s streams take its %s characters. The instance goes on when one of them succeeds or is parked"
                        .formatted(all.streams().size(), OwedEvents.MAX_LENGTH),
                    null);
              }
              return all;
            });
  }

  /**
   * Leaves out streams that wait for an operator or a deployment, in the given order, until the
   * note fits. Nothing else bounds their number under {@code parkEvent}. Their rows remain.
   */
  CompletionStage<OwedEvents> shorten(OwedEvents owed, List<String> streams) {
    CompletionStage<OwedEvents> kept = completedFuture(owed);
    for (String stream : owed.fits() ? List.<String>of() : streams) {
      kept = kept.thenCompose(all -> all.fits() ? completedFuture(all) : dropIfStuck(all, stream));
    }
    return kept;
  }

  private CompletionStage<OwedEvents> dropIfStuck(OwedEvents owed, String stream) {
    long first = owed.versionsOf(stream).first();
    return rows()
        .ofStream(stream, local.build().keepsOrder() ? 1 : first, first)
        .thenCompose(
            queue ->
                queue.isEmpty()
                    ? completedFuture(true)
                    : WaitReason.ofFirst(queue.get(0), local.selection(local.definition()))
                        .thenApply(WaitReason::endsByItself))
        .thenApply(movesOn -> movesOn ? owed : owed.filter((id, version) -> !id.equals(stream)));
  }
}
