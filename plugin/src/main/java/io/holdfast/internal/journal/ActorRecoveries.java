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
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.internal.pekko.ReplayRequest;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.persistence.PersistentRepr;
import org.jspecify.annotations.Nullable;

/** Recovers the streams of persistent actors, and replays their events. Thread-safe. */
public record ActorRecoveries(
    CassandraStorage storage,
    CurrentWriter writer,
    JournalSettings settings,
    OwnDeletions deletions,
    EventReplay events,
    ReplayBackpressure replays,
    Measurements measurements) {

  /**
   * Returns the sequence number after which the actor writes.
   *
   * @param loaded the sequence number of the actor's snapshot; 0 for none
   * @param request the last request to replay that the journal has received
   */
  public CompletionStage<Long> recover(
      String persistenceId, long loaded, @Nullable ReplayRequest request) {
    PersistenceIds.check(persistenceId);
    return Stopwatch.start(measurements, TimedOperation.RECOVERY)
        .stopAfter(storage.started().thenCompose(started -> highest(persistenceId, loaded)))
        .thenApply(
            highest -> {
              if (request != null && request.persistenceId().equals(persistenceId)) {
                replays.expect(request, highest);
              }
              return highest;
            });
  }

  /**
   * Passes at most {@code max} events of a recovered stream to the consumer, at its actor's pace.
   */
  public CompletionStage<Void> replay(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replay) {
    ReplayBackpressure.Replay running = replays.begin(persistenceId);
    if (max <= 0) {
      return completedFuture(null);
    }
    return Stopwatch.start(measurements, TimedOperation.REPLAY)
        .stopAfter(
            writer
                .use(w -> w.current(persistenceId))
                .thenApply(KeptDeletions::applyTo)
                .thenCompose(
                    stream -> {
                      long from = Math.max(Math.max(1, fromSequenceNr), stream.deletedTo() + 1);
                      long to = Math.min(toSequenceNr, stream.highestSequenceNr());
                      return storage.readEvents(
                          persistenceId,
                          new EventPages.Range(from, to, max, settings.replayPageSize(), false)
                              .with(stream.sizes()),
                          Use.byNode(settings.replayPatience()));
                    })
                .thenCompose(pages -> events.run(pages, max, replay, running)));
  }

  /**
   * An imported or restored snapshot may be beyond the last event, and would hide all events that
   * are written up to its sequence number. So it counts as the highest sequence number, also for an
   * actor that has not loaded it.
   */
  private CompletionStage<Long> highest(String persistenceId, long loaded) {
    CompletionStage<Long> stream = recoverStream(persistenceId);
    CompletionStage<Long> snapshot =
        storage.with(tables -> tables.snapshotLoads().highestAfter(persistenceId, loaded));
    return stream.thenCompose(
        highest ->
            snapshot.thenCompose(
                saved ->
                    saved <= highest
                        ? completedFuture(highest)
                        // Another owner may have just saved it, after events that the actor needs.
                        : recoverStream(persistenceId).thenApply(now -> Math.max(now, saved))));
  }

  private CompletionStage<Long> recoverStream(String persistenceId) {
    return writer
        .use(w -> w.recover(persistenceId))
        .thenApply(stream -> deletions.note(persistenceId, stream))
        .thenApply(KeptDeletions::applyTo)
        .thenApply(RecoveredStream::highestSequenceNr);
  }

  /**
   * Whether a replay will have an event for each sequence number of a range. A filler does not
   * count, because it may stand for imported state. The stream is recovered first, so that no
   * earlier actor can delete these events afterwards.
   */
  CompletionStage<Boolean> hasEvents(String persistenceId, long from, long to) {
    return writer
        .use(w -> w.recover(persistenceId))
        .thenApply(KeptDeletions::applyTo)
        .thenCompose(
            stream ->
                stream.deletedTo() >= from || stream.highestSequenceNr() < to
                    ? completedFuture(false)
                    : storage
                        .readEvents(
                            persistenceId,
                            new EventPages.Range(
                                from, to, Long.MAX_VALUE, settings.replayPageSize(), false),
                            Use.byNode(settings.replayPatience()))
                        .thenCompose(
                            pages ->
                                count(pages, 0).whenComplete((count, failure) -> pages.close()))
                        .thenApply(count -> count == to - from + 1));
  }

  private static CompletionStage<Long> count(ReadAhead<EventRow> pages, long before) {
    return pages
        .next()
        .thenCompose(
            page ->
                page.isEmpty()
                    ? completedFuture(before)
                    : count(pages, before + page.get().size()));
  }
}
