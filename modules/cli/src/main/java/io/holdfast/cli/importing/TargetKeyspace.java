// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.common.ConnectionOptions;
import io.holdfast.cli.keyspace.ToolSession;
import java.util.Map;
import java.util.Set;

/**
 * The keyspace into which to import, before the import.
 *
 * @param isSetUp whether a node or an import has created its tables and stored its settings
 */
record TargetKeyspace(String name, boolean isSetUp) {
  /**
   * @throws IllegalArgumentException if Holdfast's tables would meet those of the old journal
   */
  static TargetKeyspace inspect(ConnectionOptions connection) {
    try (ToolSession session = ToolSession.connect(connection.config(), connection.store())) {
      session.requireFitForStore(); // Checks the server and the driver's settings, as a node does.
      String name = session.keyspace();
      Map<String, Set<String>> tables = session.columns(name);
      if (tables.values().stream()
          .anyMatch(columns -> columns.containsAll(Set.of("sequence_nr", "ser_id")))) {
        throw new IllegalArgumentException(
            "Keyspace '%s' has tables of the old journal. Name another one for Holdfast with --keyspace."
                .formatted(name));
      }
      return new TargetKeyspace(name, tables.containsKey("settings") && session.hasStoreId());
    }
  }
}
