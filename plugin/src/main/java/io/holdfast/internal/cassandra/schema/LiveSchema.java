// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.session.Replication;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace as Cassandra describes it. A start, a running node and the tool all judge these facts.
 *
 * @param replication null if the keyspace does not exist
 * @param tables the rows of {@code system_schema.tables}, by name
 * @param types has a key for each table, and the type of each column by {@code table.column}
 */
public record LiveSchema(
    @Nullable Replication replication,
    boolean hasDurableWrites,
    Map<String, Row> tables,
    Map<String, String> types) {
  private static final String SELECT = "SELECT %s FROM system_schema.%s WHERE keyspace_name = '%s'";
  private static final String OF_TABLE =
      "table_name, id, comment, read_repair, default_time_to_live, gc_grace_seconds, speculative_retry";

  /** Reads the tables first, so the recorded replication is never newer than the live one. */
  public static CompletionStage<LiveSchema> read(SetupRequests requests, String keyspace) {
    String options = SELECT.formatted("replication, durable_writes", "keyspaces", keyspace);
    String columns = SELECT.formatted("table_name, column_name, type", "columns", keyspace);
    return requests
        .rows(SELECT.formatted(OF_TABLE, "tables", keyspace))
        .thenCompose(tables ->
            requests
                .rows(options)
                .thenCombine(requests.rows(columns), (own, all) -> of(own, tables, all)));
  }

  private static LiveSchema of(List<Row> keyspace, List<Row> tableRows, List<Row> columns) {
    Map<String, Row> tables = new TreeMap<>();
    tableRows.forEach(row -> tables.put(requireNonNull(row.getString(0)), row));
    Map<String, String> types = new TreeMap<>();
    for (Row row : columns) {
      types.put(requireNonNull(row.getString(0)), "");
      types.put(row.getString(0) + "." + row.getString(1), requireNonNull(row.getString(2)));
    }
    if (keyspace.isEmpty()) {
      return new LiveSchema(/* replication= */ null, /* hasDurableWrites= */ true, tables, types);
    }
    Map<String, String> replication = keyspace.get(0).getMap(0, String.class, String.class);
    return new LiveSchema(
        Replication.of(requireNonNull(replication)), keyspace.get(0).getBoolean(1), tables, types);
  }

  /** The replication that the comment of {@code settings} records. */
  Optional<Replication> recorded() {
    return Optional.ofNullable(tables.get(SettingsTable.DEFINITION.name()))
        .flatMap(row -> SettingsTable.recordedReplication(row.getString("comment")));
  }
}
