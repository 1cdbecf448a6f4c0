// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import picocli.CommandLine.Command;

/** The commands about durable subscriptions. */
@Command(
    name = "subscriptions",
    description =
        "Lists durable subscriptions, and pauses, resets, rebuilds, rescales, renames or deletes them.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ListCommand.class,
      ErasureCommand.class,
      PauseCommand.class,
      ResumeCommand.class,
      InterruptCommand.class,
      AcceptRollbackCommand.class,
      SkipCommand.class,
      ResetCommand.class,
      RebuildCommand.class,
      RescaleCommand.class,
      RenameCommand.class,
      DeleteCommand.class
    })
public final class SubscriptionsCommands {}
