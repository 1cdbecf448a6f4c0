// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings.PassivationStrategySettings;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings.PassivationStrategySettings$;

/**
 * The application's settings of Cluster Sharding, changed so that streams move between nodes
 * quickly.
 */
final class ShardingTuning {
  /**
   * A coordinator that moves drops requests for the homes of shards. A region asks again after this
   * time.
   */
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  /** Paces the shards that leave a stopping node. Ordinary rebalancing keeps its interval. */
  private static final Duration STEP_INTERVAL = Duration.ofMillis(100);

  /**
   * The shard coordinator's {@code down-removal-margin}, unless the application sets one. The
   * coordinator runs on the oldest node. If that leaves, and the next oldest follows within the
   * margin, Pekko still asks the first for the hand-over, and has no coordinator for a while. So
   * the margin is short. That risks a second coordinator, which the fence makes harmless.
   */
  private static final Duration REMOVAL_MARGIN = Duration.ofMillis(500);

  private ShardingTuning() {}

  static ClusterShardingSettings of(ActorSystem<?> system, EventStoreSettings settings) {
    PassivationStrategySettings limited =
        PassivationStrategySettings$.MODULE$
            .defaults()
            .withActiveEntityLimit(settings.node().maxActiveStreams())
            .withLeastRecentlyUsedReplacement();
    PassivationStrategySettings passivation =
        settings.passivateAfter().isZero()
            ? limited
            : limited.withIdleEntityPassivation(settings.passivateAfter());
    ClusterShardingSettings usual = ClusterShardingSettings.create(system);
    var tuning = usual.tuningParameters().withRebalanceInterval(STEP_INTERVAL);
    boolean isRetrySlow = tuning.retryInterval().toMillis() > RETRY_INTERVAL.toMillis();
    var singleton = usual.coordinatorSingletonSettings();
    String margin = system.settings().config().getString("pekko.cluster.down-removal-margin");
    // Even if the application has its own entities remembered: a stream starts when it is needed.
    return usual
        .withTuningParameters(isRetrySlow ? tuning.withRetryInterval(RETRY_INTERVAL) : tuning)
        .withCoordinatorSingletonSettings(
            margin.equals("off") ? singleton.withRemovalMargin(REMOVAL_MARGIN) : singleton)
        .withRememberEntities(false)
        .withPassivationStrategy(passivation);
  }
}
