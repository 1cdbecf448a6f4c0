// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import picocli.CommandLine.Command;

/** The commands about durable subscriptions. */
@Command(
    name = "subscriptions",
    description =
        "Lists durable subscriptions, pauses and rescales them, and lets them begin anew.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ListCommand.class,
      PauseCommand.class,
      ResumeCommand.class,
      InterruptCommand.class,
      AcceptRollbackCommand.class,
      ResetCommand.class,
      RescaleCommand.class
    })
public final class SubscriptionsCommands {}
