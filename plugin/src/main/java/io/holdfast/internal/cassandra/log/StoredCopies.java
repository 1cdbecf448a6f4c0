// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The copies of batches in one row of the {@link EventCopiesTable} (a place), as a read has found
 * them. They stay in the bytes of their column, and are decoded on demand. Immutable.
 */
public final class StoredCopies {
  /** The memory that a place takes in addition to its copies. */
  private static final int PLACE_BYTES = 256;

  /** About the most memory that one copy takes. */
  public static final int MAX_COPY_BYTES = CopyFormat.MAX_BYTES + PLACE_BYTES;

  private final CopyPlace place;
  private final Cells former;
  private final Cells byLane;

  /** The {@code former} copies were written before schema version 9 */
  StoredCopies(CopyPlace place, Cells former, Cells byLane) {
    this.place = place;
    this.former = former;
    this.byLane = byLane;
  }

  public static StoredCopies none(CopyPlace place) {
    return new StoredCopies(place, Cells.NONE, Cells.NONE);
  }

  CopyPlace place() {
    return place;
  }

  /** The number of copies, including removed ones. */
  public int size() {
    return former.size() + byLane.size();
  }

  public long bytes() {
    return PLACE_BYTES + former.bytes() + byLane.bytes();
  }

  /** The batch's copy; null if it had not arrived, so that a later read may find it. */
  public @Nullable ByteBuffer find(LogEntry batch) {
    ByteBuffer copy = byLane.find(CopyFormat.laneKey(batch));
    return copy == null ? former.find(CopyFormat.key(batch)) : copy;
  }

  /** The batches that have intact copies, with this place and without their types and tags. */
  public List<LogEntry> batches() {
    List<LogEntry> batches = new ArrayList<>();
    for (int i = 0; i < size(); i++) {
      LogEntry batch =
          CopyFormat.batchOf(i < former.size() ? former.value(i) : byLane.value(i - former.size()));
      if (batch != null) {
        batches.add(batch.copiedAt(place));
      }
    }
    return batches;
  }
}
