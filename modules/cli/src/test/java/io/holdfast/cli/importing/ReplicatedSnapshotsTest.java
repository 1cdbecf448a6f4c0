// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.net.InetSocketAddress;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The old plugin acknowledges a snapshot that only one of three replicas has. */
@Tag("exhaustive")
@Tag("alone")
class ReplicatedSnapshotsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final int IDS = 100;

  @Test
  void findsSnapshotsOfASingleReplicaOrFails() throws Exception {
    Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
    try (EmbeddedCassandraCluster cluster =
            EmbeddedCassandraCluster.builder().nodes(3).heap("512m").disposable().start();
        CqlSession session = connect(cluster)) {
      OldTables old = new OldTables(session, "old");
      IntStream.range(0, IDS).forEach(id -> old.snapshot("Order|" + id, 5, 1));
      // The new replicas lack the snapshots, as if they had missed the writes.
      old.run(
          "ALTER KEYSPACE %s WITH replication = {'class':'SimpleStrategy','replication_factor':3}");
      await().until(session::checkSchemaAgreement);
      IntStream.range(0, IDS).forEach(id -> old.deleteTo("Order|" + id, 5));
      InetSocketAddress node = cluster.node(0).contactPoint();
      String from = "--from-contact-points=" + node.getHostString() + ":" + node.getPort();

      Tool.Result all = tool.run(old.command(from, "--json"));
      assertThat(all.code()).as(all.out() + all.err()).isEqualTo(ExitCode.FINE);
      assertThat(all.json().get("snapshotsWritten").asInt()).isEqualTo(IDS);

      cluster.node(2).stop();
      Tool.Result refused = tool.run(old.command(from));
      assertThat(refused.code()).isEqualTo(ExitCode.FAILED);
      assertThat(refused.err()).contains("--from-snapshot-consistency QUORUM");
      Tool.Result quorum = tool.run(old.command(from, "--from-snapshot-consistency", "QUORUM"));
      assertThat(quorum.code()).as(quorum.out() + quorum.err()).isEqualTo(ExitCode.FINE);
    }
  }

  private static CqlSession connect(EmbeddedCassandraCluster cluster) {
    return CqlSession.builder()
        .addContactPoints(cluster.contactPoints())
        .withLocalDatacenter(cluster.datacenter())
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "ALL")
                .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Patience.LIMIT)
                .withDuration(DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, Patience.LIMIT)
                .withDuration(
                    DefaultDriverOption.CONTROL_CONNECTION_AGREEMENT_TIMEOUT, Patience.LIMIT)
                .build())
        .build();
  }
}
