// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.cassandra.memory.ReadAhead;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.table.PersistenceIds;
import io.holdfast.internal.errors.OnceEach;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.internal.pekko.ReplayRequest;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.persistence.PersistentRepr;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the streams of persistent actors, and replays their events. Deleted events that are
 * still kept for the feed are hidden by {@link KeptDeletions#applyTo}. Thread-safe.
 *
 * @param gaps the ids whose gap after a snapshot has been logged
 */
public record ActorRecoveries(
    CassandraStorage storage,
    CurrentWriter writer,
    JournalSettings settings,
    OwnDeletions deletions,
    EventReplay events,
    ReplayBackpressure replays,
    Measurements measurements,
    OnceEach gaps) {
  private static final Logger LOG = LoggerFactory.getLogger(ActorRecoveries.class);

  /**
   * Returns the sequence number after which the actor writes.
   *
   * @param snapshotSequenceNr the sequence number of the actor's snapshot; 0 for none
   * @param request the last one that the journal got. If it has this id, its actor paces the replay
   */
  public CompletionStage<Long> recover(
      String persistenceId, long snapshotSequenceNr, @Nullable ReplayRequest request) {
    PersistenceIds.check(persistenceId);
    return Stopwatch.start(measurements, TimedOperation.RECOVERY)
        .stopAfter(
            storage.started().thenCompose(started -> highest(persistenceId, snapshotSequenceNr)))
        .thenApply(
            highest -> {
              if (request != null && request.persistenceId().equals(persistenceId)) {
                replays.expect(request, highest);
              }
              return highest;
            });
  }

  /** Passes at most {@code max} events of a recovered stream to its actor, at that actor's pace. */
  public CompletionStage<Void> replay(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> toActor) {
    // Even an empty replay must remove the actor that recover() has recorded.
    ReplayBackpressure.Replay pace = replays.begin(persistenceId);
    if (max <= 0) {
      return completedFuture(null);
    }
    return Stopwatch.start(measurements, TimedOperation.REPLAY)
        .stopAfter(
            writer
                .use(w -> w.current(persistenceId))
                .thenApply(KeptDeletions::applyTo)
                .thenCompose(
                    stream ->
                        readUndeleted(persistenceId, stream, fromSequenceNr, toSequenceNr, max))
                .thenCompose(pages -> events.run(pages, max, toActor, pace)));
  }

  private CompletionStage<ReadAhead<EventRow>> readUndeleted(
      String persistenceId,
      RecoveredStream stream,
      long fromSequenceNr,
      long toSequenceNr,
      long max) {
    warnOfGap(persistenceId, fromSequenceNr - 1, stream.deletedTo());
    long from = Math.max(Math.max(1, fromSequenceNr), stream.deletedTo() + 1);
    long to = Math.min(toSequenceNr, stream.highestSequenceNr());
    return read(persistenceId, range(from, to, max).with(stream.sizes()));
  }

  /** Pekko allows a deletion without any snapshot, but a snapshot before it gives a torn state. */
  private void warnOfGap(String persistenceId, long snapshotSequenceNr, long deletedTo) {
    if (snapshotSequenceNr > 0 && snapshotSequenceNr < deletedTo && gaps.isFirst(persistenceId)) {
      LOG.warn(
          "Actor '{}' recovers from its snapshot at sequence number {}, but its events are deleted up to {}, so its state lacks those in between. After a restore, stop the nodes, and load the tables snapshots and snapshot_chunks from a later backup. Otherwise let the actor delete events only up to a saved snapshot",
          persistenceId,
          snapshotSequenceNr,
          deletedTo);
    }
  }

  private EventPages.Range range(long from, long to, long max) {
    return new EventPages.Range(from, to, max, settings.replayPageSize(), /* reverse= */ false);
  }

  private CompletionStage<ReadAhead<EventRow>> read(String persistenceId, EventPages.Range range) {
    return storage.readEvents(persistenceId, range, Use.byNode(settings.replayPatience()));
  }

  /**
   * The highest sequence number of any event or snapshot. After an import or a restore, a snapshot
   * may be at 50 while the events end at 40. The actor must then write from 51 on, even if it has
   * not loaded that snapshot: a later recovery from it would skip new events 41–50.
   */
  private CompletionStage<Long> highest(String persistenceId, long snapshotSequenceNr) {
    CompletionStage<Long> lastEvent = recoverStream(persistenceId);
    CompletionStage<Long> lastSnapshot =
        storage.with(
            tables -> tables.snapshotLoads().highestAfter(persistenceId, snapshotSequenceNr));
    return lastEvent.thenCompose(
        event -> lastSnapshot.thenCompose(snapshot -> higherOf(persistenceId, event, snapshot)));
  }

  /** Recovers again if the snapshot is ahead: another owner may have just added it, and events. */
  private CompletionStage<Long> higherOf(String persistenceId, long eventNr, long snapshotNr) {
    return snapshotNr <= eventNr
        ? completedFuture(eventNr)
        : recoverStream(persistenceId).thenApply(newEventNr -> Math.max(newEventNr, snapshotNr));
  }

  private CompletionStage<Long> recoverStream(String persistenceId) {
    return writer
        .use(w -> w.recover(persistenceId))
        .thenApply(stream -> deletions.remember(persistenceId, stream)) // for DeletionExpiry
        .thenApply(KeptDeletions::applyTo)
        .thenApply(RecoveredStream::highestSequenceNr);
  }

  /**
   * Whether each number of a range has an event, so that a replay can replace an unreadable
   * snapshot. Reads skip fillers, which must not count: they may stand for imported state. The
   * stream is recovered first, so that no earlier actor can delete these events afterwards.
   */
  CompletionStage<Boolean> hasEvents(String persistenceId, long from, long to) {
    return writer
        .use(w -> w.recover(persistenceId))
        .thenApply(KeptDeletions::applyTo)
        .thenCompose(
            stream ->
                stream.deletedTo() >= from || stream.highestSequenceNr() < to
                    ? completedFuture(false)
                    : isComplete(persistenceId, from, to));
  }

  private CompletionStage<Boolean> isComplete(String persistenceId, long from, long to) {
    return read(persistenceId, range(from, to, Long.MAX_VALUE))
        .thenCompose(pages -> count(pages, 0).whenComplete((count, failure) -> pages.close()))
        .thenApply(count -> count == to - from + 1);
  }

  private static CompletionStage<Long> count(ReadAhead<EventRow> pages, long sum) {
    return pages
        .next()
        .thenCompose(
            page -> page.isEmpty() ? completedFuture(sum) : count(pages, sum + page.get().size()));
  }
}
