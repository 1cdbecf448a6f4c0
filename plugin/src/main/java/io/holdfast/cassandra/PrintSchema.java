// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cassandra;

import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.settings.Section;

/**
 * Prints the CQL of the schema, for operators who create the tables themselves ({@code
 * holdfast.cassandra.schema.create = off}). The keyspace, the replication and the partition size
 * come from the application's configuration on the class path. It must have {@code
 * holdfast.cassandra.schema.replication}.
 */
public final class PrintSchema {
  private PrintSchema() {}

  /**
   * Run as {@code java -cp … io.holdfast.cassandra.PrintSchema}.
   *
   * @param arguments none, or the path of the sections of a store other than {@code holdfast}
   */
  @SuppressWarnings("SystemOut") // its purpose
  public static void main(String[] arguments) {
    String store = arguments.length == 0 ? Section.DEFAULT_STORE : arguments[0];
    System.out.print(Schema.script(ConfigFactory.load(), store));
  }
}
