// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.RestorePreparation;
import io.holdfast.internal.reserved.SettingsKeys;
import java.util.List;
import java.util.function.Consumer;

/**
 * The tables without rows, which an operator may have forgotten to load. Methods block.
 *
 * @param hadRows those among them that had rows before {@code prepare-restore}. That proves
 *     nothing, because the backup may be older than these rows
 */
public record EmptyTables(List<String> all, List<String> hadRows) {
  public static EmptyTables of(Reads reads) {
    List<String> all =
        RestorePreparation.neededTables().stream().filter(it -> isEmpty(reads, it)).toList();
    List<String> emptied =
        RestorePreparation.emptiedTablesIn(
            LoadedTables.of(reads).newSetting(SettingsKeys.EMPTIED_TABLES).orElse(""));
    return new EmptyTables(all, all.stream().filter(emptied::contains).toList());
  }

  static boolean isEmpty(Reads reads, String table) {
    return new Cql(reads).one("SELECT * FROM %s." + table + " LIMIT 1").isEmpty();
  }

  public void describe(Consumer<String> tell) {
    if (!all.isEmpty()) {
      tell.accept("These tables are empty: " + String.join(", ", all));
    }
    hadRows.forEach(
        table -> tell.accept("Doubt: the table %s had rows before the restore".formatted(table)));
  }

  /** Throws if a table that had rows is not among the allowed ones. */
  void requireOnly(List<String> allowed) {
    List<String> missing = hadRows.stream().filter(it -> !allowed.contains(it)).toList();
    if (!missing.isEmpty()) {
      throw new IllegalArgumentException(
          ("Nothing was changed, since no rows were loaded into %s. Load the missing files, repair Cassandra, and run this command again."
                  + " If the backup is older than all their rows, add --allow-empty %s.")
              .formatted(String.join(", ", missing), String.join(",", hadRows)));
    }
  }

  /** Ends the doubts, so that a later return to service does not have them. */
  static void accept(Reads reads) {
    new Cql(reads)
        .write("DELETE FROM %s.settings WHERE name = ? IF EXISTS", SettingsKeys.EMPTIED_TABLES);
  }
}
