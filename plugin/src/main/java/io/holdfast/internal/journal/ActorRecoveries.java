// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.cassandra.memory.ReadAhead;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.table.PersistenceIds;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fitness.SnapshotOrigins.Load;
import io.holdfast.internal.journal.EventReplay.Receiver;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.internal.pekko.ReplayRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.persistence.PersistentRepr;

/**
 * Recovers the streams of persistent actors, and replays their events. Deleted events that are
 * still kept for the feed are hidden by {@link KeptDeletions#applyTo}. Thread-safe.
 */
public record ActorRecoveries(
    CassandraStorage storage,
    CurrentWriter writer,
    JournalSettings settings,
    OwnDeletions deletions,
    EventReplay events,
    OutageBreaker breaker,
    SnapshotChecks snapshots,
    Measurements measurements) {
  /** The events that a recovery needs, and its load of a snapshot, if that is known. */
  private record Needed(String persistenceId, long from, long to, long max, Optional<Load> load) {}

  /** Recovers the stream, sends its events at the pace of the actor, and answers the request. */
  public void execute(
      ReplayRequest request, Function<PersistentRepr, List<PersistentRepr>> adapters) {
    String id = request.persistenceId();
    long from = request.fromSequenceNr();
    Optional<Load> load;
    try {
      load = snapshots.checkOrigin(request);
    } catch (IllegalStateException foreign) {
      request.fail(foreign);
      return;
    }
    Receiver actor =
        new Receiver(
            stored -> adapters.apply(stored).forEach(request::send), () -> whenTaken(request));
    breaker
        .guarded(() -> recover(id, Math.max(0, from - 1)))
        .thenCompose(highest -> {
          long to = Math.min(request.toSequenceNr(), highest);
          return replay(new Needed(id, from, to, request.maxEvents(), load), actor)
              .thenRun(() -> request.succeed(highest));
        })
        .exceptionally(failure -> {
          request.fail(ScalaFutures.translate(Stages.unwrap(failure)));
          return null;
        });
  }

  /** A local actor always answers. A node that uses Pekko's proxy may have ended. */
  private CompletionStage<Void> whenTaken(ReplayRequest request) {
    CompletableFuture<Void> taken = request.whenTaken();
    return request.actor().path().address().hasLocalScope()
        ? taken
        : Stages.limited(settings.replayPatience(), taken, SharedThreads.workers())
            .whenComplete((done, failure) -> {
              if (failure != null) {
                request.abandon();
              }
            });
  }

  /**
   * Returns the sequence number after which the actor writes.
   *
   * @param snapshotSequenceNr the sequence number of the actor's snapshot; 0 for none
   */
  public CompletionStage<Long> recover(String persistenceId, long snapshotSequenceNr) {
    PersistenceIds.check(persistenceId);
    return Stopwatch.start(measurements, TimedOperation.RECOVERY)
        .stopAfter(
            storage.started().thenCompose(started -> highest(persistenceId, snapshotSequenceNr)));
  }

  /** Passes at most {@code max} events of a recovered stream to a consumer, without pacing. */
  public CompletionStage<Void> replay(
      String persistenceId, long from, long to, long max, Consumer<PersistentRepr> consumer) {
    return replay(
        new Needed(persistenceId, from, to, max, Optional.empty()),
        new Receiver(consumer, () -> completedFuture(null)));
  }

  private CompletionStage<Void> replay(Needed needed, Receiver receiver) {
    if (needed.max() <= 0 || needed.to() <= 0 || needed.from() > needed.to()) {
      return completedFuture(null);
    }
    return Stopwatch.start(measurements, TimedOperation.REPLAY)
        .stopAfter(
            writer
                .use(w -> w.current(needed.persistenceId()))
                .thenApply(KeptDeletions::applyTo)
                .thenCompose(stream ->
                    snapshots
                        .checkDeleted(
                            needed.persistenceId(),
                            needed.from(),
                            stream.deletedTo(),
                            needed.load())
                        .thenCompose(checked -> replayUndeleted(needed, stream, receiver))));
  }

  private CompletionStage<Void> replayUndeleted(
      Needed needed, RecoveredStream stream, Receiver receiver) {
    long from = Math.max(Math.max(1, needed.from()), stream.deletedTo() + 1);
    long to = Math.min(needed.to(), stream.highestSequenceNr());
    return storage
        .eventPages(needed.persistenceId(), range(from, to, needed.max()).with(stream.sizes()))
        .thenCompose(pages ->
            events
                .run(storage.readAhead(pages, use()), needed.max(), receiver)
                .thenRun(() -> {
                  if (pages.foundDeletedTo() > 0) {
                    throw SnapshotChecks.deletedMeanwhile(
                        needed.persistenceId(), pages.foundDeletedTo());
                  }
                }));
  }

  private EventPages.Range range(long from, long to, long max) {
    return new EventPages.Range(from, to, max, settings.replayPageSize(), /* reverse= */ false);
  }

  private Use use() {
    return Use.byNode(settings.replayPatience());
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
        .thenCompose(stream ->
            stream.deletedTo() >= from || stream.highestSequenceNr() < to
                ? completedFuture(false)
                : isComplete(persistenceId, from, to));
  }

  private CompletionStage<Boolean> isComplete(String persistenceId, long from, long to) {
    return storage
        .readEvents(persistenceId, range(from, to, Long.MAX_VALUE), use())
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
