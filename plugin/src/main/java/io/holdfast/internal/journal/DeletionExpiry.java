// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.fence.StreamOwnership;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes (<em>purges</em>) the rows of {@linkplain ActorDeletions deleted events} when {@code
 * feed.keep-deleted-events} has passed. Only a stream's owner can do that. Suppose that an actor on
 * node A deletes events on Monday, and they are kept for two days:
 *
 * <ul>
 *   <li>If A still owns and remembers the stream on Wednesday, it purges them. No actor notices.
 *   <li>If A has restarted, and the actor has not run since, nobody remembers the stream. So one
 *       node in each {@link #SCAN_INTERVAL} scans all streams, and takes those over whose purge is
 *       overdue. That is safe at any time; at worst it costs a live owner a recovery.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class DeletionExpiry {
  private static final Logger LOG = LoggerFactory.getLogger(DeletionExpiry.class);

  private static final Duration SCAN_INTERVAL = Duration.ofHours(6);
  private static final Duration SCAN_POLL_INTERVAL = Duration.ofHours(1);
  private static final TokenRange ALL_STREAMS = TokenRange.part(0, 1);

  /** A purge is overdue after two intervals of the owner's task, plus this time. */
  private static final Duration GRACE = Duration.ofHours(1);

  private final ActorDeletions deletions;
  private final CassandraStorage storage;
  private final CurrentWriter writer;
  private final Clocks clocks;
  private final List<Task> tasks;
  private volatile boolean closed;

  DeletionExpiry(ActorDeletions deletions, CurrentWriter writer) {
    this.deletions = deletions;
    this.storage = deletions.storage();
    this.writer = writer;
    this.clocks = deletions.clocks();
    this.tasks =
        List.of(
            new Task(deletions.settings().interval(), Pass::purgeInOwnStreams),
            new Task(SCAN_POLL_INTERVAL, Pass::scanIfChosen));
  }

  /** Must be called every few seconds. Does nothing unless deleted events are kept for a time. */
  void maintain() {
    deletions.settings().time().ifPresent(time -> tasks.forEach(task -> task.runIfDue(time)));
  }

  /** Gives up the passes that are running. */
  void close() {
    closed = true;
  }

  /** Runs one pass at a time, with pauses. */
  private final class Task {
    private final Duration pause;
    private final Function<Pass, CompletionStage<Void>> work;
    private volatile boolean running;
    private volatile @Nullable Moment lastRun;

    Task(Duration pause, Function<Pass, CompletionStage<Void>> work) {
      this.pause = pause;
      this.work = work;
    }

    /** Goes by the earlier of this node's and Cassandra's time, so no fast clock purges early. */
    synchronized void runIfDue(Duration retention) {
      if (running || (lastRun != null && !clocks.remaining(pause, lastRun).isZero())) {
        return;
      }
      running = true;
      storage
          .probe(/* timeout= */ null)
          .thenApply(cassandraNow -> Math.min(cassandraNow.toEpochMilli(), clocks.wall().millis()))
          .thenApply(nowMillis -> new Pass(nowMillis, retention))
          .thenCompose(work)
          .whenComplete((done, failure) -> ended(failure));
    }

    private void ended(@Nullable Throwable failure) {
      lastRun = clocks.now();
      running = false;
      if (failure != null && !closed) {
        LOG.warn(
            "Some deleted events may be kept longer than {} says; their purge is retried later: {}",
            deletions.settings().path(),
            Stages.unwrap(failure).toString());
      }
    }
  }

  /** One pass over streams. A failure at one stream does not stop the others. */
  private final class Pass {
    private final long nowMillis;
    private final long cutoffMillis; // Deletions up to this time are due.
    private volatile @Nullable Throwable lastFailure; // Fails the scan when that has ended.

    Pass(long nowMillis, Duration retention) {
      this.nowMillis = nowMillis;
      this.cutoffMillis = nowMillis - retention.toMillis();
    }

    /** Takes the due streams out of this node's memory. Those that fail are put back. */
    CompletionStage<Void> purgeInOwnStreams() {
      return Stages.tryEach(deletions.own().take(cutoffMillis), this::purgeOrRemember);
    }

    private CompletionStage<Boolean> purgeOrRemember(String id) {
      return storage
          .readOwnership(id)
          .thenCompose(row -> purgeIfOwn(new StoredStream(id, row)))
          .whenComplete((purged, failed) -> {
            if (failed != null) {
              deletions.own().add(id, cutoffMillis);
            }
          });
    }

    /** A conditional write chooses the first node that asks in each interval. */
    CompletionStage<Void> scanIfChosen() {
      return storage.with(tables ->
          tables
              .settings()
              .takeExpiryScan(Instant.ofEpochMilli(nowMillis), SCAN_INTERVAL)
              .thenCompose(
                  won -> won ? scan(tables.streams().scan(ALL_STREAMS)) : completedFuture(null)));
    }

    private CompletionStage<Void> scan(TableScan<StoredStream> streams) {
      return streams.next().thenCompose(page -> purgeAndScanOn(page, streams));
    }

    private CompletionStage<Void> purgeAndScanOn(
        List<StoredStream> page, TableScan<StoredStream> rest) {
      if (page.isEmpty() || closed) {
        Throwable failed = lastFailure;
        return failed == null ? completedFuture(null) : CompletableFuture.failedFuture(failed);
      }
      List<StoredStream> overdue =
          page.stream().filter(one -> one.owner().filter(this::isOverdue).isPresent()).toList();
      return Stages.tryEach(overdue, this::purgeOrTakeOver)
          .exceptionally(failed -> {
            lastFailure = failed;
            return null;
          })
          .thenCompose(done -> scan(rest));
    }

    /** Whether a kept deletion has been due, under this owner, for longer than the allowance. */
    private boolean isOverdue(StreamOwnership row) {
      long allowanceMillis = deletions.settings().interval().multipliedBy(2).plus(GRACE).toMillis();
      long ownedSinceMillis = TimeUnit.MICROSECONDS.toMillis(row.epoch()); // the claim's time
      boolean ownerHadTime = ownedSinceMillis < nowMillis - allowanceMillis;
      return ownerHadTime // madeBy gives the last number that was deleted by then; 0 for none.
          && KeptDeletions.in(row.properties()).madeBy(cutoffMillis - allowanceMillis) > 0;
    }

    private CompletionStage<Void> purgeOrTakeOver(StoredStream stream) {
      String id = stream.persistenceId();
      return purgeIfOwn(stream)
          .exceptionally(failed -> false) // The takeover tries again.
          .thenCompose(purged ->
              purged || closed
                  ? completedFuture(null)
                  : deletions.takeOver(
                      id, owner -> deletions.purgeDeleted(owner, id, cutoffMillis)));
    }

    /** Returns false, and purges nothing, unless the row names this node's writer. */
    private CompletionStage<Boolean> purgeIfOwn(StoredStream stream) {
      return writer.change(current ->
          !closed && stream.owner().filter(current::isNamedIn).isPresent()
              ? deletions
                  .purgeDeleted(current, stream.persistenceId(), cutoffMillis)
                  .thenApply(done -> true)
              : completedFuture(false));
    }
  }
}
