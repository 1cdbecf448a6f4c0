// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import java.util.Collections;

/**
 * A query for some {@link Lanes} of a map column, such as {@code lane_entries}, whose keys begin
 * with their lane. It selects one {@code map[?..?]} for each run of neighbouring lanes. A prepared
 * statement has a fixed number of these ranges, and each unused one costs four bytes in each row.
 * So there are three statements: for the whole map, for few ranges and for the most allowed.
 */
record LaneQuery(TableStatement whole, TableStatement few, TableStatement many) {
  private static final int FEW_RANGES = 4;

  /** The query {@code before + map + after}, where {@code map} is one of the selected columns. */
  static LaneQuery of(TableDefinition table, String before, String map, String after) {
    return withRanges(table.statement(before + map + after), table, before, map, after);
  }

  /** A copy that selects other columns beside the ranges; its {@link #whole} stays the same. */
  LaneQuery withColumns(TableDefinition table, String before, String map, String after) {
    return withRanges(whole, table, before, map, after);
  }

  private static LaneQuery withRanges(
      TableStatement whole, TableDefinition table, String before, String map, String after) {
    return new LaneQuery(
        whole,
        table.statement(before + ranges(map, FEW_RANGES) + after),
        table.statement(before + ranges(map, Lanes.RANGES) + after));
  }

  private static String ranges(String map, int count) {
    return String.join(", ", Collections.nCopies(count, map + "[?..?]"));
  }

  /** Binds the ranges' bounds, and then the keys. If there are too many ranges, some are joined. */
  BoundStatement bind(Statements statements, Lanes lanes, Object... keys) {
    if (lanes.equals(Lanes.ALL)) {
      return statements.get(whole).bind(keys);
    }
    return lanes.ranges() <= FEW_RANGES
        ? statements.get(few).bind(lanes.values(FEW_RANGES, keys))
        : statements.get(many).bind(lanes.values(Lanes.RANGES, keys));
  }
}
