// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.testkit.CassandraExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A Cassandra that has limits which are too low, and then the name and version of another server.
 */
@Tag("slow")
@Tag("store")
class OtherServersTest {
  // Only for the configuration that tests share; nothing here connects to it.
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  @Test
  void isRefusedBeforeAnythingIsCreated() {
    try (EmbeddedCassandra node =
            EmbeddedCassandra.builder()
                .heap("400m")
                .disposable()
                .setting("tombstone_failure_threshold", "999")
                .setting("user_timestamps_enabled", "false")
                .start();
        CqlSession session =
            CqlSession.builder()
                .addContactPoint(node.contactPoint())
                .withLocalDatacenter(node.datacenter())
                .withConfigLoader(
                    TestConfig.driver(
                        "datastax-java-driver.advanced.metadata.schema.enabled = off"))
                .build()) {
      // Without authentication, Cassandra applies no guardrails.
      assertThat(refusal(node))
          .hasMessageContainingAll("tombstone_failure_threshold = 999", "Raise it to 1,000")
          .hasMessageNotContaining("user_timestamps_enabled");
      session.execute(
          "UPDATE system.local SET cluster_name = 'Amazon Keyspaces', release_version = '3.11.2'"
              + " WHERE key = 'local'");
      assertThat(refusal(node))
          .hasMessageContainingAll("Amazon Keyspaces", "stored in part", "Use Apache Cassandra");
      assertThat(
              session.execute(
                  "SELECT * FROM system_schema.keyspaces WHERE keyspace_name = 'refused'"))
          .isEmpty();
    }
  }

  private static Throwable refusal(EmbeddedCassandra node) {
    try (JournalSystem journal =
        JournalSystem.start(
            CASSANDRA, "refused", OneNode.settings(node.contactPoint(), node.datacenter()))) {
      return journal.recoveryFailure("actor");
    }
  }
}
