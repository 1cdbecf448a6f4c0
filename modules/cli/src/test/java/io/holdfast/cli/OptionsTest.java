// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.common.ExitCode;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Options and configuration files, without a Cassandra. */
class OptionsTest {
  private static final Tool UNREACHABLE =
      new Tool(InetSocketAddress.createUnresolved("127.0.0.1", 1), "holdfast");

  @Test
  void readsConfigurationsWithVariables(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("node.conf");
    String name = "datastax-java-driver.basic.load-balancing-policy.local-datacenter = ";
    String replication = "holdfast.cassandra.schema.replication.replication_factor = 1\n";
    Files.writeString(file, replication + name + "dc1\n" + name + "${?HOLDFAST_NOT_SET}\n");
    String[] print = {"schema", "print", "--config", file.toString()};
    assertThat(UNREACHABLE.run(print).code()).isEqualTo(ExitCode.FINE);
    Files.writeString(file, name + "${HOLDFAST_NOT_SET}\n");
    Tool.Result refused = UNREACHABLE.run(print);
    assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(refused.err()).contains("HOLDFAST_NOT_SET").doesNotContain("\tat ");
  }

  @Test
  void printsNoSchemaWithoutAReplication() {
    Tool.Result refused = UNREACHABLE.run("schema", "print");
    assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(refused.err())
        .contains("holdfast.cassandra.schema.replication", "class = NetworkTopologyStrategy");
    assertThat(refused.out()).isEmpty();
  }

  /** The tool has the console, but neither the starter nor the module for Kubernetes. */
  @ParameterizedTest
  @ValueSource(strings = {"holdfast", "tenant2"})
  void readsTheWholeConfigurationOfAService(String store, @TempDir Path folder) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("node.conf"),
            """
            holdfast {
              cassandra.schema.replication { class = NetworkTopologyStrategy, dc1 = 3 }
              kubernetes { enabled = on, label-value = orders }
              console { enabled = on, port = 7000 }
              spring.system-name = orders
              sample.http.port = 8080
            }
            tenant2 = ${holdfast} { cassandra.keyspace = tenant2 }
            tenant2.other-journal = ${holdfast.journal}
            orders.currency = EUR
            """);
    Tool.Result printed =
        UNREACHABLE.run("schema", "print", "--config", file.toString(), "--store", store);
    assertThat(printed.code()).as(printed.err()).isEqualTo(ExitCode.FINE);
    assertThat(printed.out()).contains("CREATE KEYSPACE");
  }

  @ParameterizedTest
  @CsvSource({
    "holdfast.journal.fencing, remove it",
    "holdfast.query.page-size, the nearest is holdfast.advanced.page-size",
    "holdfast.console.actoins, the nearest is holdfast.console.actions"
  })
  void refusesAnUnknownSetting(String path, String remedy, @TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("node.conf"), path + " = off");
    Tool.Result refused = UNREACHABLE.run("schema", "print", "--config", file.toString());
    assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(refused.err()).contains(path + ": there is no such setting; " + remedy);
  }

  @Test
  void saysThatCassandraCannotBeReached() {
    Tool.Result failed = UNREACHABLE.run("verify");
    assertThat(failed.code()).isEqualTo(ExitCode.FAILED);
    assertThat(failed.err()).contains("Cassandra at [127.0.0.1:1] cannot be reached");
  }

  @Test
  void refusesWrongOptions() {
    assertThat(UNREACHABLE.run("verify", "--rate", "0").code()).isEqualTo(ExitCode.WRONG_USE);
    Tool.Result refused = UNREACHABLE.run("verify", "--rate", "much");
    assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(refused.err()).contains("'much' is no number", "See holdfast verify --help");
    assertThat(UNREACHABLE.run("subscriptions", "reset", "all", "--to", "yesterday").err())
        .contains("'yesterday' is neither beginning");
  }
}
