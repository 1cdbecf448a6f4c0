// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.test.Patience;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Cassandra whose Paxos rows never expire. {@link PrepareRestoreTest} has the default. */
@Tag("exhaustive")
class PaxosPurgingTest {
  @Test
  void warnsOfATruncationWithoutPromisingAnEnd() {
    try (EmbeddedCassandra cassandra =
            EmbeddedCassandra.builder()
                .disposable()
                .setting("paxos_variant", "v2")
                .setting("paxos_state_purging", "repaired")
                .start();
        CqlSession session =
            CqlSession.builder()
                .addContactPoint(cassandra.contactPoint())
                .withLocalDatacenter(cassandra.datacenter())
                .withConfigLoader(
                    DriverConfigLoader.programmaticBuilder()
                        .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Patience.LIMIT)
                        .withDuration(
                            DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, Patience.LIMIT)
                        .withDuration(
                            DefaultDriverOption.CONTROL_CONNECTION_TIMEOUT, Patience.LIMIT)
                        .build())
                .build()) {
      Tool tool = new Tool(cassandra.contactPoint(), "shop");
      Stream.of(tool.printSchema().split(";\n"))
          .filter(cql -> !cql.isBlank())
          .forEach(session::execute);

      session.execute("TRUNCATE shop.streams");

      assertThat(tool.run("schema", "diff").out())
          .contains("table shop.streams was truncated", "paxos_state_purging is repaired")
          .doesNotContain("Until");
    }
  }
}
