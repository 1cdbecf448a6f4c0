// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.StoreShutdown;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the journal's current {@link Writer}, and replaces it when it can no longer be used. A
 * writer is the identity under which this node owns streams. Other nodes take a stream from it by
 * putting a revocation into its inbox, a partition that it reads after each write. Thread-safe.
 *
 * <p>A writer is replaced in three cases:
 *
 * <ul>
 *   <li>It has not reached Cassandra for a day, and may have missed revocations. It is dropped at
 *       once.
 *   <li>Its inbox has had 1,000 revocations, whose tombstones slow down each write.
 *   <li>Other nodes took it for dead, and closed its writer log.
 * </ul>
 *
 * <p>In the last two cases it moves to {@link #former}, finishes its operations in flight, and is
 * then ended: {@link FailedWriteAdoption} completes its log, and resolves its writes of unknown
 * outcome. {@link Writer#close}, by contrast, only stops its retries. The last writer ends with the
 * journal's actor ({@link #stop}) or, earlier, in the {@link StoreShutdown}.
 *
 * <p>The new writer takes each stream over when it is next used. The stream's actor notices nothing
 * if the stream is unchanged and has no write of unknown outcome. Otherwise, or if the writer was
 * replaced twice since the stream's last use, the request fails and the actor recovers.
 */
public final class CurrentWriter {
  private static final Logger LOG = LoggerFactory.getLogger(CurrentWriter.class);

  private static final class TrackedWriter {
    final Writer<EventRow> writer;

    /** The number of its operations that have not completed. */
    int inFlight;

    /** Whether it has a successor, and so must be ended after its last operation. */
    boolean replaced;

    /** Whether ending the writer has failed, and no other node will clean up after it. */
    boolean mustEndAgain;

    TrackedWriter(Writer<EventRow> writer) {
      this.writer = writer;
    }
  }

  /** Creates a writer, from its predecessor if there is one. */
  private final Function<@Nullable Writer<EventRow>, Writer<EventRow>> factory;

  private final FailedWriteAdoption failedWrites;
  private final StoreShutdown shutdown;
  private final Measurements measurements;
  private final Runnable unregisterFromShutdown;

  @GuardedBy("this")
  private TrackedWriter current;

  /** Replaced writers that have not ended yet. */
  @GuardedBy("this")
  private final List<TrackedWriter> former = new ArrayList<>();

  public CurrentWriter(
      Function<@Nullable Writer<EventRow>, Writer<EventRow>> factory,
      FailedWriteAdoption failedWrites,
      StoreShutdown shutdown,
      Measurements measurements) {
    this.factory = factory;
    this.failedWrites = failedWrites;
    this.measurements = measurements;
    this.current = new TrackedWriter(factory.apply(null));
    this.shutdown = shutdown;
    this.unregisterFromShutdown = shutdown.addLogEnd(this::end);
  }

  /**
   * Like {@link #use}, for an operation that writes. A shutdown of the actor system waits for it.
   */
  public <T> CompletionStage<T> change(Function<Writer<EventRow>, CompletionStage<T>> change) {
    return shutdown.admit(() -> use(change));
  }

  /** Starts an operation of the current writer. Operations start in the order of the calls. */
  public <T> CompletionStage<T> use(Function<Writer<EventRow>, CompletionStage<T>> operation) {
    TrackedWriter tracked = enter();
    CompletionStage<T> result;
    try {
      result = operation.apply(tracked.writer);
    } catch (RuntimeException e) {
      leave(tracked);
      throw e;
    }
    return result.whenComplete((done, failure) -> leave(tracked));
  }

  private synchronized TrackedWriter enter() {
    if (current.writer.isExpired()) {
      Writer<EventRow> next = factory.apply(null);
      String problem =
          "Writer %s did not reach Cassandra for so long that it may have missed which streams it lost; writer %s takes its place and will claim each stream anew"
              .formatted(current.writer.id(), next.id());
      LOG.warn(problem);
      measurements.report(Problem.WRITER_EXPIRED, problem);
      current.writer.close();
      current = new TrackedWriter(next);
    } else if (current.writer.isInboxFull() || current.writer.isLogClosed()) {
      TrackedWriter outgoing = current;
      current = new TrackedWriter(factory.apply(outgoing.writer));
      LOG.info(
          "Writer {} {}; writer {} takes its place and takes its streams over as they are used",
          outgoing.writer.id(),
          outgoing.writer.isLogClosed()
              ? "was silent for so long that other nodes have closed its log"
              : "has lost streams so often that its inbox is slow to read",
          current.writer.id());
      outgoing.replaced = true;
      former.add(outgoing);
      endIfIdle(outgoing);
    }
    current.inFlight++;
    return current;
  }

  private synchronized void leave(TrackedWriter tracked) {
    tracked.inFlight--;
    endIfIdle(tracked);
  }

  private void endIfIdle(TrackedWriter tracked) {
    if (tracked.replaced && tracked.inFlight == 0) {
      failedWrites.end(tracked.writer).whenComplete((done, failure) -> ended(tracked, failure));
    }
  }

  private void ended(TrackedWriter tracked, @Nullable Throwable failure) {
    if (failure != null) {
      LOG.info("Could not end the log of writer {}: {}", tracked.writer.id(), failure.toString());
    }
    forget(tracked, failure);
  }

  /**
   * Forgets a writer, even if ending it has failed: its heartbeat stops, and other nodes then scan
   * for its unlogged batches. But if they have already closed its log, that scan is over, so this
   * node must retry.
   */
  private synchronized void forget(TrackedWriter tracked, @Nullable Throwable failure) {
    tracked.mustEndAgain = failure != null && tracked.writer.isLogClosed();
    if (!tracked.mustEndAgain) {
      tracked.writer.close();
      former.remove(tracked);
    }
  }

  private synchronized void retryFailedEnds() {
    for (TrackedWriter tracked : List.copyOf(former)) {
      if (tracked.mustEndAgain) {
        tracked.mustEndAgain = false;
        endIfIdle(tracked);
      }
    }
  }

  private synchronized List<TrackedWriter> all() {
    List<TrackedWriter> all = new ArrayList<>(former);
    all.add(current);
    return all;
  }

  /** Call it every few seconds. It sends heartbeats, and resolves writes of unknown outcome. */
  public CompletionStage<Void> maintain() {
    retryFailedEnds();
    return use(writer ->
        Stages.all(all(), one -> one.writer.maintain())
            .thenCombine(failedWrites.maintain(writer), (maintained, adopted) -> null));
  }

  private CompletionStage<Void> end() {
    return Stages.all(all(), one -> failedWrites.end(one.writer));
  }

  /**
   * Ends the writer, because the journal's actor has stopped.
   *
   * @param answered completes when all requests in progress have their answers
   */
  public void stop(CompletionStage<Void> answered) {
    all().forEach(one -> one.writer.close());
    answered
        .thenCompose(done -> end())
        .whenComplete((ended, failure) -> unregisterFromShutdown.run());
  }
}
