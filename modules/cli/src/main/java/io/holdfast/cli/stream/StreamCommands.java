// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import picocli.CommandLine.Command;

/** The commands about one stream. */
@Command(
    name = "stream",
    description = "Shows, exports or imports one stream.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ShowCommand.class,
      HistoryCommand.class,
      StateCommand.class,
      ExportCommand.class,
      ImportCommand.class
    })
public final class StreamCommands {}
