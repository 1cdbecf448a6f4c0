// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.common;

import java.io.PrintWriter;
import java.nio.charset.Charset;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;

/** Runs commands of the command line, and reports their failures. */
public final class Commands {
  /** The exit code of a command that failed. */
  public static final int FAILED = 1;

  /** The exit code after wrong usage or wrong input. */
  public static final int REFUSED = 2;

  private static final Logger LOG = LoggerFactory.getLogger(Commands.class);
  private static final int MIN_HELP_COLUMNS = 80;
  private static final int MAX_HELP_COLUMNS = 120;

  private Commands() {}

  /**
   * Runs the command that the arguments name.
   *
   * @return the exit code
   */
  public static int run(Console console, CommandLine commands, String... arguments) {
    PrintWriter out = new PrintWriter(console.out(), true, Charset.defaultCharset());
    int columns = Math.min(Math.max(console.columns(), MIN_HELP_COLUMNS), MAX_HELP_COLUMNS);
    return commands
        .setOut(out)
        .setErr(out)
        .setColorScheme(Help.defaultColorScheme(console.isTerminal() ? Ansi.ON : Ansi.OFF))
        .setUsageHelpWidth(columns)
        .setParameterExceptionHandler((exception, all) -> {
          console.line("%s. See ./demo --help.", message(exception));
          return REFUSED;
        })
        .setExecutionExceptionHandler((exception, commandLine, parsed) -> {
          LOG.error("The demo failed", exception);
          console.emptyLine();
          console.line("FAILED      %s", message(exception));
          console.line("            More about it in %s", DemoLog.file());
          return FAILED;
        })
        .execute(arguments);
  }

  private static String message(Throwable failure) {
    String message = failure.getMessage();
    return message == null ? failure.toString() : message;
  }
}
