// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.HoldfastCommand;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.keyspace.SchemaDiff;
import io.holdfast.cli.keyspace.SchemaDiff.Difference;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;

@Command(
    name = "diff",
    description =
        "Shows how the live tables differ from those that this version needs, and the"
            + " statements that a node would run at startup.")
class SchemaDiffCommand extends HoldfastCommand {
  @Override
  public Integer call() {
    List<Difference> differences = SchemaDiff.read(connection().config(), connection().store());
    print(differences, out -> print(differences, out));
    return differences.stream().anyMatch(Difference::stopsStart)
        ? ExitCode.NEGATIVE
        : ExitCode.FINE;
  }

  private static void print(List<Difference> differences, PrintWriter out) {
    for (Difference difference : differences) {
      out.printf(
          "%s: %s%n",
          difference.kind().name().toLowerCase(Locale.ROOT), Printable.of(difference.text()));
      String statement = difference.statement();
      if (statement != null) {
        out.println(statement.indent(2).stripTrailing() + ";");
      }
    }
    if (differences.isEmpty()) {
      out.println("The tables are as this version needs them.");
    }
  }
}
