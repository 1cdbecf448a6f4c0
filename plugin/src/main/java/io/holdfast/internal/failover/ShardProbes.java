// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The shards to which Cluster Sharding has not delivered since a member was lost. A probe starts an
 * entity, which needs no storage. It follows all earlier requests through the buffers of Sharding.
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
