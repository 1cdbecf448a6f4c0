// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Chooses a coordinator in this node's rack, for as long as that is no slower than another one.
 *
 * <p>The driver spreads requests, and avoids busy nodes. A fixed choice would instead give all of
 * them to a node that is slow, or cut off from its peers. So a local node must keep winning races:
 * it and a node of another rack get the same small read at quorum. Real requests differ too much
 * for that. After a lost race or a failure, the driver chooses again.
 *
 * <p>Only speed depends on this. Thread-safe.
 */
final class RackPreference {
  /** The requests between two races. If none of them is answered, the interval does not apply. */
  static final int REQUESTS_PER_RACE = 16;

  static final Duration RACE_INTERVAL = Duration.ofMillis(200);

  /** A local node may answer this much later than its rival, because latencies vary. */
  private static final Duration MARGIN = Duration.ofMillis(2);

  /** A node that stalls most of the time still wins single races. */
  private static final int WINS_TO_RETURN = 3;

  /** Half of the {@link HedgeBudget}'s burst, so that all requests to a frozen node get a hedge. */
  private static final int MAX_IN_FLIGHT = 125;

  /** The state of one local node. */
  private static final class Standing {
    int requestsSinceRace;
    int requestsSinceAnswer;
    int winsNeeded;
    long racedNanos;

    Standing(long nanos) {
      racedNanos = nanos;
    }
  }

  private final String rack;
  private final RequestRetries.Driver driver;
  private final Clocks clocks;
  private final SimpleStatement probe;
  private final int maxInFlight;

  @GuardedBy("this")
  private final Map<Node, Standing> standings = new WeakHashMap<>();

  /** The nodes that have not answered in their last race. They get no further probe. */
  @GuardedBy("this")
  private final Set<Node> racing = new HashSet<>();

  @GuardedBy("this")
  private int inFlight;

  RackPreference(
      String rack, RequestRetries.Driver driver, CassandraSettings settings, Clocks clocks) {
    this.rack = rack;
    this.driver = driver;
    this.clocks = clocks;
    this.probe =
        SimpleStatement.builder(
                "SELECT * FROM %s.settings WHERE name = 'probe'".formatted(settings.keyspace()))
            .setExecutionProfileName(settings.driverProfile())
            .setConsistencyLevel(settings.consistency().level)
            .setIdempotence(false)
            .build();
    // A frozen node keeps its requests' places in the throttler, and hedges need places, too.
    this.maxInFlight = Math.min(MAX_IN_FLIGHT, settings.maxConcurrentRequests() / 4);
  }

  /**
   * The coordinator for a first attempt, whose end must be reported to {@link #ended}. Empty if the
   * driver should choose.
   *
   * @param plan the usable nodes, beginning with the request's replicas
   */
  Optional<Node> choose(List<Node> plan) {
    Optional<Node> local = plan.stream().filter(this::isLocal).findFirst();
    if (local.isEmpty() || plan.stream().allMatch(this::isLocal)) {
      return Optional.empty();
    }
    rivalIfDue(local.get(), plan).ifPresent(rival -> race(local.get(), rival));
    return local.filter(this::admit);
  }

  /** Other data centres may have racks of the same name. */
  private boolean isLocal(Node node) {
    return rack.equals(node.getRack()) && node.getDistance() == NodeDistance.LOCAL;
  }

  private synchronized Standing standing(Node local) {
    return standings.computeIfAbsent(local, node -> new Standing(clocks.nanoTime().getAsLong()));
  }

  private synchronized boolean admit(Node local) {
    Standing standing = standing(local);
    if (standing.winsNeeded > 0 || inFlight >= maxInFlight) {
      return false;
    }
    inFlight++;
    standing.requestsSinceRace++;
    standing.requestsSinceAnswer++;
    return true;
  }

  synchronized void ended(Node local, boolean hasFailed) {
    assert inFlight > 0 : "an attempt in the local rack has ended twice";
    inFlight--;
    standing(local).requestsSinceAnswer = 0;
    if (hasFailed) {
      judge(local, /* hasWon= */ false);
    }
  }

  /** Records the start of a race, if it returns a rival. */
  private synchronized Optional<Node> rivalIfDue(Node local, List<Node> plan) {
    Standing standing = standing(local);
    long now = clocks.nanoTime().getAsLong();
    boolean isDue =
        standing.requestsSinceAnswer >= REQUESTS_PER_RACE
            || (now - standing.racedNanos >= RACE_INTERVAL.toNanos()
                && (standing.winsNeeded > 0 || standing.requestsSinceRace >= REQUESTS_PER_RACE));
    if (!isDue || racing.contains(local)) {
      return Optional.empty();
    }
    for (Node rival : plan) {
      if (!isLocal(rival) && racing.add(rival)) {
        racing.add(local);
        standing.racedNanos = now;
        standing.requestsSinceRace = 0;
        standing.requestsSinceAnswer = 0;
        return Optional.of(rival);
      }
    }
    return Optional.empty();
  }

  private void race(Node local, Node rival) {
    CompletableFuture<Boolean> wins = new CompletableFuture<>();
    var _ = wins.thenAccept(hasWon -> judge(local, hasWon));
    answers(local).thenAccept(wins::complete);
    answers(rival)
        .thenAccept(hasAnswered -> {
          if (hasAnswered) {
            clocks.onTimeout(wins, MARGIN, () -> wins.complete(false));
          }
        });
  }

  private CompletionStage<Boolean> answers(Node node) {
    return CompletableFuture.completedStage(probe.setNode(node))
        .thenCompose(driver::execute)
        .handle((answer, failure) -> {
          synchronized (this) {
            racing.remove(node);
          }
          return failure == null;
        });
  }

  private synchronized void judge(Node local, boolean hasWon) {
    Standing standing = standing(local);
    standing.winsNeeded = hasWon ? Math.max(0, standing.winsNeeded - 1) : WINS_TO_RETURN;
  }
}
