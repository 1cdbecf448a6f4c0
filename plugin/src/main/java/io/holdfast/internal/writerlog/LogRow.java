// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A row of one writer's log, from which the feed is read. Each entry stands for a batch of events.
 * The batch is already stored, unless it is a single event, which may still be in flight.
 *
 * <p>When the row is written, it is not yet known whether its batches will be acknowledged. A later
 * row says so, in {@code settledTo} and {@code voided}, and readers wait for that. A row without
 * entries needs no later row.
 *
 * @param position 1, 2, 3, … without gaps
 * @param entries the batches that this row records
 * @param settledTo the outcomes of all rows below this position are in this row or an earlier one
 * @param voided the entries of earlier rows that were not acknowledged: their indexes, by row
 *     position
 * @param after for other writers' logs, the position that a reader must reach before it takes this
 *     row
 * @param adopted a previous owner's batches that are logged again after a takeover, oldest first;
 *     only in a row without entries
 * @param deletableTo {@link LogDeletion} may delete the rows below this position; 0 in rows of
 *     earlier releases
 * @param loggedAt when the row was made, by its writer's clock but never before the previous row;
 *     searches by time and retention use it
 */
public record LogRow(
    long position,
    List<LogEntry> entries,
    long settledTo,
    Map<Long, Set<Integer>> voided,
    Map<UUID, Long> after,
    List<LogEntry> adopted,
    long deletableTo,
    Instant loggedAt) {
  public static final long FIRST_POSITION = 1;

  /**
   * The most bytes of entries in a row, as {@link LogEntry#sizeInBytes} counts them. Only a single
   * entry may be larger.
   */
  public static final int MAX_BYTES = 256 << 10;

  public LogRow {
    entries = List.copyOf(entries);
    voided = Map.copyOf(voided);
    after = Map.copyOf(after);
    adopted = List.copyOf(adopted);
  }

  public LogRow withoutBatches() {
    return new LogRow(
        position, List.of(), settledTo, voided, after, List.of(), deletableTo, loggedAt);
  }

  /**
   * Whether this may be a placeholder that a repair wrote for a lost row. Such a row is empty, and
   * either repeats the previous row's values or has no time.
   */
  public boolean mayBeFilled(@Nullable LogRow previous) {
    boolean repeats =
        previous != null && settledTo == previous.settledTo && loggedAt.equals(previous.loggedAt);
    return entries.isEmpty() && adopted.isEmpty() && (repeats || loggedAt.equals(Instant.EPOCH));
  }
}
