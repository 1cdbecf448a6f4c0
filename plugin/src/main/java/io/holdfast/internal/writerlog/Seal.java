// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * A writer's own record that it has ended in order. It begins no more operations. For each stream
 * that the seal {@linkplain #covers covers}, it has completed its claim, all its batches are
 * acknowledged and logged, and its transactions are decided. A seal never changes.
 *
 * @param logEnd the first position of the writer's log without a row; {@link StoredBatch#UNLOGGED}
 *     if it kept no log
 * @param after the {@link LogRow#after} of its last claims, which no row has published: how far
 *     readers must have read the log of each former owner
 * @param doubts the {@link String#hashCode} of each persistence id that it left in doubt
 */
public record Seal(long logEnd, Map<UUID, Long> after, Set<Integer> doubts) {
  public Seal {
    after = Map.copyOf(after);
    doubts = Set.copyOf(doubts);
  }

  /** Whether the writer left nothing of the stream in doubt. A hash collision answers no. */
  public boolean covers(String persistenceId) {
    return !doubts.contains(persistenceId.hashCode());
  }

  public boolean hasLog() {
    return logEnd != StoredBatch.UNLOGGED;
  }

  public boolean hasRows() {
    return logEnd > LogRow.FIRST_POSITION;
  }
}
