// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.internal.pekko.PluginActors;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.pekko.cluster.sharding.typed.HashCodeMessageExtractor;

/**
 * The settings of an event store that fail-over needs, and the names and paths of its actors.
 *
 * @param role of the members that host streams; empty if the store names none
 * @param passivateAfter zero for never
 * @param clusterTimeout how long a shard waits for a node that connects to Cassandra
 * @param tryTimeout how long a caller waits for the reply to one attempt
 */
public record FailoverSettings(
    boolean isOn,
    String entityType,
    String role,
    int numberOfShards,
    Duration passivateAfter,
    int maxStandIns,
    Duration clusterTimeout,
    Duration tryTimeout) {

  String shardOf(String streamId) {
    return new HashCodeMessageExtractor<>(numberOfShards).shardId(streamId);
  }

  /** For each shard, an entity id that is no stream's. {@link Handoffs} sends probes to it. */
  Map<String, String> probeIds() {
    Map<String, String> ids = new HashMap<>();
    // Random, because consecutive numbers miss most shards if their count is a multiple of 31.
    SplittableRandom numbers = new SplittableRandom(0);
    while (ids.size() < numberOfShards) {
      String id = "holdfast-probe-" + Long.toHexString(numbers.nextLong());
      ids.putIfAbsent(shardOf(id), id);
    }
    return ids;
  }

  /** The lowest age at which an attempt is retried because its route has changed. */
  Duration earliestRetry() {
    return tryTimeout.dividedBy(10);
  }

  /** Peers meet under this name. Releases without tickets use another, so get no early retries. */
  String actorName() {
    return "holdfast-routes-" + URLEncoder.encode(entityType, UTF_8);
  }

  String readinessName() {
    return "holdfast-ready-" + URLEncoder.encode(entityType, UTF_8);
  }

  String standInsName() {
    return "holdfast-stand-ins-" + URLEncoder.encode(entityType, UTF_8);
  }

  String handoffsName() {
    return "holdfast-handoffs-" + URLEncoder.encode(entityType, UTF_8);
  }

  /** The guardian is Cluster Sharding's top actor, from its setting {@code guardian-name}. */
  String pathOfRegion(String guardian) {
    return "/system/" + guardian + "/" + URLEncoder.encode(entityType, UTF_8);
  }

  /** The path of the actor that takes a shard's requests on a route that names a node. */
  String pathOf(Route route, String guardian, String shard) {
    String system = Node.addressOf(route.node()) + "/system/";
    return route.kind() == Route.Kind.HOME
        ? system + PluginActors.pathOfShard(guardian, entityType, shard)
        : system + standInsName();
  }
}
