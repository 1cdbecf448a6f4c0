// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.LoggedWarnings;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Starts on a Cassandra with {@code commitlog_sync: periodic} that does not call itself disposable.
 * {@link NodeOutageTest} tries a durable node, and {@link ThreeReplicasTest} several nodes.
 */
@Tag("slow")
@Tag("store")
class CommitLogSyncTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String KEYSPACE = CASSANDRA.newKeyspaceName();

  @AutoClose private static EmbeddedCassandra periodic;

  @BeforeAll
  static void startCassandra() {
    periodic =
        TestConfig.patient(EmbeddedCassandra.builder())
            .heap("512m")
            .disposable()
            .jvmOption("-Dcassandra.holdfast.disposable=false")
            .start();
  }

  private static JournalSystem start(String keyspace, String settings) {
    String contact =
        "datastax-java-driver.basic.contact-points = [\"127.0.0.1:%s\"]\n"
            .formatted(periodic.contactPoint().getPort());
    return JournalSystem.start(CASSANDRA, keyspace, contact + settings);
  }

  @Test
  @Tag("essential")
  void periodicIsRefusedBeforeAnythingIsCreated() {
    String keyspace = CASSANDRA.newKeyspaceName();
    try (JournalSystem journal = start(keyspace, "")) {
      assertThat(journal.recoveryFailure("refused"))
          .hasMessageContainingAll(
              "commitlog_sync = periodic on 127.0.0.1",
              "commitlog_sync: group",
              "commitlog_sync_group_window: 1ms",
              "holdfast.cassandra.require-commitlog-sync = off");
    }
    try (CqlSession session =
        CqlSession.builder()
            .addContactPoint(periodic.contactPoint())
            .withLocalDatacenter(periodic.datacenter())
            .withConfigLoader(TestConfig.driver(""))
            .build()) {
      String select = "SELECT * FROM system_schema.keyspaces WHERE keyspace_name = ?";
      assertThat(session.execute(select, keyspace).all()).isEmpty();
    }
  }

  @Test
  void offAcceptsItWithoutAWarning() {
    try (LoggedWarnings warnings = new LoggedWarnings();
        JournalSystem journal =
            start(KEYSPACE, "holdfast.cassandra.require-commitlog-sync = off")) {
      journal.store("accepted", 1, "1");
      assertThat(warnings.containing("commitlog_sync")).isEmpty();
      assertThat(new HoldfastHealthCheck(journal.system()).recentProblems())
          .doesNotContainKey("commitlog-periodic");
    }
  }

  @Test
  void theCassandraOfTheTestKitNeedsNoSetting() {
    try (LoggedWarnings warnings = new LoggedWarnings();
        JournalSystem journal = JournalSystem.start(CASSANDRA, KEYSPACE, "")) {
      journal.store("disposable", 1, "1");
      assertThat(warnings.containing("commitlog_sync = periodic")).isEmpty();
    }
  }

  /** The running node then learns of the mode, as it does after a change of Cassandra. */
  @Test
  void anUnansweredCheckFailsNoStartAndALaterAnswerRaisesTheAlert() throws IOException {
    try (LoggedWarnings warnings = new LoggedWarnings();
        CqlGate gate = CqlGate.start(periodic.contactPoint())) {
      gate.holdAnswers(request -> request.cql().contains("commitlog_sync"));
      String settings = gate.settings() + "\nholdfast.health-check.timeout = 30 s";
      try (JournalSystem journal = JournalSystem.start(CASSANDRA, KEYSPACE, settings)) {
        journal.store("unknown", 1, "1");
        assertThat(gate.heldAnswers()).isPositive();
        assertThat(warnings.containing("commitlog_sync is not checked")).hasSize(1);
        gate.releaseAnswers();

        HoldfastHealthCheck check = new HoldfastHealthCheck(journal.system());
        await().until(() -> check.recentProblems().containsKey("commitlog-periodic"));
        assertThat(warnings.containing("commitlog_sync = periodic on")).hasSize(1);
        assertThat(get(check.get())).isTrue();
        journal.store("unknown", 2, "2");
      }
    }
  }
}
