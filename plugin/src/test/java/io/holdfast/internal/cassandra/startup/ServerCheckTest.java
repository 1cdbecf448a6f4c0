// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.datastax.oss.driver.api.core.Version;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The signs come from the vendors' documents and drivers; none of these servers runs here. */
class ServerCheckTest {
  private static ServerCheck server(String name, String version, String option, String value) {
    return new ServerCheck(name, Version.parse(version), Map.of(option, List.of(value)), false);
  }

  private static ServerCheck server(String name, String version) {
    return server(name, version, "CQL_VERSION", "3.4.7");
  }

  private static void assertRefused(ServerCheck server, String product, String guarantee) {
    assertThatIllegalStateException()
        .isThrownBy(server::run)
        .withMessageContainingAll(product, guarantee, "Use Apache Cassandra 4.1 or later");
  }

  @Test
  void namesTheServerAndTheGuarantee() {
    assertRefused(server("shop", "3.0.8"), "ScyllaDB", "both own a stream");
    assertRefused(server("shop", "5.0.0", "SCYLLA_SHARD", "0"), "ScyllaDB", "both own a stream");
    assertRefused(server("Amazon Keyspaces", "3.11.2"), "Amazon Keyspaces", "stored in part");
    assertRefused(
        server("cndb", "4.0.0.6816", "PRODUCT_TYPE", "DATASTAX_APOLLO"), "Astra", "vanish");
    assertRefused(new ServerCheck("cndb", null, Map.of(), true), "Astra", "vanish");
    assertRefused(server("shop", "3.11.19"), "Cassandra 3.11.19", "an event stays");
  }

  @Test
  void takesCassandraWhateverItsClusterIsCalled() {
    for (ServerCheck server :
        List.of(
            server("Amazon Keyspaces", "4.1.10"),
            server("cndb", "5.0.9"),
            server("shop", "6.0-alpha1"),
            new ServerCheck("", null, Map.of(), false))) {
      assertThatCode(server::run).doesNotThrowAnyException();
    }
  }
}
