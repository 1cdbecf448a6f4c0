// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import com.datastax.oss.driver.api.core.DriverException;
import io.holdfast.chaos.app.Diary;
import io.holdfast.chaos.history.HistoryWriter;
import io.holdfast.chaos.history.Observation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the state of the writer logs and of kept deletions when all faults are repaired.
 *
 * @param retentionMillis how long log rows have to be kept
 */
record FinalInspection(Tables tables, long retentionMillis, Progress progress) {
  /** Logs are closed after three minutes of silence. */
  private static final Duration OVERDUE = Duration.ofMinutes(5);

  /** How long to wait for overdue logs, whose sweeps may have failed under faults. */
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final int PAUSE_MILLIS = 2_000;

  void run(List<String> actors, HistoryWriter history) throws InterruptedException {
    Instant silentSince = Instant.now().minus(OVERDUE);
    long began = System.nanoTime();
    while (true) {
      boolean isLate = System.nanoTime() - began > LIMIT.toNanos();
      try {
        List<Tables.Writer> writers = tables.writers();
        if (isLate
            || writers.stream()
                .noneMatch(one -> state(one, silentSince) == Observation.LogState.OVERDUE)) {
          List<Observation> all = new ArrayList<>();
          writers.forEach(writer -> all.add(log(writer, state(writer, silentSince))));
          actors.stream()
              .filter(id -> id.startsWith(Diary.PREFIX))
              .forEach(id -> all.add(new Observation.Erased(id, tables.erasedTo(id))));
          all.forEach(history::observed);
          return;
        }
        progress.sayIfSilent("waiting until the logs of dead writers are closed");
      } catch (DriverException e) {
        if (isLate) {
          throw e;
        }
        progress.sayIfSilent("the tables cannot be read yet: " + e);
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  private static Observation.LogState state(Tables.Writer writer, Instant silentSince) {
    if (writer.end() > 0) {
      return writer.closed() ? Observation.LogState.CLOSED : Observation.LogState.ENDED;
    }
    return writer.heartbeat().isBefore(silentSince)
        ? Observation.LogState.OVERDUE
        : Observation.LogState.OPEN;
  }

  /**
   * Retention goes on meanwhile, so the beginning is read after the rows. An open log may have gaps
   * among its rows in flight, so only the row at its beginning is required.
   */
  private Observation log(Tables.Writer writer, Observation.LogState state) {
    BitSet rows = tables.positions(writer);
    Tables.Begin begin = tables.begin(writer);
    int first = Math.toIntExact(begin.position());
    int absent = rows.nextClearBit(first);
    boolean isNeeded =
        writer.end() > 0
            ? absent < writer.end()
            : first > 1 && absent == first && absent < rows.length();
    return new Observation.Log(
        writer.number(),
        state,
        first - 1L - rows.get(0, first).cardinality(),
        isNeeded ? absent : 0,
        earlyMillis(begin.loggedAt()));
  }

  /**
   * Retention takes the time from a heartbeat, so it cannot have used a later one than the latest.
   */
  private long earlyMillis(@Nullable Instant loggedAt) {
    if (loggedAt == null) {
      return 0;
    }
    Instant latest =
        tables.writers().stream()
            .map(Tables.Writer::heartbeat)
            .max(Comparator.naturalOrder())
            .orElseThrow();
    return Math.max(
        0, retentionMillis - Math.max(0, Duration.between(loggedAt, latest).toMillis()));
  }
}
