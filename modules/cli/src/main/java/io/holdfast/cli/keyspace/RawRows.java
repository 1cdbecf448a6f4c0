// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TableStatement;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Reads and writes the rows of any table, whatever they mean. Thread-safe; preparing blocks. */
public record RawRows(KeyspaceReader keyspace) {

  /** The columns of a table's primary key. */
  public record Key(List<String> partition, List<String> clustering) {}

  public CompletionStage<Key> readKey(String table) {
    var select =
        new TableStatement(
            "SELECT column_name, kind, position FROM system_schema.columns WHERE keyspace_name = '%s' AND table_name = ?");
    return scan(select, table)
        .all()
        .thenApply(
            columns -> new Key(names(columns, "partition_key"), names(columns, "clustering")));
  }

  private static List<String> names(List<Row> columns, String kind) {
    return columns.stream()
        .filter(column -> kind.equals(column.getString("kind")))
        .sorted(Comparator.comparingInt(column -> column.getInt("position")))
        .map(column -> requireNonNull(column.getString("column_name")))
        .toList();
  }

  public TableScan<Row> scan(TableStatement select, Object... values) {
    return new TableScan<>(
        keyspace.requests(),
        new LargestLately(),
        prepare(select).bind(values),
        "scan a table",
        row -> row);
  }

  /** The driver caches the result. */
  public PreparedStatement prepare(TableStatement statement) {
    try {
      return keyspace.session().session().prepare(statement.with(keyspace.session().settings()));
    } catch (DriverException e) {
      throw Failures.translate("prepare a statement", e, Failures.Sent.PLAIN);
    }
  }

  public CompletionStage<AsyncResultSet> write(BoundStatement statement) {
    return keyspace.requests().send(statement, () -> "change a row");
  }
}
