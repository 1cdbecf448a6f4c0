// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fitness;

import static io.holdfast.it.fitness.Nodes.append;
import static io.holdfast.it.fitness.Nodes.appendToAll;
import static io.holdfast.it.fitness.Nodes.assertNoAlarm;
import static io.holdfast.it.fitness.Nodes.awaitProblem;
import static org.awaitility.Awaitility.await;

import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The volumes go back one at a time, so that a node always has a connection. */
@Tag("slow")
@Tag("alone")
@Tag("replicas")
class RevertedReplicasTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  @Test
  void aNodeStopsWhenTheLastReplicaHasGoneBack(@TempDir Path folder) throws IOException {
    try (EmbeddedCassandraCluster replicas =
            EmbeddedCassandraCluster.builder().nodes(2).heap("400m").dataFolder(folder).start();
        TestCluster cluster =
            TestCluster.start(CASSANDRA, "shop", 1, settingsFor(replicas.node(0)))) {
      Node node = cluster.node(0);
      await().atMost(Patience.WHOLE_JOB).until(() -> append(node, "First|1").failure().isEmpty());
      appendToAll(node, 1);
      for (EmbeddedCassandra replica : replicas.nodes()) {
        snapshot(replica);
      }
      appendToAll(node, 2);

      revert(replicas.node(0));
      replicas.awaitAllUp(Patience.LIMIT);
      // These become the node's latest writes, and none of them is lost.
      for (int i = 0; i < 40; i++) {
        String stream = "Later|" + i;
        await().until(() -> append(node, stream).failure().isEmpty());
      }
      // Neither a higher version nor another restart may hide the loss.
      appendToAll(node, 3);
      replicas.node(0).stop();
      replicas.node(0).restart();
      replicas.awaitAllUp(Patience.LIMIT);
      await().until(() -> append(node, "First|1").failure().isEmpty());
      assertNoAlarm(node);

      revert(replicas.node(1));
      replicas.awaitAllUp(Patience.LIMIT);
      awaitProblem(node, "node-unfit", "lacks its event 2");
    }
  }

  private static String settingsFor(EmbeddedCassandra replica) {
    return """
    datastax-java-driver.basic.contact-points = ["%s:%s"]
    holdfast.cassandra.schema.replication.replication_factor = 2
    """
        .formatted(replica.contactPoint().getHostString(), replica.contactPoint().getPort());
  }

  private static void snapshot(EmbeddedCassandra replica) throws IOException {
    Path volume = replica.dataFolder();
    replica.pause();
    try (Stream<Path> files = Files.walk(volume)) {
      for (Path file : files.toList()) {
        Files.copy(file, Path.of(volume + "-snapshot").resolve(volume.relativize(file)));
      }
    }
    replica.resume();
  }

  private static void revert(EmbeddedCassandra replica) throws IOException {
    Path volume = replica.dataFolder();
    replica.kill();
    Files.move(volume, Path.of(volume + "-lost"));
    Files.move(Path.of(volume + "-snapshot"), volume);
    replica.restart();
  }
}
