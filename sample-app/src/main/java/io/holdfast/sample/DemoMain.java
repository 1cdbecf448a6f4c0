// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample;

import io.holdfast.sample.cluster.NodeCommand;
import io.holdfast.sample.cluster.ServeCommand;
import io.holdfast.sample.common.Commands;
import io.holdfast.sample.common.CommonPool;
import io.holdfast.sample.common.Console;
import io.holdfast.sample.demo.DemoCommand;
import picocli.CommandLine;

/** The entry point of {@code ./demo}. */
public final class DemoMain {
  private DemoMain() {}

  public static void main(String[] arguments) {
    CommonPool.enable();
    System.exit(run(Console.ofThisProcess(), arguments));
  }

  /**
   * Runs the command.
   *
   * @return the exit code
   */
  public static int run(Console console, String... arguments) {
    return Commands.run(console, commands(console), arguments);
  }

  static CommandLine commands(Console console) {
    return new CommandLine(new DemoCommand(console))
        .addSubcommand(new ServeCommand(console))
        .addSubcommand(new NodeCommand(console));
  }
}
