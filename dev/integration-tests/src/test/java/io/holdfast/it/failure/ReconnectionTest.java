// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.cassandra.SessionSetup;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.test.FreePort;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.pekko.actor.setup.Setup;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A node loses all its connections. It has two contact points, and a relay to Cassandra listens at
 * one of them. The driver forgets the other one.
 */
@Tag("store")
class ReconnectionTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String HOST = "127.0.0.1";

  private final String keyspace = KEYSPACES.empty();
  private TcpRelay relay = listen(FreePort.on(HOST));
  private final int first = relay.port();
  private final int second = FreePort.on(HOST);

  private static TcpRelay listen(int port) {
    return TcpRelay.start(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
        CASSANDRA.contactPoint(),
        client -> TcpRelay.Connection.plain());
  }

  @AfterEach
  void closeRelay() {
    relay.close();
  }

  private String settings() {
    return """
    holdfast { cassandra.connect.retry-interval = 100 ms, health-check.tolerance = 0 s }
    datastax-java-driver {
      basic.contact-points = ["%s:%s", "%s:%s"]
      advanced.reconnection-policy { class = ConstantReconnectionPolicy, base-delay = 100 ms }
    }
    """
        .formatted(HOST, first, HOST, second);
  }

  private static AppendOutcome append(TestCluster cluster) {
    return get(
        cluster
            .store(0)
            .tryAppend(AppendBatchInput.of("Order|17", List.of(NewEvent.of("Noted", "text")))));
  }

  private static void awaitRefusal(TestCluster cluster, String cause) {
    HoldfastHealthCheck health = new HoldfastHealthCheck(cluster.node(0).system().classicSystem());
    await().untilAsserted(() -> assertThat(get(health.problem()).orElse("ready")).contains(cause));
    await()
        .untilAsserted(() ->
            assertThat(append(cluster).failure())
                .hasValueSatisfying(refusal ->
                    assertThat(refusal)
                        .isInstanceOf(UnavailableException.class)
                        .hasMessageContaining(cause)));
  }

  private static void awaitVersion(TestCluster cluster, long version) {
    await().until(() -> append(cluster) instanceof AppendOutcome.Stored);
    assertThat(get(cluster.store(0).getStreamVersion("Order|17"))).isEqualTo(version);
  }

  private void move(Setup... setups) {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, settings(), setups)) {
      awaitVersion(cluster, 1);
      relay.close();
      awaitRefusal(cluster, first + ": Connection refused");
      relay = listen(second);
      awaitVersion(cluster, 2);
    }
  }

  @Test
  void namesTheCauseAndGoesOnAtANewAddress() {
    move();
  }

  @Test
  @Tag("slow")
  void movesTheSessionOfTheApplication() {
    try (CqlSession session =
        CqlSession.builder()
            .withConfigLoader(TestConfig.driver(settings()))
            .withLocalDatacenter(
                CASSANDRA
                    .config()
                    .getString("datastax-java-driver.basic.load-balancing-policy.local-datacenter"))
            .build()) {
      move(new SessionSetup(session));
    }
  }

  @Test
  @Tag("slow")
  void refusesAnotherStoreAtTheFormerAddressUntilItsOwnIsBack() {
    String select = "SELECT value FROM %s.settings WHERE name = 'store-id'".formatted(keyspace);
    String update =
        "UPDATE %s.settings SET value = ? WHERE name = 'store-id' IF EXISTS".formatted(keyspace);
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, settings())) {
      awaitVersion(cluster, 1);
      String own = String.valueOf(CASSANDRA.session().execute(select).all().get(0).getString(0));
      CASSANDRA.session().execute(update, "other");
      try {
        relay.cut();
        awaitRefusal(cluster, "its store id is other (was %s)".formatted(own));
      } finally {
        CASSANDRA.session().execute(update, own);
      }
      awaitVersion(cluster, 2);
    }
  }
}
