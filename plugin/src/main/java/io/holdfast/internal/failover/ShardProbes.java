// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tells {@link FailoverActor} when a shard can go back to Cluster Sharding after a member was lost.
 * At the loss, {@link #doubtAll} makes all shards <em>unconfirmed</em>. When no member is suspected
 * any more, each gets a <em>probe</em>: a request to start an entity, which needs no storage. The
 * probe follows all earlier requests through Sharding's buffers, and its answer confirms the shard.
 * Not thread-safe.
 */
final class ShardProbes {
  private static final int MAX_IN_FLIGHT = 100;
  private static final long RETRY_NANOS = Duration.ofSeconds(2).toNanos();

  private final FailoverSettings settings;

  /** The id of an entity of each shard. */
  private final Map<String, String> unconfirmed = new LinkedHashMap<>();

  private final Map<String, Long> sentNanos = new HashMap<>();

  ShardProbes(FailoverSettings settings) {
    this.settings = settings;
  }

  Set<String> unconfirmed() {
    return unconfirmed.keySet();
  }

  void doubtAll() {
    sentNanos.clear();
    unconfirmed.putAll(settings.probeIds());
  }

  /** Passes the ids of the entities whose probes are due. */
  void sendDue(long now, Consumer<String> probe) {
    for (var shard : unconfirmed.entrySet().stream().limit(MAX_IN_FLIGHT).toList()) {
      Long last = sentNanos.get(shard.getKey());
      if (last == null || now - last > RETRY_NANOS) {
        sentNanos.put(shard.getKey(), now);
        probe.accept(shard.getValue());
      }
    }
  }

  void confirm(String shard) {
    if (sentNanos.remove(shard) != null) {
      unconfirmed.remove(shard);
    }
  }
}
