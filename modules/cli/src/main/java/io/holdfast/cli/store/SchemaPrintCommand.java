// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.HoldfastCommand;
import io.holdfast.internal.cassandra.schema.Schema;
import picocli.CommandLine.Command;

/** Prints the CQL of the schema. */
@Command(
    name = "print",
    description =
        "Prints the CQL that creates the keyspace and its tables. Does not connect. The"
            + " partition size and the replication, which must be set, come from --config.")
final class SchemaPrintCommand extends HoldfastCommand {
  /** The result, for other programs. */
  record Script(String cql) {}

  @Override
  public Integer call() {
    String cql = Schema.script(connection().config(), connection().store());
    print(new Script(cql), out -> out.print(cql));
    return ExitCode.FINE;
  }
}
