// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.deploy;

import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import com.datastax.oss.driver.api.core.DriverException;
import io.holdfast.embedded.CommitLogSync;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.test.KubernetesApi;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A durable Cassandra with passwords and TLS. TLS is optional, because the check of its start has
 * none.
 */
final class SecuredCassandra implements AutoCloseable {
  final Path certificate;
  final EmbeddedCassandra node;
  final CqlSession administrator;

  /** The driver's settings for TLS. */
  final String tls;

  SecuredCassandra(Path folder) throws Exception {
    Path keys = folder.resolve("cassandra.p12");
    certificate = folder.resolve("cassandra.crt");
    KubernetesApi.keyStore(keys, certificate);
    tls =
        """
        datastax-java-driver.advanced.ssl-engine-factory {
          class = DefaultSslEngineFactory, truststore-path = "%s", truststore-password = %s, hostname-validation = false
        }
        """
            .formatted(keys, KubernetesApi.PASSWORD);
    node =
        TestConfig.patient(EmbeddedCassandra.builder())
            .disposable()
            .commitLogSync(CommitLogSync.BATCH)
            .setting("authenticator", "PasswordAuthenticator")
            .setting("authorizer", "CassandraAuthorizer")
            .setting("credentials_validity", "0ms")
            .setting(
                "client_encryption_options",
                "{enabled: true, optional: true, keystore: '%s', keystore_password: %s}"
                    .formatted(keys, KubernetesApi.PASSWORD))
            .jvmOption("-Dcassandra.auth_bcrypt_gensalt_log2_rounds=4")
            .jvmOption("-Dcassandra.superuser_setup_delay_ms=0")
            .start();
    // Cassandra may create its superuser after it has begun to listen.
    administrator =
        await()
            .pollInterval(Duration.ofSeconds(1))
            .ignoreExceptionsInstanceOf(DriverException.class)
            .until(this::logIn, opened -> true);
  }

  private CqlSession logIn() {
    return session("datastax-java-driver.advanced.metadata.schema.enabled = false")
        .withAuthCredentials("cassandra", "cassandra")
        .build();
  }

  CqlSessionBuilder session(String settings) {
    return CqlSession.builder()
        .withConfigLoader(TestConfig.driver(tls + settings))
        .addContactPoint(node.contactPoint())
        .withLocalDatacenter(node.datacenter());
  }

  /** Runs statements, one per line. */
  void execute(String script) {
    script.lines().forEach(administrator::execute);
  }

  @Override
  public void close() {
    try (node) {
      administrator.close();
    }
  }
}
