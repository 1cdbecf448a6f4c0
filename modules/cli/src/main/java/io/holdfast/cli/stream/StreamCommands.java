// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.repair.AcceptLossCommand;
import picocli.CommandLine.Command;

/** The commands about one stream. */
@Command(
    name = "stream",
    description = "Shows one stream or accepts its loss, and exports or imports streams.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ShowCommand.class,
      HistoryCommand.class,
      StateCommand.class,
      ExportCommand.class,
      ImportCommand.class,
      AcceptLossCommand.class
    })
public final class StreamCommands {}
