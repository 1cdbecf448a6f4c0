// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.journal.HoldfastHealthCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Checks whether this node is an active member of its cluster, and can work with Cassandra. The
 * health indicators for the different versions of Spring Boot report the result.
 */
final class NodeHealth {
  /** The message of a failed check, which Spring Boot logs. */
  static final String UNKNOWN = "The health of Holdfast cannot be determined";

  /** Longer than the check itself waits for Cassandra, which is a setting. */
  private static final long LIMIT_SECONDS = 60;

  /**
   * The result of a check.
   *
   * @param details say why the node is not healthy, and what else is wrong
   */
  record Result(boolean isHealthy, Map<String, Object> details) {}

  private final ActorSystem<?> system;
  private final EventStore store;
  private final HoldfastHealthCheck cassandra;

  NodeHealth(ActorSystem<?> system, EventStore store) {
    this.system = system;
    this.store = store;
    this.cassandra = new HoldfastHealthCheck(system.classicSystem());
  }

  /** Blocks. */
  Result check() throws Exception {
    Map<String, Object> details = new TreeMap<>();
    List<String> reasons = new ArrayList<>();
    if (Destination.internalsOf(store).config().isEmpty()) {
      details.put("store", "memory");
    } else {
      MemberStatus member = Cluster.get(system).selfMember().status();
      details.put("member", member.toString());
      if (!member.equals(MemberStatus.up()) && !member.equals(MemberStatus.weaklyUp())) {
        reasons.add(
            "this node is no active member of its cluster (its status is %s)".formatted(member));
      }
      cassandra
          .problem()
          .toCompletableFuture()
          .get(LIMIT_SECONDS, TimeUnit.SECONDS)
          .ifPresent(reasons::add);
    }
    if (!reasons.isEmpty()) {
      details.put("reason", String.join("; ", reasons));
    }
    Map<String, String> problems = cassandra.recentProblems();
    if (!problems.isEmpty()) {
      details.put("problems", problems);
    }
    return new Result(reasons.isEmpty(), details);
  }
}
