// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.test.Patience;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node and {@code prepare-restore}, with a role that has only {@code CREATE} on the keyspace. */
@Tag("slow")
@Tag("cli")
class TableRightsTest {
  private static final String[] LOGIN = {"--username", "limited", "--password", "secret"};

  private final Nodetool nodetool = new Nodetool();

  @Test
  void rightsOnEachTableAreEnough() throws Exception {
    try (EmbeddedCassandra cassandra = start();
        CqlSession administrator = connect(cassandra)) {
      Tool tool = new Tool(cassandra.contactPoint(), "shop");
      for (String statement : tool.printSchema().strip().split(";\n", -1)) {
        administrator.execute(statement);
      }
      administrator.execute("CREATE ROLE limited WITH LOGIN = true AND PASSWORD = 'secret'");
      administrator.execute("GRANT CREATE ON KEYSPACE shop TO limited");
      for (TableDefinition table : Schema.TABLES) {
        administrator.execute("GRANT ALL ON TABLE shop.%s TO limited".formatted(table.name()));
      }
      try (Application blind = startNode(cassandra)) {
        assertThatThrownBy(() -> Patience.get(blind.store().ready()))
            .hasMessageContaining("GRANT SELECT ON KEYSPACE system_views TO <role>");
      }
      administrator.execute("GRANT SELECT ON KEYSPACE system_views TO limited");
      try (Application node = startNode(cassandra)) {
        Patience.get(node.store().ready());
      }
      List<UUID> before = ids(administrator);

      for (String right : List.of("DROP", "ALTER", "MODIFY")) {
        administrator.execute("REVOKE %s ON TABLE shop.streams FROM limited".formatted(right));
        assertRefused(tool, "run: GRANT %s ON KEYSPACE shop TO <role>%n".formatted(right));
        administrator.execute("GRANT %s ON TABLE shop.streams TO limited".formatted(right));
      }
      nodetool.setGuardrail(cassandra, "DropTruncateTableEnabled", false);
      assertRefused(tool, "drop_truncate_table_enabled");
      nodetool.setGuardrail(cassandra, "DropTruncateTableEnabled", true);
      assertThat(ids(administrator)).isEqualTo(before);

      PrepareRestoreTest.interruptAfterDropOf(tool, "writers", LOGIN);
      Tool.Result prepared = prepareRestore(tool);
      assertThat(prepared.code()).as(prepared.err()).isEqualTo(ExitCode.FINE);
      assertThat(ids(administrator)).hasSameSizeAs(before).filteredOn(before::contains).hasSize(2);
    }
  }

  private static Application startNode(EmbeddedCassandra cassandra) {
    String driver =
        """
        datastax-java-driver {
          basic.contact-points = ["%s:%s"]
          basic.load-balancing-policy.local-datacenter = "%s"
          advanced.auth-provider { class = PlainTextAuthProvider, username = limited, password = secret }
        }
        """
            .formatted(
                cassandra.contactPoint().getHostString(),
                cassandra.contactPoint().getPort(),
                cassandra.datacenter());
    return Application.start(ConfigFactory.parseString(driver), "shop", 100_000);
  }

  private static Tool.Result prepareRestore(Tool tool) {
    return tool.run("prepare-restore", "--yes", LOGIN[0], LOGIN[1], LOGIN[2], LOGIN[3]);
  }

  private static void assertRefused(Tool tool, String reason) {
    Tool.Result refused = prepareRestore(tool);
    assertThat(refused.err()).contains("Nothing was changed", reason);
    assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
  }

  private static List<UUID> ids(CqlSession session) {
    return session
        .execute("SELECT id FROM system_schema.tables WHERE keyspace_name = 'shop'")
        .map(table -> table.getUuid(0))
        .all();
  }

  private EmbeddedCassandra start() {
    var builder =
        EmbeddedCassandra.builder()
            .heap("512m")
            .disposable()
            .setting("authenticator", "PasswordAuthenticator")
            .setting("authorizer", "CassandraAuthorizer")
            .setting("permissions_validity", "0ms")
            // These only save time.
            .jvmOption("-Dcassandra.auth_bcrypt_gensalt_log2_rounds=4")
            .jvmOption("-Dcassandra.superuser_setup_delay_ms=0");
    nodetool.jvmOptions().forEach(builder::jvmOption);
    return builder.start();
  }

  /** Cassandra creates its superuser after it has begun to listen. */
  private static CqlSession connect(EmbeddedCassandra node) {
    return await()
        .ignoreExceptionsInstanceOf(DriverException.class)
        .until(
            () ->
                CqlSession.builder()
                    .addContactPoint(node.contactPoint())
                    .withLocalDatacenter(node.datacenter())
                    .withAuthCredentials("cassandra", "cassandra")
                    .withConfigLoader(
                        DriverConfigLoader.programmaticBuilder()
                            .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Patience.LIMIT)
                            .withBoolean(DefaultDriverOption.METADATA_SCHEMA_ENABLED, false)
                            .build())
                    .build(),
            opened -> true);
  }
}
