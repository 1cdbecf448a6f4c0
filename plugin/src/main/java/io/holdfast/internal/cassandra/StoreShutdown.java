// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a store's work in an actor system, in the last phase of the coordinated shutdown. At that
 * time the node has left the cluster, and all streams are handed over. The order is:
 *
 * <ol>
 *   <li>Refuse new changes, and wait for the changes that are in flight.
 *   <li>Give their answers time to reach the actors. Meanwhile, end the logs of the writers.
 *   <li>Close the connection.
 * </ol>
 *
 * <p>If the phase ends before that, or if the shutdown is not coordinated, the connection is closed
 * when the actor system has ended. Thread-safe.
 */
public final class StoreShutdown {
  private static final Logger LOG = LoggerFactory.getLogger(StoreShutdown.class);

  /** The most time that the last answers take to reach their actors, which end with the system. */
  private static final Duration LAST_ANSWERS = Duration.ofSeconds(1);

  private final ActorSystem system;
  private final BooleanSupplier isConnected;
  private final Supplier<CompletionStage<Void>> close;
  private final OperationGate changes = new OperationGate();
  private final List<Supplier<CompletionStage<Void>>> logEnds = new CopyOnWriteArrayList<>();

  /**
   * @param store the path of the store's sections
   * @param isConnected whether anything can have been sent to Cassandra
   * @param close closes the connection; may be called twice
   */
  StoreShutdown(
      ActorSystem system,
      String store,
      BooleanSupplier isConnected,
      Supplier<CompletionStage<Void>> close) {
    this.system = system;
    this.isConnected = isConnected;
    this.close = close;
    system.registerOnTermination(this::closeAfterEnd);
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            store + "-close-cassandra",
            this::run);
  }

  /**
   * Begins a change of several requests. The shutdown waits for its end. After the shutdown has
   * begun, changes fail with effect {@code NONE}.
   */
  public <T> CompletionStage<T> admit(Supplier<CompletionStage<T>> change) {
    return changes.pass(change);
  }

  /** Adds the end of a writer's log to the shutdown. The result removes it again. */
  public Runnable addLogEnd(Supplier<CompletionStage<Void>> end) {
    logEnds.add(end);
    return () -> logEnds.remove(end);
  }

  /** If the shutdown was coordinated, this has no effect. */
  private void closeAfterEnd() {
    var _ = changes.close(); // nobody waits for the changes any more
    var unusedClose = close.get();
  }

  private CompletionStage<Done> run() {
    CompletableFuture<Void> drained = changes.close();
    CompletionStage<Void> mayClose =
        isConnected.getAsBoolean() ? endLogsAndAwaitAnswers(drained) : completedFuture(null);
    return mayClose.thenCompose(done -> close.get()).thenApply(closed -> Done.getInstance());
  }

  /** Step 2. If no change is in flight, it does not wait for answers. */
  private CompletionStage<Void> endLogsAndAwaitAnswers(CompletableFuture<Void> drained) {
    CompletionStage<Void> answered =
        drained.isDone() ? drained : drained.thenCompose(done -> awaitLastAnswers());
    return drained.thenCompose(done -> endLogs()).thenCombine(answered, (logs, answers) -> null);
  }

  private CompletionStage<Void> awaitLastAnswers() {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    system.scheduler().scheduleOnce(LAST_ANSWERS, () -> passed.complete(null), system.dispatcher());
    return passed;
  }

  private CompletionStage<Void> endLogs() {
    return Stages.all(logEnds, end -> end.get())
        .exceptionally(failure -> {
          LOG.info("Could not end the log of this node's writer: {}", failure.toString());
          return null;
        });
  }

  /** Admits operations until it is closed, and tells when the last one has ended. Thread-safe. */
  static final class OperationGate {
    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    @GuardedBy("this")
    private long inFlight;

    @GuardedBy("this")
    private boolean closed;

    /** Begins an operation. After the gate is closed, fails with effect {@code NONE} instead. */
    <T> CompletionStage<T> pass(Supplier<CompletionStage<T>> operation) {
      if (!enter()) {
        return CompletableFuture.failedFuture(
            new StorageException("this actor system is shutting down", Effect.NONE));
      }
      CompletionStage<T> stage;
      try {
        stage = operation.get();
      } catch (RuntimeException e) {
        leave();
        throw e;
      }
      return stage.whenComplete((result, failure) -> leave());
    }

    /** Admits no more operations. Completes when all admitted operations have ended. */
    CompletableFuture<Void> close() {
      synchronized (this) {
        closed = true;
      }
      completeIfDrained();
      return drained;
    }

    private synchronized boolean enter() {
      if (!closed) {
        inFlight++;
      }
      return !closed;
    }

    private void leave() {
      synchronized (this) {
        inFlight--;
      }
      completeIfDrained();
    }

    private void completeIfDrained() {
      boolean isDrained;
      synchronized (this) {
        isDrained = closed && inFlight == 0;
      }
      if (isDrained) {
        drained.complete(null);
      }
    }
  }
}
