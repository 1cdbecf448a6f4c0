// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import io.holdfast.eventstore.Blocking;
import io.holdfast.journal.HoldfastHealthCheck;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.cluster.Cluster;

/**
 * Whether the pod should get requests: it is an active member, and its application and its stores
 * work.
 */
final class Readiness {
  /** See {@link KubernetesNode#readyWhen}. */
  record Condition(String part, BooleanSupplier isReady) {}

  private final ActorSystem system;
  private final Joining joining;
  private final List<Condition> conditions;
  private final HoldfastHealthCheck stores;

  Readiness(ActorSystem system, Joining joining, List<Condition> conditions) {
    this.system = system;
    this.joining = joining;
    this.conditions = conditions;
    this.stores = new HoldfastHealthCheck(system);
  }

  /** Why the pod is not ready. Blocks for at most {@code holdfast.health-check.timeout}. */
  Optional<String> problem() {
    if (CoordinatedShutdown.get(system).getShutdownReason().isPresent()) {
      return Optional.of("this node is shutting down");
    }
    if (!Report.isActive(Cluster.get(system).selfMember())) {
      return Optional.of("this node is not an active member of a cluster: " + joining.progress());
    }
    for (Condition condition : conditions) {
      try {
        if (!condition.isReady().getAsBoolean()) {
          return Optional.of(condition.part() + " is not ready");
        }
      } catch (RuntimeException e) {
        return Optional.of("%s is not ready: %s".formatted(condition.part(), e));
      }
    }
    return Blocking.await(stores.problem());
  }
}
