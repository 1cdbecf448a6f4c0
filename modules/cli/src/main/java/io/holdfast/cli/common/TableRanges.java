// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TokenRange;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Finds the ranges of the ring in which a table may have rows. It looks at the whole ring, at its
 * quarters, at their quarters and so on, each once. So a table without rows costs one request, and
 * a large one at most 85 pages more than its scan. Thread-safe.
 *
 * <p>The ring is Cassandra's range of all tokens. {@link Pass#overRanges} scans it in 256 parts,
 * and asks here before each. For part 70, this reads a first page of the parts 0–255, 64–127, 64–79
 * and 68–71. As soon as one of these ranges is empty, the part is skipped.
 */
final class TableRanges<T> {

  /** A power of {@link #DIVISOR}. */
  static final int PARTS = 256;

  private static final int DIVISOR = 4;

  private final Reads reads;
  private final Function<TokenRange, TableScan<T>> scan;

  @GuardedBy("this")
  private final Map<TokenRange, Boolean> empty = new HashMap<>();

  TableRanges(Reads reads, Function<TokenRange, TableScan<T>> scan) {
    this.reads = reads;
    this.scan = scan;
  }

  /** Whether a larger range around one of the {@link #PARTS} has no rows. */
  synchronized boolean isEmpty(int part) {
    for (int size = PARTS; size > 1; size /= DIVISOR) {
      int first = part - part % size;
      TokenRange around =
          new TokenRange(
              TokenRange.part(first, PARTS).after(),
              TokenRange.part(first + size - 1, PARTS).upTo());
      if (empty.computeIfAbsent(around, this::hasNoRows)) {
        return true;
      }
    }
    return false;
  }

  /** False if the read fails, as with too many tombstones. The range's parts are then scanned. */
  private boolean hasNoRows(TokenRange range) {
    return reads.get(keyspace ->
        scan.apply(range).next().handle((rows, failure) -> failure == null && rows.isEmpty()));
  }
}
