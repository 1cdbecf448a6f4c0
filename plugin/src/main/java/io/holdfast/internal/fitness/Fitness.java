// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.StorageException.Effect;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Problem;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this node may work with a store. Every check of a running node reports here, so that all
 * have the same effect. An <em>unfit</em> node sends no request to Cassandra or to a stream, loses
 * its shards, and fails its health check. Thread-safe.
 */
public final class Fitness {
  /** The checks that can suspend a node. The first one's reason is reported. */
  public enum Check {
    LOSS,
    SCHEMA,
    AGREEMENT,
    /** A start waits for evidence. Nothing is known to be wrong, so this raises no alert. */
    PROOF
  }

  private static final Logger LOG = LoggerFactory.getLogger(Fitness.class);

  private final Measurements measurements;

  @GuardedBy("this")
  private final Map<Check, String> suspensions = new EnumMap<>(Check.class);

  @GuardedBy("this")
  private final Map<Problem, String> warnings = new EnumMap<>(Problem.class);

  @GuardedBy("this")
  private Optional<String> finalReason = Optional.empty();

  private volatile CompletableFuture<String> whenShutOut = new CompletableFuture<>();
  private volatile Optional<String> refusal = Optional.empty();

  public Fitness(Measurements measurements) {
    this.measurements = measurements;
  }

  /** Makes this node unfit until it is restarted. The first reason stays. */
  public void shutOut(String reason) {
    synchronized (this) {
      if (finalReason.isPresent()) {
        return;
      }
      finalReason = Optional.of(reason);
      update();
    }
    whenShutOut.complete(reason);
  }

  /** Forgets the findings of a failed start, which has not used the store. */
  public synchronized void startAgain() {
    finalReason = Optional.empty();
    refusal = Optional.empty();
    whenShutOut = new CompletableFuture<>();
  }

  /** Makes this node unfit, until the same check passes an empty reason. */
  public synchronized void suspend(Check check, Optional<String> reason) {
    suspensions.compute(check, (same, before) -> reason.orElse(null));
    update();
  }

  /** Reports a problem that leaves this node fit, until an empty text withdraws it. */
  public synchronized void warn(Problem problem, Optional<String> text) {
    if (text.isEmpty()) {
      warnings.remove(problem);
    } else if (!text.get().equals(warnings.put(problem, text.get()))) {
      LOG.warn(text.get());
      measurements.report(problem, text.get());
    }
  }

  @GuardedBy("this")
  private void update() {
    Optional<String> now =
        finalReason.isPresent() ? finalReason : suspensions.values().stream().findFirst();
    if (!now.equals(refusal)) {
      refusal = now;
      now.ifPresentOrElse(
          isOnlyWaiting() ? LOG::info : LOG::error,
          () -> LOG.info("This node can use its store again"));
      report();
    }
  }

  @GuardedBy("this")
  private boolean isOnlyWaiting() {
    return finalReason.isEmpty() && suspensions.keySet().equals(Set.of(Check.PROOF));
  }

  /** Repeats the present problems. Must be called at least once a minute. */
  public synchronized void report() {
    if (!isOnlyWaiting()) {
      refusal.ifPresent(reason -> measurements.report(Problem.NODE_UNFIT, reason));
    }
    warnings.forEach(measurements::report);
  }

  /** Why this node is unfit; empty if it is fit. */
  public Optional<String> refusal() {
    return refusal;
  }

  /** Throws a {@link StorageException} without effect while this node is unfit. */
  public void check() {
    Optional<String> reason = refusal;
    if (reason.isPresent()) {
      throw new StorageException(reason.get(), Effect.NONE);
    }
  }

  public synchronized boolean isShutOut() {
    return finalReason.isPresent();
  }

  /** Completes with the reason of {@link #shutOut}. */
  public CompletionStage<String> whenShutOut() {
    return whenShutOut;
  }
}
