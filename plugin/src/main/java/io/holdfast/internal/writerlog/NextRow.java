// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static io.holdfast.internal.errors.Invariant.WHOLE_FEED;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Builds the next row of a writer's log. Besides its own batches, each row publishes two things for
 * the feed's readers, which this class collects between rows. Not thread-safe.
 *
 * <p><b>Outcomes of earlier rows.</b> A batch is logged before its outcome is known. The batches in
 * rows below {@code decidedTo} are acknowledged, except those in {@code voided}. If the second
 * batch of row 7 fails, row 8 has {@code voided = {7: [1]}}.
 *
 * <p><b>Dependencies on other logs.</b> {@code after} says how far readers must first read other
 * writers' logs, which keeps each stream in order. After taking over a stream whose last batch is
 * in row 40 of log B, it is {@code {B: 41}}.
 */
final class NextRow {

  /** The most other logs that a row names in {@code after}. */
  static final int MAX_AFTER = 1_000;

  private final Map<UUID, Long> after = new TreeMap<>();
  private final Map<Long, Set<Integer>> voided = new TreeMap<>();
  private long position = LogRow.FIRST_POSITION;

  /** The position after the last decided row that has entries. */
  private long decidedTo = LogRow.FIRST_POSITION;

  /** The value of {@code decidedTo} in the last row that was made. */
  private long publishedTo = LogRow.FIRST_POSITION;

  /** The log's time, which never goes back. */
  private Instant loggedAt = Instant.EPOCH;

  /** The time of the last row that was made, as it is stored. */
  private Instant lastRowAt = Instant.EPOCH;

  long position() {
    return position;
  }

  /** Advances the log's time to {@code now}, unless the clock has gone back, and returns it. */
  Instant advanceTime(Instant now) {
    loggedAt = now.isBefore(loggedAt) ? loggedAt : now;
    return loggedAt;
  }

  void dependOn(UUID log, long reached) {
    after.merge(log, reached, Math::max);
  }

  /** The dependencies that no row has published. */
  Map<UUID, Long> dependencies() {
    return Map.copyOf(after);
  }

  /** Whether the row can name all dependencies. Otherwise it must have no batches. */
  boolean namesAllDependencies() {
    return after.size() <= MAX_AFTER;
  }

  /** Records the outcome of a row whose batches have all ended. Rows must come in order. */
  void decide(OpenRow open) {
    assert open.isDecided() && open.row.position() >= decidedTo
        : WHOLE_FEED.violated(
            "rows become final in order, when all their batches are decided", this);
    if (!open.row.entries().isEmpty()) {
      decidedTo = open.row.position() + 1;
    }
    if (!open.voided.isEmpty()) {
      voided.put(open.row.position(), Set.copyOf(open.voided));
    }
  }

  /** Whether readers wait for an outcome that no row has published. */
  boolean hasOutcomes() {
    return decidedTo > publishedTo;
  }

  /**
   * Builds the row and advances the position. Retention may delete rows below {@code deletableTo}.
   */
  LogRow make(List<LogEntry> batches, boolean adopts, long deletableTo, Instant now) {
    assert batches.isEmpty() || namesAllDependencies()
        : WHOLE_FEED.violated("a row with batches names all logs that precede them", this);
    assert deletableTo <= position
        : WHOLE_FEED.violated("a row lets only earlier rows be deleted", this);
    LogRow row =
        new LogRow(
            position++,
            /* entries= */ adopts ? List.of() : batches,
            /* settledTo= */ decidedTo,
            voided,
            takeAfter(),
            /* adopted= */ adopts ? batches : List.of(),
            deletableTo,
            timeOfRow(now));
    voided.clear();
    publishedTo = decidedTo;
    lastRowAt = row.loggedAt().truncatedTo(ChronoUnit.MILLIS);
    return row;
  }

  /**
   * A row differs from the previous one in its outcomes or its time. If it is refused and emptied,
   * it would otherwise look like {@linkplain LogRow#mayBeFilled a repair's row}.
   */
  private Instant timeOfRow(Instant now) {
    if (!hasOutcomes()) {
      advanceTime(lastRowAt.plusMillis(1));
    }
    return advanceTime(now);
  }

  /** Takes as many positions as a row has room for. The rest goes into the next row. */
  private Map<UUID, Long> takeAfter() {
    Map<UUID, Long> taken = new TreeMap<>();
    Iterator<Map.Entry<UUID, Long>> all = after.entrySet().iterator();
    while (all.hasNext() && taken.size() < MAX_AFTER) {
      Map.Entry<UUID, Long> next = all.next();
      taken.put(next.getKey(), next.getValue());
      all.remove();
    }
    return taken;
  }

  /** All state but the time. */
  @Override
  public String toString() {
    return position + " " + decidedTo + " " + publishedTo + voided + after;
  }
}
