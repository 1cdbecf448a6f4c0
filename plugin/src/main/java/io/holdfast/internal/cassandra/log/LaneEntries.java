// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * The entries of a log row, stored by {@linkplain Lanes lane}. An entry whose lane was not read is
 * replaced by one without events, which names that lane. So indexes, and with them offsets, are the
 * same for all readers. For example, a, b, c in the lanes 3, 7, 3 have the order [3, 7, 3], and the
 * cells 3: [a, c] and 7: [b]. A reader of lane 3 gets a, a placeholder, c.
 *
 * @param order a byte for each entry: its lane
 * @param cells one {@link LaneCell} for each lane, under the lane's first key, {@code key(lane, 0)}
 */
record LaneEntries(ByteBuffer order, Map<Long, ByteBuffer> cells) {
  /** The placeholder of each lane. No real entry has its last sequence number, -1 - lane. */
  private static final List<LogEntry> PLACEHOLDERS =
      IntStream.range(0, Lanes.COUNT)
          .mapToObj(lane -> new LogEntry("", 1, -1L - lane, 0, Set.of(), Set.of()))
          .toList();

  /** The lane of a placeholder, so that callers see which lanes a row lacks; -1 for others. */
  static int unreadLane(LogEntry entry) {
    return (int) Math.max(-1, -1 - entry.lastSequenceNr());
  }

  static LaneEntries encode(LogRow row) {
    ByteBuffer order = ByteBuffer.allocate(row.entries().size());
    Map<Integer, List<LogEntry>> byLane = new HashMap<>();
    for (LogEntry entry : row.entries()) {
      int lane = Lanes.of(entry.persistenceId());
      order.put((byte) lane);
      byLane.computeIfAbsent(lane, first -> new ArrayList<>()).add(entry);
    }
    Map<Long, ByteBuffer> cells = new TreeMap<>();
    byLane.forEach(
        (lane, entries) -> cells.put(Lanes.key(lane, 0), LaneCell.encode(entries, row.position())));
    return new LaneEntries(order.flip(), cells);
  }

  /** Whether each selected lane that has entries has its cell. */
  static boolean isComplete(ByteBuffer order, Cells cells, Lanes selected) {
    int usedLaneBits = 0;
    for (int i = order.position(); i < order.limit(); i++) {
      usedLaneBits |= 1 << order.get(i);
    }
    for (int lane = 0; lane < Lanes.COUNT; lane++) {
      boolean isUsed = (usedLaneBits & (1 << lane)) != 0;
      if (isUsed && selected.has(lane) && cells.find(Lanes.key(lane, 0)) == null) {
        return false;
      }
    }
    return true;
  }

  /** Throws {@link BufferUnderflowException} if a cell is malformed, or contradicts the order. */
  static List<LogEntry> decode(ByteBuffer order, Cells cells, UUID writer, long position) {
    List<List<LogEntry>> byLane = new ArrayList<>(Lanes.COUNT);
    for (int lane = 0; lane < Lanes.COUNT; lane++) {
      ByteBuffer cell = cells.find(Lanes.key(lane, 0));
      byLane.add(cell == null ? List.of() : LaneCell.decode(cell, writer, position));
    }
    int[] taken = new int[Lanes.COUNT];
    List<LogEntry> entries = new ArrayList<>(order.remaining());
    for (int i = order.position(); i < order.limit(); i++) {
      int lane = order.get(i);
      require(lane >= 0 && lane < Lanes.COUNT);
      List<LogEntry> read = byLane.get(lane);
      require(read.isEmpty() || taken[lane] < read.size());
      entries.add(read.isEmpty() ? PLACEHOLDERS.get(lane) : read.get(taken[lane]++));
    }
    for (int lane = 0; lane < Lanes.COUNT; lane++) {
      require(taken[lane] == byLane.get(lane).size());
    }
    return entries;
  }

  private static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw new BufferUnderflowException();
    }
  }
}
