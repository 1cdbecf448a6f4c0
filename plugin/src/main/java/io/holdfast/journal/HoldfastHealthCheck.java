// SPDX-License-Identifier: Apache-2.0
package io.holdfast.journal;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.fitness.Fitness;
import io.holdfast.internal.journal.HealthCheckSettings;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.settings.Section;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The readiness check for Pekko Management: whether this node can work with Cassandra. Pekko
 * Management creates it by name.
 *
 * <pre>{@code
 * pekko.management.health-checks.readiness-checks {
 *   holdfast = "io.holdfast.journal.HoldfastHealthCheck"
 * }
 * }</pre>
 *
 * <p>The node is ready if the tables of all stores that the actor system uses exist, and if each
 * store has answered a small read now or within {@code holdfast.health-check.tolerance}. This read
 * has the same consistency as all other reads. A node that is unfit, for example because it differs
 * from the other members, is not ready. Damage to a store, which is the same on all nodes, makes a
 * node unready only if none of its stores takes appends. The first check connects to Cassandra.
 * Changes of the result are logged, with the reason if the node is no longer ready. Thread-safe.
 */
public final class HoldfastHealthCheck implements Supplier<CompletionStage<Boolean>> {
  private static final Logger LOG = LoggerFactory.getLogger(HoldfastHealthCheck.class);

  /** Pekko Management creates this class, so nobody could pass other clocks. */
  private final Clocks clocks = Clocks.system();

  private final ActorSystem system;
  private final HealthCheckSettings settings;
  private final Measurements measurements;
  private final AtomicBoolean wasReady = new AtomicBoolean(true);

  /** When Cassandra answered last; null before its first answer. */
  private volatile @Nullable Moment lastAnswer;

  /** Creates the check of an actor system. */
  public HoldfastHealthCheck(ActorSystem system) {
    this.system = system;
    this.settings = HealthCheckSettings.of(system.settings().config());
    this.measurements = Measurements.get(system);
  }

  /**
   * Whether this node is ready. Completes within {@code holdfast.health-check.timeout}, and never
   * fails.
   */
  @Override
  public CompletionStage<Boolean> get() {
    return problem().thenApply(Optional::isEmpty);
  }

  /**
   * Why this node is not ready; empty if it is. Completes within {@code
   * holdfast.health-check.timeout}, and never fails.
   */
  public CompletionStage<Optional<String>> problem() {
    CompletableFuture<Void> answered =
        Stages.unwrapped(probe().thenRun(() -> lastAnswer = clocks.now()));
    return Stages.limited(settings.timeout(), answered, SharedThreads.workers())
        .handle((done, failure) ->
            unfitness().or(() -> failure == null ? noProblem() : problemOf(failure)));
  }

  /**
   * The problems that this node has noticed in the last two minutes, whether or not it is ready.
   * The keys are their names, such as {@code no-quorum}. {@code docs/operations/monitoring.md}
   * explains them. The values are human-readable details.
   */
  public Map<String, String> recentProblems() {
    return measurements.recentProblems();
  }

  /** Reads from all stores that are in use, or else from the default store. */
  private CompletionStage<Void> probe() {
    try {
      List<CassandraStorage> used = CassandraStorage.inUse(system);
      List<CassandraStorage> all =
          used.isEmpty() ? List.of(CassandraStorage.of(system, Section.DEFAULT_STORE)) : used;
      return Stages.all(
          all.stream().filter(storage -> stopOf(storage).isEmpty()).toList(),
          storage ->
              storage.probe(settings.timeout()).thenCompose(time -> storage.agreement().toSend()));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** No tolerance applies, and the reason is logged already. */
  private Optional<String> unfitness() {
    try {
      List<CassandraStorage> all = CassandraStorage.inUse(system);
      List<String> stops = all.stream().flatMap(storage -> stopOf(storage).stream()).toList();
      return all.stream()
          .flatMap(storage -> storage.fitness().refusalOfOnlyThisNode().stream())
          .findFirst()
          .or(() -> stops.size() == all.size() ? stops.stream().findFirst() : Optional.empty());
    } catch (RuntimeException wrongSetting) {
      return Optional.empty(); // The probe has failed with it.
    }
  }

  /** Why no stream of this store takes an append. */
  private static Optional<String> stopOf(CassandraStorage storage) {
    return storage
        .fitness()
        .refusal(Fitness.Access.STREAM_WRITE, Fitness.ANY_STREAM)
        .map(Throwable::getMessage);
  }

  private Optional<String> noProblem() {
    if (wasReady.compareAndSet(false, true)) {
      LOG.info("Cassandra answers again; this node is ready");
    }
    return Optional.empty();
  }

  private Optional<String> problemOf(Throwable failure) {
    Moment last = lastAnswer;
    if (last != null && !clocks.remaining(settings.tolerance(), last).isZero()) {
      return Optional.empty();
    }
    String problem =
        failure instanceof TimeoutException
            ? "Cassandra has not answered a read within %s ms"
                .formatted(settings.timeout().toMillis())
            : String.valueOf(failure.getMessage());
    if (wasReady.compareAndSet(true, false)) {
      LOG.warn("This node is not ready: {}", problem);
    }
    return Optional.of(problem);
  }
}
