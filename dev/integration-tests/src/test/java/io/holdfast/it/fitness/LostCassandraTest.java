// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fitness;

import static io.holdfast.it.fitness.Nodes.STREAMS;
import static io.holdfast.it.fitness.Nodes.append;
import static io.holdfast.it.fitness.Nodes.appendToAll;
import static io.holdfast.it.fitness.Nodes.hosted;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The oldest of two nodes loses Cassandra, but stays in the cluster. */
@Tag("slow")
@Tag("store")
class LostCassandraTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private volatile boolean isCut;

  /** While the link is cut, it drops all bytes, or closes each connection. */
  private TcpRelay relay(boolean isSilent) {
    TcpRelay.Pump pump =
        (from, to) -> {
          byte[] bytes = new byte[8192];
          for (int count = from.read(bytes); count > 0; count = from.read(bytes)) {
            if (!isCut) {
              to.write(bytes, 0, count);
            } else if (!isSilent) {
              return;
            }
          }
        };
    return TcpRelay.start(CASSANDRA.contactPoint(), () -> new TcpRelay.Connection(pump, pump));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itsStreamsMoveAndReturn(boolean isSilent) {
    String settings = "pekko.cluster.sharding.rebalance-interval = 1 s";
    try (TcpRelay relay = relay(isSilent);
        TestCluster cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 0, settings)) {
      Node lost =
          cluster.addNode(
              "datastax-java-driver.basic.contact-points = [\"127.0.0.1:%s\"]"
                  .formatted(relay.port()));
      Node healthy = cluster.addNode();
      List.of(lost, healthy).forEach(node -> get(node.store().ready()));
      appendToAll(healthy, 1);
      awaitStreamsOn(lost);

      isCut = true;
      long began = System.nanoTime();
      for (String stream : STREAMS) {
        await().until(() -> append(healthy, stream).failure().isEmpty());
      }
      System.out.println(
          "All streams took appends after " + Duration.ofNanos(System.nanoTime() - began));
      assertThat(hosted(lost)).isEmpty();
      appendToAll(lost, 3);

      isCut = false;
      relay.cut();
      awaitStreamsOn(lost);
      appendToAll(healthy, 4);
      List.of(lost, healthy).forEach(Nodes::assertNoAlarm);
    }
  }

  private static void awaitStreamsOn(Node node) {
    await()
        .until(() -> {
          get(node.store().getStreamVersions(STREAMS));
          return !hosted(node).isEmpty();
        });
  }
}
