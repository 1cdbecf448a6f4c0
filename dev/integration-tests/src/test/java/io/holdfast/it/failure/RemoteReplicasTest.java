// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.embedded.CommitLogSync;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes start in the data centre "east", whose Cassandra node is fit. The one in "west" syncs
 * periodically and has a limit that is too low. The driver has no connection to it.
 */
@Tag("exhaustive")
@Tag("alone")
class RemoteReplicasTest {
  // Only for the configuration that tests share; nothing here connects to it.
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String QUORUM = "holdfast.cassandra.consistency = quorum\n";

  private static EmbeddedCassandraCluster cluster;

  /** The nodes of a cluster share their settings, so west gets its own when it starts again. */
  @BeforeAll
  static void startCluster(@TempDir Path folder) throws IOException {
    Path options = Files.writeString(folder.resolve("jvm.options"), "-Dunchanged=true");
    cluster =
        EmbeddedCassandraCluster.builder()
            .datacenters("east", "west")
            .heap("512m")
            .commitLogSync(CommitLogSync.BATCH)
            .jvmOption("-XX:TieredStopAtLevel=1")
            .jvmOption("-XX:VMOptionsFile=" + options)
            .start();
    Files.writeString(
        options,
        """
        -Dcassandra.config.allow_system_properties=true
        -Dcassandra.settings.commitlog_sync=periodic
        -Dcassandra.settings.commitlog_sync_period=1s
        -Dcassandra.settings.tombstone_failure_threshold=999
        """);
    cluster.node(1).restart();
    cluster.awaitAllUp(Patience.LIMIT);
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @Test
  void aQuorumOfBothRefusesThePeriodicSyncOfWest() {
    try (JournalSystem journal = inEast("synced", 1, QUORUM)) {
      assertThat(journal.recoveryFailure("actor"))
          .hasMessageContainingAll(
              "commitlog_sync = periodic on " + address(cluster.node(1)), "require-commitlog-sync");
    }
  }

  @Test
  void aQuorumOfBothRefusesTheLimitOfWest() {
    String settings =
        QUORUM + "holdfast.cassandra { schema.create = off, require-commitlog-sync = off }";
    try (JournalSystem journal = inEast("limited", 1, settings)) {
      assertThat(journal.recoveryFailure("actor"))
          .hasMessageContaining(
              "tombstone_failure_threshold = 999 on " + address(cluster.node(1)) + ":");
    }
  }

  /** The tables are missed only after the servers have passed their checks. */
  @Test
  void westDoesNotCountWithoutReplicas() {
    String settings = QUORUM + "holdfast.cassandra.schema.create = off";
    try (JournalSystem journal = inEast("eastern", 0, settings)) {
      assertThat(journal.recoveryFailure("actor")).hasMessageContaining("'eastern' lacks");
    }
  }

  @Test
  void westDoesNotCountForALocalQuorum() {
    String settings = "holdfast.cassandra.schema.create = off";
    try (JournalSystem journal = inEast("regional", 1, settings)) {
      assertThat(journal.recoveryFailure("actor")).hasMessageContaining("'regional' lacks");
    }
  }

  private static JournalSystem inEast(String keyspace, int replicasInWest, String settings) {
    return JournalSystem.start(
        CASSANDRA,
        keyspace,
        """
        datastax-java-driver.basic {
          contact-points = ["%s"]
          load-balancing-policy.local-datacenter = east
        }
        holdfast.cassandra.schema.replication { class = NetworkTopologyStrategy, east = 1, west = %s }
        %s
        """
            .formatted(address(cluster.node(0)), replicasInWest, settings));
  }

  private static String address(EmbeddedCassandra node) {
    return node.contactPoint().getAddress().getHostAddress() + ":" + node.contactPoint().getPort();
  }
}
