// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.holdfast.cli.common.ConnectionOptions;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.internal.settings.Section;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** Options and configuration files, without a Cassandra. */
class OptionsTest {
  private static final Tool UNREACHABLE =
      new Tool(InetSocketAddress.createUnresolved("127.0.0.1", 1), "holdfast");

  @Test
  void readsConfigurationsWithVariables(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("node.conf");
    String name = "datastax-java-driver.basic.load-balancing-policy.local-datacenter = ";
    Files.writeString(file, name + "dc1\n" + name + "${?HOLDFAST_NOT_SET}\n");
    String[] print = {"schema", "print", "--config", file.toString()};
    assertThat(UNREACHABLE.run(print).code()).isEqualTo(ExitCode.FINE);
    Files.writeString(file, name + "${HOLDFAST_NOT_SET}\n");
    Tool.Result refused = UNREACHABLE.run(print);
    assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(refused.err()).contains("HOLDFAST_NOT_SET").doesNotContain("\tat ");
  }

  @Test
  void leavesOutANodesSettingsForKubernetes(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("node.conf");
    Files.writeString(file, "holdfast { kubernetes.enabled = on, cassandra.keyspace = orders }");
    ConnectionOptions options = new ConnectionOptions();
    Config config = CommandLine.populateCommand(options, "--config", file.toString()).config();
    assertThat(config.hasPath("holdfast.kubernetes")).isFalse();
    assertThat(config.getString("holdfast.cassandra.keyspace")).isEqualTo("orders");
  }

  @Test
  void readsTheConfigurationOfAnEarlierRelease() {
    String file = "../../plugin/src/test/released/7e87b16.conf";
    Tool.Result printed = UNREACHABLE.run("schema", "print", "--config", file);
    assertThat(printed.code()).as(printed.err()).isEqualTo(ExitCode.FINE);
    assertThat(LoggerFactory.getLogger(Section.class).isWarnEnabled()).isTrue();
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
