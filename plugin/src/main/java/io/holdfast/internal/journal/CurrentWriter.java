// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.Stages;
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
 * The journal's current writer. A new writer replaces it when it cannot or should not continue. The
 * replaced writer ends when its last operation in progress has ended. Thread-safe.
 *
 * <p>The last writer ends with the journal's actor ({@link #stop}) or, before that, in the {@link
 * StoreShutdown}.
 */
public final class CurrentWriter {
  private static final Logger LOG = LoggerFactory.getLogger(CurrentWriter.class);

  /** A writer, with the number of its operations in progress. */
  private static final class ActiveWriter {
    final Writer<EventRow> writer;
    int underWay;
    boolean replaced;

    /** Whether ending the writer has failed, and no other node will sweep for it. */
    boolean mustEndAgain;

    ActiveWriter(Writer<EventRow> writer) {
      this.writer = writer;
    }
  }

  /** Creates a writer, from its predecessor if there is one. */
  private final Function<@Nullable Writer<EventRow>, Writer<EventRow>> factory;

  private final FailedWriteAdoption doubts;
  private final StoreShutdown shutdown;
  private final Measurements measurements;
  private final Runnable leaveShutdown;

  @GuardedBy("this")
  private ActiveWriter current;

  /** Replaced writers that have not ended yet. */
  @GuardedBy("this")
  private final List<ActiveWriter> former = new ArrayList<>();

  public CurrentWriter(
      Function<@Nullable Writer<EventRow>, Writer<EventRow>> factory,
      FailedWriteAdoption doubts,
      StoreShutdown shutdown,
      Measurements measurements) {
    this.factory = factory;
    this.doubts = doubts;
    this.measurements = measurements;
    this.current = new ActiveWriter(factory.apply(null));
    this.shutdown = shutdown;
    this.leaveShutdown = shutdown.addLogEnd(this::end);
  }

  /** Starts a change by the current writer. The shutdown of the actor system waits for its end. */
  public <T> CompletionStage<T> change(Function<Writer<EventRow>, CompletionStage<T>> change) {
    return shutdown.admit(() -> use(change));
  }

  /** Starts an operation of the current writer. Operations start in the order of the calls. */
  public <T> CompletionStage<T> use(Function<Writer<EventRow>, CompletionStage<T>> operation) {
    ActiveWriter used = enter();
    CompletionStage<T> result;
    try {
      result = operation.apply(used.writer);
    } catch (RuntimeException e) {
      leave(used);
      throw e;
    }
    return result.whenComplete((done, failure) -> leave(used));
  }

  private synchronized ActiveWriter enter() {
    if (current.writer.isExpired()) {
      Writer<EventRow> next = factory.apply(null);
      String problem =
          "Writer %s did not reach Cassandra for so long that it may have missed which streams it lost; writer %s takes its place and will claim each stream anew"
              .formatted(current.writer.id(), next.id());
      LOG.warn(problem);
      measurements.report(Problem.WRITER_EXPIRED, problem);
      current.writer.close();
      current = new ActiveWriter(next);
    } else if (current.writer.isInboxFull() || current.writer.isLogClosed()) {
      ActiveWriter worn = current;
      current = new ActiveWriter(factory.apply(worn.writer));
      LOG.info(
          "Writer {} {}; writer {} takes its place and takes its streams over as they are used",
          worn.writer.id(),
          worn.writer.isLogClosed()
              ? "was silent for so long that other nodes have closed its log"
              : "has lost streams so often that its inbox is slow to read",
          current.writer.id());
      worn.replaced = true;
      former.add(worn);
      endIfIdle(worn);
    }
    current.underWay++;
    return current;
  }

  private synchronized void leave(ActiveWriter used) {
    used.underWay--;
    endIfIdle(used);
  }

  private void endIfIdle(ActiveWriter used) {
    if (used.replaced && used.underWay == 0) {
      doubts
          .end(used.writer)
          .whenComplete(
              (done, failure) -> {
                if (failure != null) {

                  LOG.info(
                      "Could not end the log of writer {}: {}",
                      used.writer.id(),
                      failure.toString());
                }
                ended(used, failure);
              });
    }
  }

  /** After a failure the writer falls silent, and others sweep, unless they have closed its log. */
  private synchronized void ended(ActiveWriter used, @Nullable Throwable failure) {
    used.mustEndAgain = failure != null && used.writer.isLogClosed();
    if (!used.mustEndAgain) {
      used.writer.close();
      former.remove(used);
    }
  }

  private synchronized void endAgain() {
    for (ActiveWriter used : List.copyOf(former)) {
      if (used.mustEndAgain) {
        used.mustEndAgain = false;
        endIfIdle(used);
      }
    }
  }

  private synchronized List<ActiveWriter> all() {
    List<ActiveWriter> all = new ArrayList<>(former);
    all.add(current);
    return all;
  }

  public CompletionStage<Void> maintain() {
    endAgain();
    return use(
        writer ->
            Stages.all(all(), one -> one.writer.maintain())
                .thenCombine(doubts.maintain(writer), (maintained, adopted) -> null));
  }

  private CompletionStage<Void> end() {
    return Stages.all(all(), one -> doubts.end(one.writer));
  }

  /**
   * Ends the writer, because the journal's actor has stopped.
   *
   * @param answered completes when all requests in progress have their answers
   */
  public void stop(CompletionStage<Void> answered) {
    all().forEach(one -> one.writer.close());
    answered.thenCompose(done -> end()).whenComplete((ended, failure) -> leaveShutdown.run());
  }
}
