// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import io.holdfast.cli.common.ConnectionOptions;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.console.ConsoleCommand;
import io.holdfast.cli.copy.CopyCommand;
import io.holdfast.cli.importing.ImportCommands;
import io.holdfast.cli.redact.RedactCommand;
import io.holdfast.cli.repair.RepairCommand;
import io.holdfast.cli.restore.ReturnToServiceCommand;
import io.holdfast.cli.store.PrepareRestoreCommand;
import io.holdfast.cli.store.SchemaCommands;
import io.holdfast.cli.store.SettingsCommands;
import io.holdfast.cli.store.SwitchDatacenterCommand;
import io.holdfast.cli.store.UnlockCommand;
import io.holdfast.cli.store.WritersCommands;
import io.holdfast.cli.stream.SearchCommand;
import io.holdfast.cli.stream.StreamCommands;
import io.holdfast.cli.stream.StreamsCommands;
import io.holdfast.cli.subject.EraseCommand;
import io.holdfast.cli.subscription.ParkedCommands;
import io.holdfast.cli.subscription.SubscriptionsCommands;
import io.holdfast.cli.verify.VerifyCommand;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.query.QueryUnavailableException;
import java.io.UncheckedIOException;
import java.util.concurrent.CancellationException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The entry point of {@code holdfast}. */
@Command(
    name = "holdfast",
    description =
        "Inspects and maintains a Holdfast keyspace. Changes nothing unless a command"
            + " says so.",
    mixinStandardHelpOptions = true,
    versionProvider = HoldfastMain.Version.class,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ConsoleCommand.class,
      VerifyCommand.class,
      RepairCommand.class,
      CopyCommand.class,
      ImportCommands.class,
      PrepareRestoreCommand.class,
      ReturnToServiceCommand.class,
      SwitchDatacenterCommand.class,
      UnlockCommand.class,
      StreamCommands.class,
      StreamsCommands.class,
      SearchCommand.class,
      SubscriptionsCommands.class,
      ParkedCommands.class,
      WritersCommands.class,
      EraseCommand.class,
      RedactCommand.class,
      SettingsCommands.class,
      SchemaCommands.class,
      HelpCommand.class
    })
public final class HoldfastMain {
  private static final int HELP_COLUMNS = 100;

  /** All commands inherit these options, so they may appear before or after a command's name. */
  @Mixin(name = ConnectionOptions.MIXIN)
  ConnectionOptions connection = new ConnectionOptions();

  /** The version in the manifest. */
  static final class Version implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = HoldfastMain.class.getPackage().getImplementationVersion();
      return new String[] {"holdfast " + (version == null ? "(unpackaged)" : version)};
    }
  }

  private HoldfastMain() {}

  /** Runs the command that the arguments name. */
  public static void main(String[] arguments) {
    System.exit(commandLine().execute(arguments));
  }

  static CommandLine commandLine() {
    return new CommandLine(new HoldfastMain())
        .setUsageHelpWidth(HELP_COLUMNS)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setParameterExceptionHandler((wrong, arguments) -> reportWrongUse(wrong))
        .setExecutionExceptionHandler(
            (failure, command, parsed) -> reportFailure(failure, command));
  }

  private static int reportWrongUse(CommandLine.ParameterException wrong) {
    CommandLine reached = wrong.getCommandLine();
    if (message(wrong).startsWith("Missing required subcommand")) {
      reached.usage(reached.getErr());
    } else {
      String command = reached.getCommandSpec().qualifiedName();
      reached.getErr().printf("%s. See %s --help.%n", Printable.of(message(wrong)), command);
    }
    return ExitCode.WRONG_USE;
  }

  private static int reportFailure(Exception failure, CommandLine command) {
    if (DamageException.in(failure).isPresent()) {
      command.getErr().println(Printable.of(message(failure)));
      return ExitCode.NEGATIVE;
    } else if (failure instanceof IllegalArgumentException) {
      command.getErr().println(Printable.of(message(failure)));
      return ExitCode.WRONG_USE;
    } else if (isExpected(failure)) {
      command.getErr().println(Printable.of(message(failure)));
    } else {
      failure.printStackTrace(command.getErr());
    }
    return ExitCode.FAILED;
  }

  private static boolean isExpected(Exception failure) {
    return failure instanceof StorageException
        || failure instanceof QueryUnavailableException
        || failure instanceof UncheckedIOException
        || failure instanceof CancellationException;
  }

  private static String message(Exception failure) {
    return String.valueOf(failure.getMessage());
  }
}
