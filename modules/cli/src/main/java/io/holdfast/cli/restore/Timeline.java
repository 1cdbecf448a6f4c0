// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Compares the times in a backup with the time of the cut, which is by Cassandra's clock.
 *
 * <p>An event's own time may be imported, or come from an application's clock. So a batch gets its
 * age from its writer's log. It names the log's next position when it was sent: it was sent after
 * the rows before that position were made, and before all others. Its own time counts only if these
 * rows do not decide. Thread-safe once all clocks and rows are added.
 */
final class Timeline {
  /** The largest difference between clocks that causes no refusal. */
  static final Duration TOLERANCE = Duration.ofSeconds(1);

  private static final class Log {
    long oldTo;
    long earlyTo;
    long lateFrom = Long.MAX_VALUE;
    long oldSettledTo;
    long earlySettledTo;
  }

  private static final Log NO_ROWS = new Log();

  private final long cutMillis;
  private final Map<UUID, Long> leadMillis = new ConcurrentHashMap<>();
  private final Map<UUID, Log> logs = new ConcurrentHashMap<>();

  Timeline(Instant cut) {
    this.cutMillis = cut.toEpochMilli();
  }

  Instant cut() {
    return Instant.ofEpochMilli(cutMillis);
  }

  /** Records how far a writer's clock is ahead of Cassandra's. Call it before {@link #addRow}. */
  void addClock(UUID writer, long aheadMillis) {
    leadMillis.put(writer, aheadMillis);
  }

  /** Takes the rows of a log in any order, but from one thread at a time. */
  void addRow(UUID writer, long position, long settledTo, long loggedMillis) {
    Log log = logs.computeIfAbsent(writer, id -> new Log());
    Age age = byWriter(writer, loggedMillis);
    if (age == Age.LATE) {
      log.lateFrom = Math.min(log.lateFrom, position);
      return;
    }
    log.earlyTo = Math.max(log.earlyTo, position);
    log.earlySettledTo = Math.max(log.earlySettledTo, settledTo);
    if (age == Age.OLD) {
      log.oldTo = Math.max(log.oldTo, position);
      log.oldSettledTo = Math.max(log.oldSettledTo, settledTo);
    }
  }

  /** The age of a time by Cassandra's clock. */
  Age of(long millis) {
    if (millis > cutMillis) {
      return Age.LATE;
    }
    return millis > cutMillis - TOLERANCE.toMillis() ? Age.RECENT : Age.OLD;
  }

  Age byWriter(UUID writer, long millis) {
    return of(millis - leadMillis.getOrDefault(writer, 0L));
  }

  /** When a batch was sent. Its position is 0 if its writer had no log. */
  Age ofBatch(UUID writer, long logPosition, long ownMillis) {
    Log log = logs.getOrDefault(writer, NO_ROWS);
    if (logPosition > 0 && logPosition <= log.earlyTo) {
      return logPosition <= log.oldTo ? Age.OLD : Age.RECENT;
    }
    return logPosition > log.lateFrom ? Age.LATE : byWriter(writer, ownMillis);
  }

  /** When a later row showed the entries at a position as acknowledged. */
  Age ofAcknowledgement(UUID writer, long position) {
    Log log = logs.getOrDefault(writer, NO_ROWS);
    if (position < log.earlySettledTo) {
      return position < log.oldSettledTo ? Age.OLD : Age.RECENT;
    }
    return Age.LATE;
  }

  boolean hasLateRows(UUID writer) {
    return logs.getOrDefault(writer, NO_ROWS).lateFrom < Long.MAX_VALUE;
  }
}
