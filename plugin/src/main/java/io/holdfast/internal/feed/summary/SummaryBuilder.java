// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.summary;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.cassandra.log.StoredSummary;
import io.holdfast.internal.cassandra.log.Varints;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Collects consecutive rows of a log, and encodes their {@link Summary}. Not thread-safe. */
final class SummaryBuilder {
  /** A stretch ends when it lists this many rows and dependencies, in some 400 KB at most. */
  private static final int FULL = 32_768;

  private record Dependency(int row, UUID log, long position) {}

  private final long from;
  private final Map<Integer, Map<Long, List<Integer>>> rowsByCellAndKey = new HashMap<>();
  private final List<Integer> filledRows = new ArrayList<>();
  private final List<Dependency> dependencies = new ArrayList<>();
  private final Map<UUID, Long> highestDependencies = new HashMap<>();
  private @Nullable LogRow last;
  private int rows;
  private int entries;
  private int size;

  /** Takes the row before the stretch, if that exists. */
  SummaryBuilder(long from, @Nullable LogRow before) {
    this.from = from;
    this.last = before;
  }

  long end() {
    return from + rows;
  }

  boolean isEmpty() {
    return rows == 0;
  }

  boolean isFull() {
    return size >= FULL
        || rows == StoredSummary.MAX_ROWS
        || end() == StoredSummary.sectionEnd(from);
  }

  SummaryBuilder next() {
    return new SummaryBuilder(end(), last);
  }

  void add(LogRow row) {
    for (LogEntry entry : row.entries().isEmpty() ? row.adopted() : row.entries()) {
      SummaryKeys.forEach(entry, key -> list(SummaryKeys.cellOf(key), key));
      list(SummaryKeys.SLICES_CELL, SummaryKeys.ofSlice(entry));
      entries++;
    }
    new TreeMap<>(row.after()).forEach(this::dependOn);
    if (row.mayBeFilled(last)) {
      filledRows.add(rows);
    }
    last = row;
    rows++;
  }

  private void dependOn(UUID log, long position) {
    if (position > highestDependencies.getOrDefault(log, 0L)) {
      highestDependencies.put(log, position);
      dependencies.add(new Dependency(rows, log, position));
      size++;
    }
  }

  private void list(int cell, long key) {
    List<Integer> listed =
        rowsByCellAndKey
            .computeIfAbsent(cell, first -> new HashMap<>())
            .computeIfAbsent(key, first -> new ArrayList<>(1));
    if (listed.isEmpty() || listed.get(listed.size() - 1) != rows) {
      listed.add(rows);
      size++;
    }
  }

  StoredSummary build() {
    Map<Long, ByteBuffer> cells = new HashMap<>();
    ByteBuffer buffer = ByteBuffer.allocate((4 + size + filledRows.size()) * 3 * Varints.MAX_BYTES);
    long usedCells = 0;
    for (var cell : rowsByCellAndKey.entrySet()) {
      new TreeMap<>(cell.getValue()).forEach((key, listed) -> putRows(buffer.putLong(key), listed));
      cells.put((long) cell.getKey(), takeWithChecksum(buffer));
      usedCells |= 1L << cell.getKey();
    }
    Varints.put(buffer.putLong(usedCells), requireNonNull(last).loggedAt().toEpochMilli(), entries);
    putRows(buffer, filledRows);
    for (Dependency one : dependencies) {
      buffer
          .putLong(one.log().getMostSignificantBits())
          .putLong(one.log().getLeastSignificantBits());
      Varints.put(buffer, one.row(), one.position());
    }
    cells.put(Summary.HEADER_CELL, takeWithChecksum(buffer));
    return new StoredSummary(from, end(), cells);
  }

  private static void putRows(ByteBuffer buffer, List<Integer> listed) {
    Varints.put(buffer, listed.size());
    int previous = 0;
    for (int row : listed) {
      Varints.put(buffer, row - previous);
      previous = row;
    }
  }

  private static ByteBuffer takeWithChecksum(ByteBuffer buffer) {
    ByteBuffer cell = ByteBuffer.allocate(Integer.BYTES + buffer.flip().remaining());
    cell.putInt(Summary.checksum(buffer)).put(buffer);
    buffer.clear();
    return cell.flip();
  }
}
