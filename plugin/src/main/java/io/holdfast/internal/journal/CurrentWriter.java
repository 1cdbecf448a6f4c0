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
 * Runs the journal's operations on its current {@link Writer}, and first replaces an unfit one:
 *
 * <ul>
 *   <li>An <em>expired</em> writer has not reached Cassandra for a day. It may have missed
 *       revocations, which tell it of lost streams, so it is closed at once.
 *   <li>A writer's <em>inbox is full</em> after 1,000 revocations, which slow each write down. Its
 *       <em>log is closed</em> if other nodes took it for dead. In these two cases it moves to
 *       {@link #former}, completes its operations in flight, ends its log, and is forgotten.
 * </ul>
 *
 * <p>To <em>end</em> a writer, {@link FailedWriteAdoption} completes its log, seals it, and adopts
 * its streams in doubt. To <em>close</em> a writer only stops its retries. The last writer ends
 * with the journal's actor ({@link #stop}) or, earlier, in the {@link StoreShutdown}. Thread-safe.
 *
 * <p>The new writer claims each stream when it is next used. The stream's actor notices nothing if
 * the stream is unchanged, with no write in doubt. Otherwise the request fails, and the actor
 * recovers. This also happens if the writer was replaced twice since the stream's last use.
 */
public final class CurrentWriter {
  private static final Logger LOG = LoggerFactory.getLogger(CurrentWriter.class);

  private static final class TrackedWriter {
    final Writer<EventRow> writer;
    int inFlight;
    boolean replaced;

    /** Whether ending the writer has failed, and no other node will sweep for it. */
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

  /** Starts a change by the current writer. The shutdown of the actor system waits for its end. */
  public <T> CompletionStage<T> change(Function<Writer<EventRow>, CompletionStage<T>> change) {
    return shutdown.admit(() -> use(change));
  }

  /** Starts an operation of the current writer. Operations start in the order of the calls. */
  public <T> CompletionStage<T> use(Function<Writer<EventRow>, CompletionStage<T>> operation) {
    TrackedWriter used = enter();
    CompletionStage<T> result;
    try {
      result = operation.apply(used.writer);
    } catch (RuntimeException e) {
      leave(used);
      throw e;
    }
    return result.whenComplete((done, failure) -> leave(used));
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

  private synchronized void leave(TrackedWriter used) {
    used.inFlight--;
    endIfIdle(used);
  }

  private void endIfIdle(TrackedWriter used) {
    if (used.replaced && used.inFlight == 0) {
      failedWrites.end(used.writer).whenComplete((done, failure) -> ended(used, failure));
    }
  }

  private void ended(TrackedWriter used, @Nullable Throwable failure) {
    if (failure != null) {
      LOG.info("Could not end the log of writer {}: {}", used.writer.id(), failure.toString());
    }
    forget(used, failure);
  }

  /**
   * Forgets a writer, even if its end has failed: its heartbeat stops, and other nodes then sweep
   * its streams. But if they have closed its log already, that sweep is over, so the end is
   * retried.
   */
  private synchronized void forget(TrackedWriter used, @Nullable Throwable failure) {
    used.mustEndAgain = failure != null && used.writer.isLogClosed();
    if (!used.mustEndAgain) {
      used.writer.close();
      former.remove(used);
    }
  }

  private synchronized void retryFailedEnds() {
    for (TrackedWriter used : List.copyOf(former)) {
      if (used.mustEndAgain) {
        used.mustEndAgain = false;
        endIfIdle(used);
      }
    }
  }

  private synchronized List<TrackedWriter> all() {
    List<TrackedWriter> all = new ArrayList<>(former);
    all.add(current);
    return all;
  }

  /** Call it every few seconds, for the writers' heartbeats and the adoption of failed writes. */
  public CompletionStage<Void> maintain() {
    retryFailedEnds();
    return use(
        writer ->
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
