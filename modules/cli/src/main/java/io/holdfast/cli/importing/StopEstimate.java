// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.importing.IdListing.Fact;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Estimates the time of the last run from the times of this one. Thread-safe. */
final class StopEstimate {
  private final LongAdder ids = new LongAdder();
  private final LongAdder imported = new LongAdder();
  private final LongAdder visits = new LongAdder();
  private final LongAdder idleVisits = new LongAdder();

  void listed(ListedId listed) {
    ids.increment();
    if (listed.has(Fact.IMPORTED)) {
      imported.increment();
    }
  }

  /**
   * Counts an id that was read by itself.
   *
   * @param isIdle whether an import found nothing to write. The next one may read that id again
   */
  void visited(boolean isIdle) {
    visits.increment();
    if (isIdle) {
      idleVisits.increment();
    }
  }

  /**
   * The seconds of a run that finds no change. An id that is not imported yet will cost twice as
   * much in the search, because it will be on both sides.
   */
  long seconds(long startNanos, long searchNanos, long visitNanos) {
    double search = 2.0 * (double) searchNanos / (1 + share(imported, ids));
    return (long)
        Math.ceil(
            ((double) startNanos + search + (double) visitNanos * share(idleVisits, visits)) / 1e9);
  }

  /** The milliseconds that each changed id adds; null if this run has read none. */
  @Nullable Long millisPerId(long visitNanos) {
    return visits.sum() == 0 ? null : 1 + TimeUnit.NANOSECONDS.toMillis(visitNanos / visits.sum());
  }

  private static double share(LongAdder part, LongAdder whole) {
    return part.doubleValue() / Math.max(1, whole.doubleValue());
  }
}
