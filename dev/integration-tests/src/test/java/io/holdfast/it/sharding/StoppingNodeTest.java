// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.sharding;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static io.holdfast.it.fixtures.compat.FormerPekkoCalls.throttle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.LoggedWarnings;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.testkit.CassandraExtension;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One of two nodes stops in good order. */
@Tag("slow")
@Tag("store")
class StoppingNodeTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String BREAKABLE_LINK =
      """
      pekko.remote.artery.advanced.test-mode = on
      pekko.cluster.failure-detector.acceptable-heartbeat-pause = 3 s
      pekko.cluster.split-brain-resolver.stable-after = 1 hour
      pekko.coordinated-shutdown.phases.cluster-leave.timeout = 1 hour
      """;

  private static TestCluster start(String settings) {
    TestCluster cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 2, settings);
    get(cluster.store(0).ready());
    get(cluster.store(1).ready());
    return cluster;
  }

  /** The coordinator's node lets the other one look up each shard before it stops. */
  @Test
  void theOldestCausesNoWarningForEachShard() {
    try (TestCluster cluster = start("");
        LoggedWarnings warnings = new LoggedWarnings("org.apache.pekko")) {
      IntStream.range(0, 10).forEach(i -> get(cluster.store(0).getStreamVersion("Order|" + i)));

      cluster.leave(cluster.node(0));

      assertThat(warnings.containing("Error while resolving ActorRef")).isEmpty();
    }
  }

  /** A request to a node that may be dead would end as unknown. */
  @Test
  void itRefusesItsCallsIfItCannotReachTheOther() {
    try (TestCluster cluster = start(BREAKABLE_LINK)) {
      Node stayer = cluster.node(0);
      Node leaver = cluster.node(1);
      CompletableFuture<Done> hasNoRegion = new CompletableFuture<>();
      CompletableFuture<Done> mayLeave = new CompletableFuture<>();
      CoordinatedShutdown.get(leaver.system())
          .addTask(
              CoordinatedShutdown.PhaseClusterLeave(),
              "wait",
              () -> {
                hasNoRegion.complete(Done.getInstance());
                return mayLeave;
              });
      try {
        throttle(leaver, stayer, /* isUp= */ false);
        await().until(() -> Cluster.get(leaver.system()).state().unreachable().nonEmpty());
        leaver.system().terminate();
        get(hasNoRegion);

        var late = AppendEventInput.of("Order|1", "Placed", Map.of());
        assertThat(failure(leaver.store().append(late), UnavailableException.class))
            .hasMessageContaining("shuts down, and has given up its streams");
      } finally {
        throttle(leaver, stayer, /* isUp= */ true);
        mayLeave.complete(Done.getInstance());
      }
      cluster.leave(leaver);
      assertThat(get(stayer.store().streamExists("Order|1"))).isFalse();
    }
  }
}
