// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The copies at one place, as a read has found them. They stay in the bytes of their column, and
 * are decoded on demand. Immutable.
 */
public final class StoredCopies {
  /** The memory that a place takes in addition to its copies. */
  private static final int PLACE_BYTES = 256;

  /** The memory that a copy takes in addition to its cell. */
  private static final int INDEX_BYTES = Long.BYTES + Integer.BYTES;

  /** About the most memory that one copy takes. */
  public static final int MAX_COPY_BYTES = CopyFormat.MAX_BYTES + PLACE_BYTES;

  private final CopyPlace place;
  private final ByteBuffer column;

  /** In ascending order, in which Cassandra sends a map. */
  private final long[] keys;

  /** For each key, the index of its copy in the column. */
  private final int[] starts;

  /**
   * @param column a {@code map<bigint, blob>} of the native protocol: the number of cells, then
   *     each key and value after its length; {@code null} for an empty map
   */
  StoredCopies(CopyPlace place, @Nullable ByteBuffer column) {
    this.place = place;
    this.column = column == null ? ByteBuffer.allocate(Integer.BYTES) : column.slice();
    this.keys = new long[this.column.getInt(0)];
    this.starts = new int[keys.length];
    int cell = Integer.BYTES;
    for (int i = 0; i < keys.length; i++) {
      keys[i] = this.column.getLong(cell + Integer.BYTES);
      starts[i] = cell + 2 * Integer.BYTES + Long.BYTES;
      cell = starts[i] + length(i);
    }
  }

  /** A place without copies. */
  public static StoredCopies none(CopyPlace place) {
    return new StoredCopies(place, null);
  }

  private int length(int index) {
    return Math.max(0, column.getInt(starts[index] - Integer.BYTES));
  }

  CopyPlace place() {
    return place;
  }

  /** The number of copies, including removed ones. */
  public int size() {
    return keys.length;
  }

  /** The memory that the copies take. */
  public long bytes() {
    return PLACE_BYTES + column.limit() + (long) INDEX_BYTES * keys.length;
  }

  /** The batch's copy; null if it had not arrived, so that a later read may find it. */
  public @Nullable ByteBuffer find(LogEntry batch) {
    int index = Arrays.binarySearch(keys, CopyFormat.key(batch));
    return index < 0 ? null : column.slice(starts[index], length(index));
  }

  /** The batches that have intact copies, with this place and without their types and tags. */
  public List<LogEntry> batches() {
    List<LogEntry> batches = new ArrayList<>();
    for (int i = 0; i < keys.length; i++) {
      LogEntry batch = CopyFormat.batchOf(column.slice(starts[i], length(i)));
      if (batch != null) {
        batches.add(batch.copiedAt(place));
      }
    }
    return batches;
  }
}
