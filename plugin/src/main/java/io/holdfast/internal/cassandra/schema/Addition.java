// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.Replication;
import io.holdfast.internal.cassandra.table.TableDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Something that a start needs and a keyspace lacks. A start, {@code schema diff} and {@code schema
 * migrate} all go by the list of {@link #missing}.
 *
 * @param name a table, a column as {@code table.column}, a setting as {@link #nameOfSetting}, or a
 *     phrase
 * @param condition must hold before the statement runs, and only an operator knows whether it does
 * @param statement the CQL that adds it
 */
public record Addition(String name, @Nullable String condition, String statement) {
  /**
   * All that is missing, in the order in which to add it.
   *
   * @param existing the names of the tables, and of their columns as {@code table.column}
   * @param stored the rows of the table {@code settings}, by name
   * @param unrecorded the keyspace's replication, if no replication is recorded
   */
  public static List<Addition> missing(
      CassandraSettings settings,
      Set<String> existing,
      Map<String, String> stored,
      Optional<Replication> unrecorded) {
    String keyspace = settings.keyspace();
    List<Addition> missing = new ArrayList<>();
    // A new keyspace gets its record with the table, which saves a change of the schema. The ALTER
    // then has an effect only if another program has created the table first.
    Map<String, String> creations =
        new Schema(settings).createTables(existing.isEmpty() ? unrecorded : Optional.empty());
    Schema.TABLES.forEach(table -> missing.addAll(ofTable(keyspace, table, existing, creations)));
    unrecorded.ifPresent(live -> missing.add(ofReplication(keyspace, live)));
    Map<String, String> needed = new Schema(settings).storedSettings();
    needed.forEach((name, value) -> {
      if (!stored.containsKey(name)) {
        String condition = conditionOfSetting(settings, name, value);
        String insert = SettingsTable.insert(keyspace, name, value);
        missing.add(new Addition(nameOfSetting(name), condition, insert));
      }
    });
    return missing;
  }

  private static Addition ofReplication(String keyspace, Replication live) {
    return new Addition(
        "the record of the replication",
        "if the replication was ever changed, `nodetool repair -full %s` must have run on every Cassandra node since"
            .formatted(keyspace),
        SettingsTable.recordReplication(keyspace, live));
  }

  private static List<Addition> ofTable(
      String keyspace, TableDefinition table, Set<String> existing, Map<String, String> creations) {
    if (!existing.contains(table.name())) {
      return List.of(
          new Addition(table.name(), null, Objects.requireNonNull(creations.get(table.name()))));
    }
    return table.addedColumns().stream()
        .map(nameAndType -> ofColumn(keyspace, table.name(), nameAndType))
        .filter(column -> !existing.contains(column.name()))
        .toList();
  }

  private static Addition ofColumn(String keyspace, String table, String nameAndType) {
    String column = nameAndType.substring(0, nameAndType.indexOf(' '));
    String alter = "ALTER TABLE %s.%s ADD IF NOT EXISTS %s".formatted(keyspace, table, nameAndType);
    return new Addition(table + "." + column, /* condition= */ null, alter);
  }

  public static String nameOfSetting(String name) {
    return "the setting " + name;
  }

  private static @Nullable String conditionOfSetting(
      CassandraSettings settings, String name, String value) {
    String configKey = Schema.CONFIGURED.get(name);
    if (configKey != null) {
      return "all nodes must have %s = %s".formatted(settings.path(configKey), value);
    }
    return name.equals(Schema.SCHEMA_VERSION) ? "no node of an earlier build may run" : null;
  }

  public String text() {
    return condition == null ? name : "%s (%s)".formatted(name, condition);
  }
}
