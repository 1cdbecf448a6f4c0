// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.repair.AcceptLossesCommand;
import picocli.CommandLine.Command;

/** The commands about all streams. */
@Command(
    name = "streams",
    description = "Finds streams, deletes those that have ended, and accepts their losses.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {TopCommand.class, ExpireCommand.class, AcceptLossesCommand.class})
public final class StreamsCommands {}
