// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A row of one writer's log. Each entry stands for a batch that is stored; an <em>early</em> entry,
 * for a single event that may be in flight. A later row <em>decides</em> the entries: each is
 * acknowledged or void. The row is then <em>final</em>. A row without entries is final immediately.
 *
 * @param position 1, 2, 3, … without gaps
 * @param entries the batches of one round
 * @param settledTo all rows below this position are decided by this row or by an earlier one
 * @param voided the entries that were not acknowledged, of the rows that this one decides: their
 *     indexes, by the row's position
 * @param after for other writers' logs, the position that a reader must have reached before it
 *     takes this row
 * @param adopted batches that a claim logs again, oldest first; only in a row without entries
 * @param deletableTo no batch of this writer needs a row below this position any more, so {@link
 *     LogDeletion} may delete them; 0 if the row is of an earlier build, which cannot tell
 * @param loggedAt when the row was made, by its writer's clock but never before the previous row;
 *     readers search by it, and {@link LogDeletion} goes by it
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
   * Whether this may stand for a lost row. A repair's empty rows repeat the previous one, or have
   * no time.
   */
  public boolean mayBeFilled(@Nullable LogRow previous) {
    boolean repeats =
        previous != null && settledTo == previous.settledTo && loggedAt.equals(previous.loggedAt);
    return entries.isEmpty() && adopted.isEmpty() && (repeats || loggedAt.equals(Instant.EPOCH));
  }
}
