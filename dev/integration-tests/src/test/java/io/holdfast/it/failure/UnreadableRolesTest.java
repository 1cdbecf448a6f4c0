// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import io.holdfast.cassandra.SessionSetup;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.setup.Setup;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three replicas with passwords. Without a quorum, Cassandra cannot read its roles either. */
@Tag("slow")
@Tag("alone")
class UnreadableRolesTest {
  // Only for the configuration that tests share; nothing here connects to it.
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String UNREADABLE = "Unable to perform auth";

  private static EmbeddedCassandraCluster cassandra;

  @BeforeAll
  static void startCassandra() {
    cassandra =
        EmbeddedCassandraCluster.builder()
            .nodes(3)
            .heap("400m")
            .startTimeout(Duration.ofMinutes(8))
            .setting("authenticator", "PasswordAuthenticator")
            .setting("authorizer", "CassandraAuthorizer")
            .setting("default_keyspace_rf", "3") // also of system_auth
            .jvmOption("-Dcassandra.auth_bcrypt_gensalt_log2_rounds=4")
            .jvmOption("-Dcassandra.superuser_setup_delay_ms=1000")
            .jvmOption("-XX:TieredStopAtLevel=1")
            .start();
    // Cassandra creates its superuser after it has begun to listen.
    try (CqlSession administrator =
        await()
            .pollInterval(Duration.ofSeconds(1))
            .ignoreExceptionsInstanceOf(DriverException.class)
            .until(() -> logIn("cassandra"), opened -> true)) {
      """
      CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
      CREATE ROLE guest WITH LOGIN = true AND PASSWORD = 'guest'
      CREATE ROLE node WITH LOGIN = true AND PASSWORD = 'node'
      GRANT ALL ON KEYSPACE shop TO node
      GRANT SELECT ON KEYSPACE system_views TO guest
      GRANT SELECT ON KEYSPACE system_views TO node
      """
          .lines()
          .forEach(administrator::execute);
    }
  }

  @AfterAll
  static void stopCassandra() {
    cassandra.close();
  }

  private static String settings(String role) {
    return EveryNode.settings(cassandra)
        + """
        holdfast.cassandra.schema.replication.replication_factor = 3
        datastax-java-driver.advanced.auth-provider { class = PlainTextAuthProvider, username = %1$s, password = %1$s }
        """
            .formatted(role);
  }

  private static CqlSession logIn(String role) {
    return SessionSetup.sessionBuilder()
        .withConfigLoader(TestConfig.driver(settings(role)))
        .build();
  }

  private static TestCluster start(String role, Setup... setups) {
    return TestCluster.start(CASSANDRA, "shop", settings(role), setups);
  }

  private static Map<String, String> problems(TestCluster node) {
    return new HoldfastHealthCheck(node.node(0).system().classicSystem()).recentProblems();
  }

  private static CompletionStage<?> append(TestCluster node, String stream) {
    return node.store(0).append(AppendEventInput.of(stream, "Noted", "text"));
  }

  private static void awaitNoQuorum(TestCluster node) {
    await()
        .untilAsserted(
            () -> assertThat(problems(node).getOrDefault("no-quorum", "")).contains(UNREADABLE));
  }

  @Test
  void aLostQuorumIsAnOutageAndAMissingPermissionIsNot() {
    try (TestCluster guest = start("guest")) {
      assertThat(failure(guest.store(0).ready(), RuntimeException.class))
          .hasMessageContaining("give this one the permission");
      assertThat(problems(guest)).doesNotContainKey("no-quorum");
    }
    try (TestCluster running = start("node");
        CqlSession open = logIn("node")) {
      get(running.store(0).ready());
      get(append(running, "Order|1"));
      cassandra.node(2).stop();
      cassandra.node(1).stop();
      // Cassandra remembers a role for two seconds.
      await()
          .untilAsserted(() ->
              assertThat(
                      failure(running.store(0).readStream("Order|1"), UnavailableException.class))
                  .hasMessageContaining(UNREADABLE));
      awaitNoQuorum(running);

      try (TestCluster loggingIn = start("node");
          TestCluster loggedIn = start("node", new SessionSetup(open))) {
        CompletionStage<Void> first = loggingIn.store(0).ready();
        CompletionStage<Void> second = loggedIn.store(0).ready();
        awaitNoQuorum(loggingIn);
        awaitNoQuorum(loggedIn);
        assertThat(problems(loggingIn).get("no-quorum")).doesNotContain("auth-provider");

        cassandra.node(1).restart();
        get(first);
        get(second);
      }
      await().ignoreExceptions().untilAsserted(() -> get(append(running, "Order|2")));
    }
  }
}
