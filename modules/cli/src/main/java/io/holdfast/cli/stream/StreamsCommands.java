// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import picocli.CommandLine.Command;

/** The commands about all streams. */
@Command(
    name = "streams",
    description = "Finds streams, and deletes those that have ended.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {TopCommand.class, ExpireCommand.class})
public final class StreamsCommands {}
