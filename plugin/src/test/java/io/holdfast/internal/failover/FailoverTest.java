// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.test.Patience;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The fail-over of a node that has joined no cluster. */
class FailoverTest {
  private static final ActorSystem<Void> SYSTEM =
      ActorSystem.create(
          Behaviors.empty(),
          "failover",
          ConfigFactory.parseString(
                  """
                  pekko.actor.provider = cluster
                  pekko.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                  pekko.cluster.jmx.enabled = off
                  pekko.cluster.sharding.role = backend
                  """)
              .withFallback(ConfigFactory.load()));

  @AfterAll
  static void stop() throws Exception {
    SYSTEM.terminate();
    Patience.get(SYSTEM.getWhenTerminated());
  }

  private static FailoverSettings settings(String role, int shards) {
    return new FailoverSettings(
        true, "type", role, shards, Duration.ZERO, 100, Duration.ZERO, Duration.ofSeconds(10));
  }

  @Test
  void standInsNeedTheRoleThatShardsNeed() {
    assertThat(
            new Failover(SYSTEM, settings("", 10), FailedOverMembers.of(SYSTEM, "holdfast")).role)
        .isEqualTo("backend");
    assertThat(
            new Failover(SYSTEM, settings("streams", 10), FailedOverMembers.of(SYSTEM, "holdfast"))
                .role)
        .isEqualTo("streams");
  }

  @Test
  void findsAProbeForEachShardIfTheirNumberIsAMultipleOf31() {
    ShardProbes probes = new ShardProbes(settings("", 31 * 31));
    probes.doubtAll();
    assertThat(probes.unconfirmed()).hasSize(31 * 31);
  }
}
