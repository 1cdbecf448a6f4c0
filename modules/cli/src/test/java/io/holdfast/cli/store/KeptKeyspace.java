// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.ColumnDefinition;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.type.codec.registry.CodecRegistry;
import io.holdfast.internal.reserved.SettingsKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A keyspace as a text file, with CQL statements that each end a line: the schema as Cassandra
 * describes it, and all rows. Tombstones and times to live are not kept.
 */
final class KeptKeyspace {
  private static final String NAME = "KEYSPACE_NAME";

  /** Conditional statements take their write time from Cassandra's clock. It has no meaning. */
  private static final Set<String> CONDITIONAL =
      Set.of(
          "settings",
          "streams",
          "writers",
          "transactions",
          "subscriptions",
          "subscription_instances",
          "durable_states",
          "subject_keys",
          "store_lock");

  /** Columns of these tables that have plain writes. Their write times decide which ones stay. */
  private static final Set<String> PLAIN = Set.of("streams.bids", "streams.contested");

  private KeptKeyspace() {}

  static void load(CqlSession session, String keyspace, Path file) throws IOException {
    session.setSchemaMetadataEnabled(false); // The driver would wait a second after each table.
    try {
      for (String statement : Files.readString(file).strip().split("(?<=;)\\R", -1)) {
        session.execute(
            withTableId(withTimeOfCopies(statement), session, keyspace).replace(NAME, keyspace));
      }
    } finally {
      session.setSchemaMetadataEnabled(null);
    }
  }

  /** The keyspace stands for the release's own, and not for a clone, which a start refuses. */
  private static String withTableId(String line, CqlSession session, String keyspace) {
    if (!line.contains("VALUES ('" + SettingsKeys.ORIGIN)) {
      return line;
    }
    String select =
        "SELECT id FROM system_schema.tables WHERE keyspace_name = ? AND table_name = 'settings'";
    Row table = requireNonNull(session.execute(select, keyspace).one());
    return line.replaceFirst(" [0-9a-f-]{36}'", " " + table.getUuid("id") + "'");
  }

  /**
   * A file has one write time for a whole map. A copy beside a removed one must not get the time of
   * that removal, or no deletion could replace it.
   */
  private static String withTimeOfCopies(String line) {
    return line.startsWith("INSERT INTO " + NAME + ".event_copies ")
        ? line.replace(" USING TIMESTAMP 2;", " USING TIMESTAMP 1;")
        : line;
  }

  static void save(CqlSession session, String keyspace, Path file) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Row part : session.execute("DESCRIBE KEYSPACE " + keyspace)) {
      lines.add(requireNonNull(part.getString("create_statement")).replaceAll("\\s+", " "));
      if ("table".equals(part.getString("type"))) {
        lines.addAll(rows(session, keyspace, requireNonNull(part.getString("name"))));
      }
    }
    Files.write(file, lines.stream().map(line -> line.replace(keyspace, NAME)).toList());
  }

  /** One statement for the cells of a row that have the same write time. */
  private static List<String> rows(CqlSession session, String keyspace, String table) {
    List<String> keys = new ArrayList<>();
    List<String> cells = new ArrayList<>();
    for (Row column :
        session.execute(
            "SELECT column_name, kind FROM system_schema.columns WHERE keyspace_name = ? AND table_name = ?",
            keyspace,
            table)) {
      ("regular".equals(column.getString(1)) ? cells : keys).add(column.getString(0));
    }
    String selected =
        String.join(", ", keys)
            + cells.stream()
                .map(", %1$s, maxwritetime(%1$s) AS at_%1$s"::formatted)
                .collect(joining());
    List<String> inserts = new ArrayList<>();
    for (Row row : session.execute("SELECT %s FROM %s.%s".formatted(selected, keyspace, table))) {
      Map<String, List<String>> byTime = new TreeMap<>();
      for (String cell : cells) {
        if (!row.isNull(cell)) {
          boolean isPlain = !CONDITIONAL.contains(table) || PLAIN.contains(table + "." + cell);
          String time = isPlain ? " USING TIMESTAMP " + row.getLong("at_" + cell) : "";
          byTime.computeIfAbsent(time, first -> new ArrayList<>(keys)).add(cell);
        }
      }
      byTime.forEach((time, columns) ->
          inserts.add(
              "INSERT INTO %s.%s (%s) VALUES (%s)%s;"
                  .formatted(
                      keyspace,
                      table,
                      String.join(", ", columns),
                      columns.stream().map(name -> literal(row, name)).collect(joining(", ")),
                      time)));
    }
    return inserts;
  }

  private static String literal(Row row, String name) {
    ColumnDefinition column = row.getColumnDefinitions().get(name);
    return CodecRegistry.DEFAULT.codecFor(column.getType()).format(row.getObject(name));
  }
}
