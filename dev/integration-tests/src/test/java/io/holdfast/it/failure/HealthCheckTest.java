// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.management.HealthCheckSettings;
import org.apache.pekko.management.javadsl.HealthChecks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The readiness check, as Pekko Management creates and asks it, and the problems that it names. */
@Tag("store")
class HealthCheckTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String KEYSPACE = CASSANDRA.newKeyspaceName();

  /** A system that reaches Cassandra by a port, and its health checks. */
  private record Node(ActorSystem system, HealthChecks checks) implements AutoCloseable {
    static Node start(int port, String settings) {
      ActorSystem system =
          ActorSystem.create(
              "health",
              TestConfig.journal(
                  CASSANDRA,
                  KEYSPACE,
                  """
                  pekko.management.health-checks {
                    readiness-checks.holdfast = "io.holdfast.journal.HoldfastHealthCheck"
                    check-timeout = 60 s
                  }
                  holdfast.health-check.timeout = 30 s
                  datastax-java-driver {
                    basic.contact-points = ["127.0.0.1:%s"]
                    advanced.reconnection-policy { class = ConstantReconnectionPolicy, base-delay = 50 ms }
                  }
                  """
                          .formatted(port)
                      + settings));
      HealthCheckSettings checks =
          HealthCheckSettings.create(
              system.settings().config().getConfig("pekko.management.health-checks"));
      return new Node(system, new HealthChecks((ExtendedActorSystem) system, checks));
    }

    boolean isReady() {
      return get(checks.ready());
    }

    void awaitReady(boolean ready) {
      await().until(() -> isReady() == ready);
    }

    @Override
    public void close() {
      Stages.end(system);
    }
  }

  private static void awaitProblem(ActorSystem system, String name, String text) {
    HoldfastHealthCheck check = new HoldfastHealthCheck(system);
    await()
        .untilAsserted(() -> {
          get(check.get());
          assertThat(check.recentProblems().get(name)).isNotNull().containsPattern(text);
        });
  }

  @Test
  void isReadyWhileCassandraAnswers() {
    try (TcpProxy proxy = TcpProxy.start(CASSANDRA.contactPoint());
        Node node = Node.start(proxy.port(), "holdfast.health-check.tolerance = 0 s")) {
      node.awaitReady(true);
      proxy.shutDown();
      node.awaitReady(false);
      awaitProblem(node.system(), "cassandra-silent", "No node was available");
    }
  }

  @Test
  @Tag("slow")
  void isNotReadyWithoutAQuorum() {
    String keyspace = CASSANDRA.newKeyspaceName();
    String settings =
        "holdfast { cassandra.keyspace = %s, health-check.tolerance = 0 s }".formatted(keyspace);
    try (Node node = Node.start(CASSANDRA.contactPoint().getPort(), settings)) {
      node.awaitReady(true);
      // One of the two replicas is missing. Running nodes accept one more replica.
      CASSANDRA
          .session()
          .execute(
              "ALTER KEYSPACE %s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}"
                  .formatted(keyspace));
      node.awaitReady(false);
      awaitProblem(node.system(), "no-quorum", "2 required but only 1 alive");
    }
  }

  @Test
  @Tag("slow")
  void namesAWrongClockAndAWriterThatWasCutOff() {
    AtomicReference<Duration> ahead = new AtomicReference<>(Duration.ofMinutes(1));
    try (JournalSystem journal =
        JournalSystem.start(
            CASSANDRA, CASSANDRA.newKeyspaceName(), () -> Instant.now().plus(ahead.get()))) {
      journal.store("a", 1, "first");
      awaitProblem(
          journal.system(), "clock-wrong", "this node is \\d+ s ahead of that of Cassandra");
      ahead.set(Duration.ofDays(2));
      awaitProblem(journal.system(), "writer-expired", "takes its place");
    }
  }

  @Test
  @Tag("slow")
  void toleratesWhatIsOverSoon() {
    try (TcpProxy proxy = TcpProxy.start(CASSANDRA.contactPoint());
        Node node = Node.start(proxy.port(), "holdfast.health-check.tolerance = 10 minutes")) {
      node.awaitReady(true);
      proxy.shutDown();
      assertThat(node.isReady()).isTrue();
    }
  }

  @Test
  void isNotReadyWithoutItsTables() {
    String settings =
        """
        holdfast.cassandra { keyspace = %s, schema.create = off }
        """
            .formatted(CASSANDRA.newKeyspaceName());
    try (Node node = Node.start(CASSANDRA.contactPoint().getPort(), settings)) {
      assertThat(node.isReady()).isFalse();
    }
  }

  /** Cassandra answers everything but the writes of the commit log. */
  @Test
  @Tag("slow")
  void namesALogThatIsStuck() throws Exception {
    String timeout = "datastax-java-driver.profiles.holdfast.basic.request.timeout = 20 s";
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        JournalSystem journal =
            JournalSystem.start(
                CASSANDRA, CASSANDRA.newKeyspaceName(), gate.settings() + timeout)) {
      journal.store("a", 1, "first");
      gate.holdAnswers(CqlRequest.LOG_WRITE);
      assertThat(journal.write(JournalSystem.atomic("a", 2, "second")).stored()).isEmpty();
      awaitProblem(journal.system(), "log-stuck", "row \\d+ of the log .* could not be stored for");
      gate.releaseAnswers();
    }
  }
}
