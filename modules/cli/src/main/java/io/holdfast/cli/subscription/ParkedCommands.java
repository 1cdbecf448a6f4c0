// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import picocli.CommandLine.Command;

/** The commands about parked events. */
@Command(
    name = "parked",
    description =
        "Shows the events that durable subscriptions have parked, and replays or drops them.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ParkedListCommand.class,
      ParkedShowCommand.class,
      ParkedReplayCommand.class,
      ParkedDropCommand.class
    })
public final class ParkedCommands {}
