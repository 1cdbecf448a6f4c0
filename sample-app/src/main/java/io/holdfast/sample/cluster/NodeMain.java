// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.cluster;

import io.holdfast.sample.common.Commands;
import io.holdfast.sample.common.CommonPool;
import io.holdfast.sample.common.Console;
import picocli.CommandLine;

/** The main class of a node that another process starts. It is {@code ./demo node} alone. */
final class NodeMain {
  private NodeMain() {}

  public static void main(String[] arguments) {
    CommonPool.enable();
    Console console = Console.ofThisProcess();
    System.exit(Commands.run(console, new CommandLine(new NodeCommand(console)), arguments));
  }
}
