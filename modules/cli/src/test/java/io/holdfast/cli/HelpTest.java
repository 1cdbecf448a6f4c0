// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Tool.Result;
import io.holdfast.cli.common.ExitCode;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The ways to find a command. */
class HelpTest {
  @Test
  void listsTheCommands() {
    String commands = Tool.exactly("--help").out();
    assertThat(commands).contains("verify", "subscriptions");
    assertThat(Tool.exactly("help")).isEqualTo(new Result(ExitCode.FINE, commands, ""));
    assertThat(Tool.exactly()).isEqualTo(new Result(ExitCode.WRONG_USE, "", commands));
    assertThat(Tool.exactly("stream").err()).contains("export", "history");
  }

  @Test
  void explainsACommand() {
    assertThat(Tool.exactly("help", "stream", "export").out())
        .isEqualTo(Tool.exactly("stream", "export", "--help").out())
        .contains("--from", "--keyspace");
    Result unknown = Tool.exactly("help", "stream", "merge");
    assertThat(unknown.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(unknown.err()).contains("no command 'holdfast stream merge'");
  }

  @Test
  void takesConnectionOptionsAnywhere() {
    for (String line :
        new String[] {
          "--keyspace shop schema print",
          "schema --keyspace shop print",
          "schema print --keyspace shop"
        }) {
      String[] arguments = (line + " " + Tool.ONE_REPLICA).split(" ", -1);
      assertThat(Tool.exactly(arguments).out()).as(line).contains("shop.events");
    }
  }

  @Test
  void doesNotReplaceAGivenOptionByItsDefault() {
    for (String line :
        new String[] {"--store absent schema print", "schema print --store absent.too"}) {
      CommandLine tool = HoldfastMain.commandLine();
      String[] arguments = line.split(" ", -1);
      tool.parseArgs(arguments);
      assertThat(tool.<HoldfastMain>getCommand().connection.store()).startsWith("absent");
    }
  }
}
