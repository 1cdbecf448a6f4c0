// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.fitness.GivenUpShards;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the application's shards over when this node is refused, because its persistent actors
 * could not recover here. Pekko does not tell which journal the actors of a region use, so all
 * regions stop, except those that no other node could replace. Thread-safe.
 *
 * <p>The node does not leave the cluster. Pekko would then end the actor system, and with it the
 * other stores and the health check that gives the reason.
 */
final class ApplicationShards {
  private static final Logger LOG = LoggerFactory.getLogger(ApplicationShards.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration COORDINATOR_TIMEOUT = Duration.ofSeconds(3);

  private final ActorSystem system;

  /** The entity types that are excluded, given up, or being examined. */
  private final Set<String> settled = ConcurrentHashMap.newKeySet();

  ApplicationShards(ActorSystem system) {
    this.system = system;
  }

  /** For the region of an event store, before it starts. Its own allocation moves its shards. */
  void exclude(String entityType) {
    settled.add(entityType);
  }

  /** Also gives up the regions that start later, until the actor system ends. */
  void giveUp() {
    ClusterSharding sharding = ClusterSharding.get(system);
    for (String type : sharding.getShardTypeNames()) {
      if (settled.add(type)) {
        stopIfReplaceable(type, sharding.shardRegion(type));
      }
    }
    if (!system.whenTerminated().isCompleted()) {
      Stages.after(POLL_INTERVAL).thenRun(this::giveUp);
    }
  }

  private void stopIfReplaceable(String type, ActorRef region) {
    Patterns.ask(region, ShardRegion.getCurrentRegionsInstance(), COORDINATOR_TIMEOUT)
        .whenCompleteAsync(
            (answer, failure) -> {
              if (answer instanceof ShardRegion.CurrentRegions hosts && hasOtherNode(hosts)) {
                String reason =
                    "This node is refused, so it gives up its shards of '%s'".formatted(type);
                LOG.warn(reason);
                GivenUpShards.of(system).add(reason);
                region.tell(ShardRegion.gracefulShutdownInstance(), ActorRef.noSender());
              } else {
                settled.remove(type);
              }
            },
            system.dispatcher());
  }

  private boolean hasOtherNode(ShardRegion.CurrentRegions hosts) {
    Address self = Cluster.get(system).selfAddress();
    return hosts.getRegions().stream().anyMatch(host -> !host.equals(self));
  }
}
