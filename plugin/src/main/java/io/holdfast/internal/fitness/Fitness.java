// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.metrics.Measurements;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The gate of a store on this node. Each {@link Check} reports its finding here, and each request
 * to Cassandra and each operation on a stream must pass the findings' effects. Thread-safe.
 */
public final class Fitness {
  /** The use of a stream or a table. */
  public enum Access {
    /** A linearizable answer. */
    STREAM_READ,
    /** An append, takeover, deletion or recovery. */
    STREAM_WRITE,
    TABLE_READ,
    TABLE_WRITE;

    boolean isOfStream() {
      return this == STREAM_READ || this == STREAM_WRITE;
    }

    boolean isWrite() {
      return this == STREAM_WRITE || this == TABLE_WRITE;
    }
  }

  /** Stands for a stream that no finding names. No stream has this id. */
  public static final String ANY_STREAM = "";

  private record Finding(Check check, Set<String> subjects, String reason) {}

  private static final Logger LOG = LoggerFactory.getLogger(Fitness.class);

  private final Measurements measurements;

  @GuardedBy("this")
  private final Map<Check, Finding> findings = new EnumMap<>(Check.class);

  /** The findings that have an effect. */
  private volatile List<Finding> stops = List.of();

  private volatile CompletableFuture<String> whenShutOut = new CompletableFuture<>();
  private volatile @Nullable String exemptStream;

  public Fitness(Measurements measurements) {
    this.measurements = measurements;
  }

  /** Reports a finding that lasts until this node is restarted. The first reason stays. */
  public void shutOut(Check check, String reason) {
    synchronized (this) {
      if (isShutOut()) {
        return;
      }
      find(check, Set.of(), Optional.of(reason));
    }
    whenShutOut.complete(reason);
  }

  /** Replaces the finding of a check. An empty reason withdraws it. */
  public synchronized void find(Check check, Set<String> subjects, Optional<String> reason) {
    Finding now = reason.map(text -> new Finding(check, Set.copyOf(subjects), text)).orElse(null);
    Finding before = now == null ? findings.remove(check) : findings.put(check, now);
    stops = findings.values().stream().filter(one -> one.check.effect != Effect.NONE).toList();
    if (now != null && !now.equals(before)) {
      LOG.atLevel(check.effect == Effect.NONE ? Level.WARN : Level.ERROR).log(now.reason);
      measurements.report(check.problem, now.reason);
    } else if (now == null && before != null && check.effect != Effect.NONE) {
      LOG.info("This has ended: {}", before.reason);
    }
  }

  /** Forgets the findings of a failed start, which has not used the store. */
  public synchronized void startAgain() {
    findings.clear();
    stops = List.of();
    whenShutOut = new CompletableFuture<>();
  }

  /** Lets the command that accepts a stream's loss use that stream. */
  public void exempt(String stream) {
    exemptStream = stream;
  }

  /** Repeats the present problems. Must be called at least once a minute. */
  public synchronized void report() {
    findings.values().forEach(one -> measurements.report(one.check.problem, one.reason));
  }

  /** Whether every operation passes. */
  public boolean isOpen() {
    return stops.isEmpty();
  }

  /** The failure, without effect, of an operation on this stream or table; empty if it passes. */
  public Optional<StorageException> refusal(Access access, String name) {
    for (Finding stop : stops) {
      Effect effect = stop.check.effect;
      boolean isLoss = effect == Effect.STREAMS || effect == Effect.ALL_STREAMS;
      if (effect.refuses(access, name, stop.subjects) && !(isLoss && name.equals(exemptStream))) {
        return Optional.of(
            effect == Effect.STREAMS
                ? new DamageException(
                    name, "stream '%s' is refused. %s".formatted(name, stop.reason))
                : new StorageException(stop.reason, StorageException.Effect.NONE));
      }
    }
    return Optional.empty();
  }

  /** The streams that a finding refuses by name, whether or not they still have a row. */
  public List<String> refusedStreams() {
    return stops.stream()
        .filter(stop -> stop.check.effect == Effect.STREAMS)
        .flatMap(stop -> stop.subjects.stream())
        .sorted()
        .toList();
  }

  /** Why this node is {@linkplain #shutOut shut out}; empty if it is not. */
  public Optional<String> refusal() {
    List<Finding> now = stops;
    return now.isEmpty() || now.get(0).check.effect != Effect.NODE
        ? Optional.empty()
        : Optional.of(now.get(0).reason);
  }

  /** Like {@link #refusal()}, but empty if the store is gone for all nodes alike. */
  public Optional<String> refusalOfOnlyThisNode() {
    List<Finding> now = stops;
    return now.isEmpty() || now.get(0).check == Check.FOREIGN_STORE ? Optional.empty() : refusal();
  }

  public boolean isShutOut() {
    return refusal().isPresent();
  }

  /** Completes with the reason of {@link #shutOut}. */
  public CompletionStage<String> whenShutOut() {
    return whenShutOut;
  }
}
