// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import io.holdfast.cassandra.SessionSetup;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.JournalSystem.Written;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** Actor systems that use a session of the application. */
@Tag("slow")
@Tag("store")
class SharedSessionTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  /** So an actor system cannot open a session of its own. */
  private static final String NOWHERE =
      "\ndatastax-java-driver.basic.contact-points = [\"127.0.0.1:1\"]\n";

  private static final int WRITES = 300;

  private final String keyspace = CASSANDRA.newKeyspaceName();

  private static CqlSession session(String settings) {
    return builder(settings).build();
  }

  private static CqlSessionBuilder builder(String settings) {
    Config all =
        ConfigFactory.parseString(settings)
            .withFallback(TestConfig.PATIENT)
            .withFallback(CASSANDRA.config())
            .withOnlyPath("datastax-java-driver");
    return CqlSession.builder()
        .withConfigLoader(
            DriverConfigLoader.fromString(all.root().render(ConfigRenderOptions.concise())));
  }

  /** The driver fails each request for which a connection has no room. */
  @Test
  void queuesWhatAConnectionCannotCarryAndLeavesTheSessionOpen() {
    try (CqlSession session =
        session("datastax-java-driver.advanced.connection.max-requests-per-connection = 16")) {
      try (JournalSystem journal =
          JournalSystem.start(
              CASSANDRA,
              keyspace,
              NOWHERE
                  + """
                  holdfast.cassandra.max-concurrent-requests = 8
                  holdfast.advanced.write-groups.max-streams = 1
                  """,
              new SessionSetup(session))) {
        List<Supplier<Written>> writes =
            IntStream.range(0, WRITES)
                .mapToObj(i -> journal.send(JournalSystem.atomic("actor-" + i, 1, "1")))
                .toList();
        assertThat(writes)
            .allSatisfy(write -> assertThat(write.get().stored()).containsExactly(1L));
      }
      assertThat(session.execute("SELECT persistence_id FROM %s.events".formatted(keyspace)).all())
          .hasSize(WRITES);
    }
  }

  /** While it creates tables, Holdfast tells the driver not to read the schema. */
  @Test
  void letsTheSessionReadTheSchemaAfterAFailedStart() {
    try (CqlSession session = session("");
        JournalSystem journal =
            JournalSystem.start(
                CASSANDRA,
                keyspace,
                NOWHERE + "holdfast.cassandra.schema.create = off",
                new SessionSetup(session))) {
      assertThat(journal.recoveryFailure("a")).hasMessageContaining("schema.create is off");
      assertThat(session.isSchemaMetadataEnabled()).isTrue();
    }
  }

  @Test
  void namesTheRemedyForEachFaultOfTheDriver() {
    assertThat(warnings(""))
        .singleElement()
        .asString()
        .contains("SessionSetup.sessionBuilder()", "advanced.protocol.version = V4");
    assertThat(
            warnings(
                """
                datastax-java-driver.advanced {
                  protocol.version = V4
                  throttler.class = ConcurrencyLimitingRequestThrottler
                  throttler { max-concurrent-requests = 100, max-queue-size = 10000 }
                }
                """))
        .singleElement()
        .asString()
        .contains("Remove datastax-java-driver.advanced.throttler.class");
  }

  /** The warnings about a session with these settings, which Holdfast must not refuse. */
  private List<String> warnings(String settings) {
    Logger logger = (Logger) LoggerFactory.getLogger("io.holdfast.internal.cassandra");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try (CqlSession session = session(settings);
        JournalSystem journal =
            JournalSystem.start(CASSANDRA, keyspace, NOWHERE, new SessionSetup(session))) {
      assertThat(journal.replay("a").events()).isEmpty();
    } finally {
      logger.detachAppender(log);
    }
    return List.copyOf(log.list).stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(line -> line.startsWith("The application's session"))
        .toList();
  }

  /** The usual mistake when an application stops. */
  @Test
  void nothingIsInDoubtAfterTheSessionIsClosed() {
    try (CqlSession session = session("");
        JournalSystem journal =
            JournalSystem.start(CASSANDRA, keyspace, NOWHERE, new SessionSetup(session))) {
      journal.store("a", 1, "1");
      Stages.get(session.closeAsync());
      journal.write(JournalSystem.atomic("a", 2, "2")).assertUnavailable();
    }
  }

  @Test
  void namesTheWrongDataCentreOfTheSession() {
    try (CqlSession session = builder("").withLocalDatacenter("elsewhere").build();
        JournalSystem journal =
            JournalSystem.start(CASSANDRA, keyspace, NOWHERE, new SessionSetup(session))) {
      await()
          .untilAsserted(() ->
              assertThat(journal.recoveryFailure("a"))
                  .hasMessageContainingAll(
                      "no data centre 'elsewhere'", "[" + CASSANDRA.localDatacenter() + "]"));
    }
  }

  @Test
  void refusesASessionThatWouldNotSeeAChangeOfTheReplication() {
    try (CqlSession session =
            session(
                "datastax-java-driver.advanced.metadata.schema.refreshed-keyspaces = [another]");
        JournalSystem journal =
            JournalSystem.start(CASSANDRA, keyspace, NOWHERE, new SessionSetup(session))) {
      await()
          .untilAsserted(() ->
              assertThat(journal.recoveryFailure("a"))
                  .hasMessageContainingAll(keyspace, "refreshed-keyspaces"));
    }
  }
}
