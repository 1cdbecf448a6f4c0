// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/**
 * The shared Cassandra has {@code commitlog_sync: periodic}. {@link NodeOutageTest} tries a durable
 * node, and {@link ThreeReplicasTest} several nodes.
 */
@Tag("store")
class CommitLogSyncTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String KEYSPACE = CASSANDRA.newKeyspaceName();
  static final String REQUIRED = "\nholdfast.cassandra.require-commitlog-sync = on\n";

  @Test
  void periodicIsAWarningAndAProblemOfAReadyNode() {
    Logger logger = (Logger) LoggerFactory.getLogger("io.holdfast");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    String patient = "holdfast.health-check.timeout = 30 s";
    try (JournalSystem journal = JournalSystem.start(CASSANDRA, KEYSPACE, patient)) {
      journal.store("warned", 1, "1");
      await()
          .untilAsserted(() ->
              assertThat(log.list)
                  .filteredOn(line -> line.getLevel().equals(Level.WARN))
                  .extracting(ILoggingEvent::getFormattedMessage)
                  .anyMatch(line -> line.contains("commitlog_sync = periodic on")));
      HoldfastHealthCheck check = new HoldfastHealthCheck(journal.system());
      assertThat(check.recentProblems().get("commitlog-periodic")).contains("batch or group");
      assertThat(get(check.get())).isTrue();
    } finally {
      logger.detachAppender(log);
    }
  }

  @Test
  void theSettingRefusesPeriodicBeforeAnythingIsCreated() {
    String keyspace = CASSANDRA.newKeyspaceName();
    try (JournalSystem journal = JournalSystem.start(CASSANDRA, keyspace, REQUIRED)) {
      assertThat(journal.recoveryFailure("refused"))
          .hasMessageContainingAll(
              "commitlog_sync = periodic",
              "batch or group",
              "holdfast.cassandra.require-commitlog-sync");
    }
    String select = "SELECT * FROM system_schema.keyspaces WHERE keyspace_name = ?";
    assertThat(CASSANDRA.session().execute(select, keyspace).all()).isEmpty();
  }

  @Test
  @Tag("slow")
  void aNodeThatDoesNotTellItsModeFailsNoStart() throws IOException {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint())) {
      gate.holdAnswers(request -> request.cql().contains("commitlog_sync"));
      try (JournalSystem journal =
          JournalSystem.start(CASSANDRA, KEYSPACE, gate.settings() + REQUIRED)) {
        journal.store("unknown", 1, "1");
        assertThat(gate.heldAnswers()).isPositive();
        gate.releaseAnswers();
      }
    }
  }
}
