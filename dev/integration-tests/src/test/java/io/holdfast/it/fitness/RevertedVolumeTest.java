// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fitness;

import static io.holdfast.it.fitness.Nodes.STREAMS;
import static io.holdfast.it.fitness.Nodes.append;
import static io.holdfast.it.fitness.Nodes.appendToAll;
import static io.holdfast.it.fitness.Nodes.assertNoAlarm;
import static io.holdfast.it.fitness.Nodes.assertUnfit;
import static io.holdfast.it.fitness.Nodes.hosted;
import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The data folder of a Cassandra is copied, as by a snapshot of its volume. */
@Tag("slow")
@Tag("store")
class RevertedVolumeTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  @TempDir private Path folder;

  private EmbeddedCassandra startOn(String volume) {
    return TestConfig.patient(EmbeddedCassandra.builder())
        .heap("512m")
        .dataFolder(folder.resolve(volume))
        .start();
  }

  private static String settingsFor(EmbeddedCassandra cassandra) {
    return "datastax-java-driver.basic.contact-points = [\"%s:%s\"]"
        .formatted(cassandra.contactPoint().getHostString(), cassandra.contactPoint().getPort());
  }

  /** Takes the snapshot while Cassandra is stopped, so that the node also sees a plain restart. */
  private void snapshot(EmbeddedCassandra cassandra, Node node) throws IOException {
    cassandra.stop();
    Path volume = folder.resolve("volume");
    try (Stream<Path> files = Files.walk(volume)) {
      for (Path file : files.toList()) {
        Files.copy(file, folder.resolve("snapshot").resolve(volume.relativize(file)));
      }
    }
    cassandra.restart();
    get(node.store().ready());
  }

  private void revert(EmbeddedCassandra cassandra) throws IOException {
    cassandra.kill();
    Files.move(folder.resolve("volume"), folder.resolve("lost"));
    Files.move(folder.resolve("snapshot"), folder.resolve("volume"));
    cassandra.restart();
  }

  private static void assertNoticesLoss(Node node) {
    await()
        .until(() ->
            append(node, STREAMS.get(0))
                .failure()
                .orElseThrow(() -> new AssertionError("an append was acknowledged after the loss"))
                .toString()
                .contains("has lost writes"));
  }

  @Test
  void aNodeThatHasWrittenNothingStopsEvenIfTheWriterNeverReconnects() throws IOException {
    try (EmbeddedCassandra cassandra = startOn("volume");
        CqlGate gate = CqlGate.start(cassandra.contactPoint());
        TestCluster cluster =
            TestCluster.start(
                CASSANDRA, "shop", 0, "pekko.cluster.sharding.rebalance-interval = 1 h")) {
      Node writer = cluster.addNode(gate.contactPoint());
      appendToAll(writer, 1);
      Node idle = cluster.addNode(settingsFor(cassandra));
      get(idle.store().ready());
      snapshot(cassandra, writer);
      get(idle.store().ready());
      appendToAll(writer, 2);
      assertThat(hosted(idle)).isEmpty();
      assertNoAlarm(idle);

      gate.kill();
      revert(cassandra);
      await()
          .until(() ->
              hosted(writer).isEmpty()
                  || Nodes.health(idle).recentProblems().containsKey("node-unfit"));
      assertNoticesLoss(idle);
    }
  }

  @Test
  void aNodeAcknowledgesNothingAfterItsWritesAreGone() throws IOException {
    try (EmbeddedCassandra cassandra = startOn("volume");
        TestCluster cluster = TestCluster.start(CASSANDRA, "shop", 1, settingsFor(cassandra))) {
      Node node = cluster.node(0);
      appendToAll(node, 1);
      append(node, "Deleted|1").orThrow();
      get(node.store().deleteStream("Deleted|1", ExpectedVersion.any()));
      snapshot(cassandra, node);
      appendToAll(node, 2);
      assertNoAlarm(node);

      revert(cassandra);
      assertNoticesLoss(node);
      assertUnfit(node, "lacks its event 2", "holdfast return-to-service");
    }
  }

  @Test
  void aNodeOnACloneOfTheStoreSharesNoStream() throws IOException {
    try (EmbeddedCassandra cassandra = startOn("volume")) {
      try (TestCluster before = TestCluster.start(CASSANDRA, "shop", 1, settingsFor(cassandra))) {
        appendToAll(before.node(0), 1);
        snapshot(cassandra, before.node(0));
      }
      try (EmbeddedCassandra clone = startOn("snapshot");
          TestCluster cluster = TestCluster.start(CASSANDRA, "shop", 1, settingsFor(cassandra))) {
        get(cluster.store(0).ready());
        Node wrong = cluster.addNode(settingsFor(clone));
        assertUnfit(wrong, "another keyspace or another Cassandra");

        try (CqlSession session =
            CqlSession.builder()
                .addContactPoint(cassandra.contactPoint())
                .withLocalDatacenter(cassandra.datacenter())
                .withConfigLoader(TestConfig.driver(""))
                .build()) {
          Nodes.unlist(session, "shop");
        }
        Node unproven =
            cluster.addNode(settingsFor(clone) + "\nholdfast.event-store.cluster-timeout = 5 s");
        var admission = CassandraStorage.of(unproven.system(), "holdfast").agreement().toHost();
        assertThat(failure(admission, StorageException.class))
            .hasMessageContaining("could not yet compare");

        appendToAll(cluster.node(0), 2);
        assertThat(hosted(wrong)).isEmpty();
        assertThat(hosted(unproven)).isEmpty();
      }
    }
  }
}
