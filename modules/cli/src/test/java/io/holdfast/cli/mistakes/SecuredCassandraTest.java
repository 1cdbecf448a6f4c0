// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.test.Patience;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two Cassandra nodes with passwords, and with a certificate that no authority has signed. */
@Tag("slow")
@Tag("alone")
@Tag("replicas")
class SecuredCassandraTest {
  private static final String TLS =
      """
      holdfast.cassandra.connect.timeout = 1 s
      holdfast.event-store { cluster-timeout = 3 s, read-timeout = 5 s }
      datastax-java-driver.advanced.ssl-engine-factory.class = DefaultSslEngineFactory
      """;

  private static EmbeddedCassandraCluster cluster;
  private static CqlSession administrator;

  @BeforeAll
  static void startCassandra(@TempDir Path folder) throws Exception {
    Path keys = folder.resolve("keys.p12");
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    Process making =
        new ProcessBuilder(
                keytool,
                "-J-Xmx64m",
                "-genkeypair",
                "-keyalg",
                "RSA",
                "-dname",
                "CN=test",
                "-storepass",
                "secret",
                "-keystore",
                keys.toString())
            .start();
    assertThat(get(making.onExit()).exitValue()).isZero();
    cluster =
        EmbeddedCassandraCluster.builder()
            .nodes(2)
            .heap("512m")
            .disposable()
            .setting("authenticator", "PasswordAuthenticator")
            .setting("authorizer", "CassandraAuthorizer")
            .setting(
                "client_encryption_options",
                "{enabled: true, optional: true, keystore: '%s', keystore_password: secret}"
                    .formatted(keys))
            .jvmOption("-Dcassandra.auth_bcrypt_gensalt_log2_rounds=4")
            .start();
    // Cassandra creates its superuser after it has begun to listen.
    administrator =
        await()
            .pollInterval(Duration.ofSeconds(1))
            .ignoreExceptionsInstanceOf(DriverException.class)
            .until(SecuredCassandraTest::logIn, opened -> true);
    administrator.execute("CREATE ROLE node WITH LOGIN = true AND PASSWORD = 'secret'");
    administrator.execute(
        "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}");
    administrator.execute("GRANT ALL ON KEYSPACE shop TO node");
    administrator.execute("GRANT SELECT ON KEYSPACE system_views TO node");
  }

  private static CqlSession logIn() {
    return CqlSession.builder()
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Patience.LIMIT)
                .build())
        .addContactPoints(cluster.contactPoints())
        .withLocalDatacenter(cluster.datacenter())
        .withAuthCredentials("cassandra", "cassandra")
        .build();
  }

  @AfterAll
  static void stopCassandra() {
    try {
      administrator.close();
    } finally {
      cluster.close();
    }
  }

  private static Application start(String settings) {
    InetSocketAddress contact = cluster.node(0).contactPoint();
    String driver =
        """
        datastax-java-driver {
          basic.contact-points = ["%s:%s"]
          basic.load-balancing-policy.local-datacenter = "%s"
          advanced.auth-provider { class = PlainTextAuthProvider, username = node, password = secret }
        }
        """
            .formatted(contact.getHostString(), contact.getPort(), cluster.datacenter());
    return Application.start(ConfigFactory.parseString(driver + settings), "shop");
  }

  @Test
  void aStartWarnsOfWeakReplication() throws Exception {
    String alter =
        "ALTER KEYSPACE system_auth WITH replication = {'class': 'NetworkTopologyStrategy', '%s': '2'}"
            .formatted(cluster.datacenter());
    assertThat(Scene.warningsOf(() -> start("")))
        .satisfiesExactly(
            loss -> assertThat(loss).contains("keyspace shop", "2 of 2"),
            growth -> assertThat(growth).contains("keyspace shop", "another data centre"),
            logins -> assertThat(logins).contains(alter, "nodetool repair -full system_auth"));
    administrator.execute(alter);
    assertThat(Scene.warningsOf(() -> start(""))).noneMatch(line -> line.contains("system_auth"));
  }

  @Test
  void anUnknownAuthorityPointsToTheTrustStore() {
    try (Application node = start(TLS)) {
      await()
          .untilAsserted(() ->
              assertThatThrownBy(() -> get(node.store().readStream("a")))
                  .hasMessageContaining("is not ready, after"));
      assertThatThrownBy(() -> get(node.store().readStream("a")))
          .hasMessageContaining("truststore-path")
          .hasMessageNotContaining("contact-points");
    }
  }

  @Test
  void aMissingTrustStoreIsNamed() {
    Scene.assertRefused(
        start(
            "datastax-java-driver.advanced.ssl-engine-factory { class = DefaultSslEngineFactory, truststore-path = absent.p12 }"),
        "truststore-path = absent.p12",
        "NoSuchFileException");
  }
}
