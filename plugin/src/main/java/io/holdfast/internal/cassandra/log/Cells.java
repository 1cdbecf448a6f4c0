// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import com.datastax.oss.driver.api.core.cql.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cells of a {@code map<bigint, blob>}. Their values stay in the bytes of the answer.
 * Immutable.
 */
final class Cells {
  static final Cells NONE = new Cells(List.of());

  /** The memory that a cell takes in addition to its value. */
  private static final int CELL_BYTES = 32;

  /** In ascending order, in which Cassandra sends a map. */
  private final long[] keys;

  /** For each cell, the buffer that has its value. */
  private final ByteBuffer[] columns;

  private final int[] valueStarts;

  /**
   * @param maps in the native protocol: the number of cells, then each key and value after its
   *     length
   */
  Cells(List<ByteBuffer> maps) {
    int size = 0;
    for (ByteBuffer map : maps) {
      size += map.getInt(0);
    }
    keys = new long[size];
    columns = new ByteBuffer[size];
    valueStarts = new int[size];
    int next = 0;
    for (ByteBuffer map : maps) {
      int cellStart = Integer.BYTES;
      for (int end = next + map.getInt(0); next < end; next++) {
        keys[next] = map.getLong(cellStart + Integer.BYTES);
        columns[next] = map;
        valueStarts[next] = cellStart + 2 * Integer.BYTES + Long.BYTES;
        cellStart = valueStarts[next] + length(next);
      }
    }
  }

  /** Joins the columns {@code from} to before {@code to}: one map, or ascending ranges of it. */
  static Cells of(Row row, int from, int to) {
    List<ByteBuffer> maps = new ArrayList<>();
    for (int i = from; i < to; i++) {
      ByteBuffer map = row.getBytesUnsafe(i);
      if (map != null && map.hasRemaining()) {
        maps.add(map.slice());
      }
    }
    return maps.isEmpty() ? NONE : new Cells(maps);
  }

  private int length(int index) {
    return Math.max(0, columns[index].getInt(valueStarts[index] - Integer.BYTES));
  }

  int size() {
    return keys.length;
  }

  ByteBuffer value(int index) {
    return columns[index].slice(valueStarts[index], length(index));
  }

  Map<Long, ByteBuffer> toMap() {
    Map<Long, ByteBuffer> cells = new HashMap<>();
    for (int i = 0; i < keys.length; i++) {
      cells.put(keys[i], value(i));
    }
    return cells;
  }

  @Nullable ByteBuffer find(long key) {
    int index = Arrays.binarySearch(keys, key);
    return index < 0 ? null : value(index);
  }

  long bytes() {
    long bytes = 0;
    for (int i = 0; i < keys.length; i++) {
      bytes += CELL_BYTES + length(i);
    }
    return bytes;
  }
}
