// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.RawRows;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TableStatement;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs statements that have {@code %s} for the keyspace. Methods block, and retry. */
record Cql(Reads reads) {
  TableScan<Row> scan(String select, Object... values) {
    return new RawRows(reads.keyspace()).scan(new TableStatement(select), values);
  }

  List<Row> all(String select, Object... values) {
    return reads.get(keyspace -> scan(select, values).all());
  }

  Optional<Row> one(String select, Object... values) {
    return all(select, values).stream().findFirst();
  }

  /** The statement must be idempotent. */
  void write(String statement, @Nullable Object... values) {
    RawRows rows = new RawRows(reads.keyspace());
    var bound = rows.prepare(new TableStatement(statement)).bind(values);
    reads.get(keyspace -> rows.write(bound));
  }

  /** Sets a row of {@code settings}. Nodes use conditional writes there, so this is one, too. */
  void set(String name, String value) {
    write("UPDATE %s.settings SET value = ? WHERE name = ? IF value != ''", value, name);
  }

  /** A pass over a table. The query takes the bounds of a range of tokens. */
  Pass overRanges(String title, String select, Consumer<List<Row>> page) {
    return Pass.overRanges(
        title,
        reads,
        range -> scan(select, range.after(), range.upTo()),
        rows -> reads.forEachPage(rows, page));
  }

  /** Adds values to a query. Rows are read by position, so they follow the other columns. */
  static String selecting(String more, TableStatement select) {
    return select.cql().replace(" FROM ", ", " + more + " FROM ");
  }
}
