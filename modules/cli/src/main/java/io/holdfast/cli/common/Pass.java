// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TokenRange;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * A step of a long scan. Its parts are independent of each other, and run in parallel.
 *
 * @param title the step's display name
 * @param part runs the part with that index. An interrupted part is run again from its beginning
 */
public record Pass(String title, int parts, IntConsumer part) {

  /**
   * A pass over a table, whose parts are ranges of the ring. Most ranges without rows are skipped.
   */
  public static <T> Pass overRanges(
      String title,
      Reads reads,
      Function<TokenRange, TableScan<T>> scan,
      Consumer<TableScan<T>> part) {
    TableRanges<T> ranges = new TableRanges<>(reads, scan);
    return new Pass(
        title,
        TableRanges.PARTS,
        index -> {
          if (!ranges.isEmpty(index)) {
            part.accept(scan.apply(TokenRange.part(index, TableRanges.PARTS)));
          }
        });
  }
}
