// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import picocli.CommandLine.Command;

/** The commands about the schema. */
@Command(
    name = "schema",
    description =
        "Prints the tables that this version needs, compares them with the live ones, or"
            + " migrates the live ones.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {SchemaPrintCommand.class, SchemaDiffCommand.class, SchemaMigrateCommand.class})
public final class SchemaCommands {}
