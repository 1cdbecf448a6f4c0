// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of all commands, and the ways to print. */
@Command(
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:done, and nothing is wrong",
      "1:the keyspace is damaged or differs, or the requested item does not exist",
      "2:an option or the configuration is wrong, or a change was not confirmed",
      "3:Cassandra was unavailable, or the command failed"
    })
public abstract class HoldfastCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--json", description = "Prints the result as JSON.")
  private boolean json;

  protected final ConnectionOptions connection() {
    return (ConnectionOptions)
        requireNonNull(spec.root().mixins().get(ConnectionOptions.MIXIN)).userObject();
  }

  /**
   * Prints a result on the standard output.
   *
   * @param result the result as an object whose components are the fields of the JSON
   * @param text prints the result in human-readable form
   */
  protected final void print(Object result, Consumer<PrintWriter> text) {
    if (json) {
      printJson(Json.MAPPER.writerWithDefaultPrettyPrinter(), result);
    } else {
      PrintWriter out = spec.commandLine().getOut();
      text.accept(out);
      requireWritten(out);
    }
  }

  /** Prints a JSON value in one line, whether JSON was asked for or not. */
  protected final void printLine(JsonNode line) {
    printJson(Json.MAPPER.writer(), line);
  }

  private void printJson(ObjectWriter writer, Object result) {
    PrintWriter out = spec.commandLine().getOut();
    try {
      out.println(writer.writeValueAsString(result));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("the result cannot be written as JSON", e);
    }
    requireWritten(out);
  }

  /** A {@code PrintWriter} does not throw if the disk is full or the pipe is closed. So ask it. */
  private static void requireWritten(PrintWriter out) {
    if (out.checkError()) {
      throw new UncheckedIOException(new IOException("the output cannot be written"));
    }
  }

  /** Shows progress, a prompt or a problem to the user. */
  protected final void tell(String line) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(Printable.of(line));
    err.flush();
  }

  /** Reports that the requested item does not exist, and returns the exit code. */
  protected final int absent(String message) {
    tell(message);
    return ExitCode.NEGATIVE;
  }
}
