// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fitness;

import static io.holdfast.it.fitness.Nodes.STREAMS;
import static io.holdfast.it.fitness.Nodes.appendToAll;
import static io.holdfast.it.fitness.Nodes.batch;
import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static io.holdfast.it.fixtures.compat.FormerPekkoCalls.throttleOneWay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One direction of the link between two of three nodes fails for longer than an attempt waits. */
@Tag("slow")
@Tag("store")
class OneWayLinkTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final Duration CUT = Duration.ofSeconds(12);
  private static final String SETTINGS =
      """
      pekko.remote.artery.advanced.test-mode = on
      pekko.cluster.failure-detector.acceptable-heartbeat-pause = 3 s
      pekko.cluster.split-brain-resolver.stable-after = 1 hour
      holdfast.event-store { append-timeout = 30 s, read-timeout = 30 s }
      """;

  @Test
  void noCallIsRefused() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 3, SETTINGS)) {
      List<Node> nodes = List.of(cluster.node(0), cluster.node(1), cluster.node(2));
      nodes.forEach(node -> get(node.store().ready()));
      appendToAll(nodes.get(0), 1);

      List<CompletionStage<?>> calls = new ArrayList<>();
      throttleOneWay(nodes.get(0), nodes.get(1), /* isUp= */ false);
      long began = System.nanoTime();
      await()
          .pollInterval(Duration.ofMillis(300))
          .until(() -> {
            nodes.forEach(node -> call(node, calls));
            return System.nanoTime() - began > CUT.toNanos();
          });
      throttleOneWay(nodes.get(0), nodes.get(1), /* isUp= */ true);

      assertThat(
              calls.stream()
                  .map(call -> get(call.handle((done, failure) -> Optional.ofNullable(failure))))
                  .flatMap(Optional::stream)
                  .map(Throwable::toString)
                  .distinct())
          .isEmpty();
      // Each three calls have three events.
      assertThat(
              get(cluster.store(2).getStreamVersions(STREAMS)).values().stream()
                  .mapToLong(version -> version - 1)
                  .sum())
          .isEqualTo(calls.size());
    }
  }

  private static void call(Node node, List<CompletionStage<?>> calls) {
    String one = STREAMS.get(calls.size() % STREAMS.size());
    String other = STREAMS.get((calls.size() + 1) % STREAMS.size());
    calls.add(node.store().appendBatch(batch(one)));
    calls.add(node.store().readStream(one));
    calls.add(node.store().appendAll(AppendToStreams.of(batch(one), batch(other))));
  }
}
