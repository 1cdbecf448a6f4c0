// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.importing.IdListing.Fact;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how long the application must stop for the last import, from the times of this run.
 * That import connects, lists all ids, and visits those without a fingerprint. Its listing takes
 * longer than this run's, because the target then has more ids. Thread-safe.
 *
 * <p>The time of a listing is taken to be proportional to its <em>work</em>: 1 for each event of
 * the source, and 5 for each id on each side that has it.
 *
 * <p>For example, a first run scans the keys of (<em>lists</em>) 1,000 ids with 20 events each in
 * 10 s. Its work is 1,000 × (5 + 20) = 25,000. The next run also finds these ids in Holdfast (the
 * <em>target</em>), which adds 1,000 × 5. So its listing will take 12 s. {@link ImportRun} puts the
 * estimate into the report.
 */
final class StopEstimate {
  /** The work of listing an id on one side. The unit of work is the listing of one event. */
  private static final int ID_WORK = 5;

  private final DoubleAdder work = new DoubleAdder();

  /** The work for ids that the next run will list in the target, too. */
  private final DoubleAdder comingWork = new DoubleAdder();

  private final LongAdder visits = new LongAdder();

  void listed(ListedId listed) {
    long events = Math.max(0, listed.rows().highest() - listed.deletedTo());
    work.add(ID_WORK + (double) events);
    boolean isInTarget = listed.has(Fact.IMPORTED);
    if (isInTarget) {
      work.add(ID_WORK);
    } else {
      comingWork.add(ID_WORK);
    }
  }

  /**
   * Counts an id whose events were read, because no {@linkplain Fingerprints fingerprint} spared
   * that.
   */
  void visited() {
    visits.increment();
  }

  /**
   * The time for the ids that have got no fingerprint, so that the next run reads them again.
   *
   * @param visitNanos the time of all visits of this run
   * @param fingerprints how many this run has stored
   */
  long repeatedNanos(long visitNanos, long fingerprints) {
    long nanosPerVisit = visitNanos / Math.max(1, visits.sum());
    long repeatedVisits = Math.max(0, visits.sum() - fingerprints);
    return nanosPerVisit * repeatedVisits;
  }

  /** The seconds of a run that finds no change. */
  long seconds(long connectNanos, long listingNanos, long repeatedNanos) {
    double nextListingNanos =
        (double) listingNanos * (1 + comingWork.sum() / Math.max(1, work.sum()));
    return (long) Math.ceil(((double) (connectNanos + repeatedNanos) + nextListingNanos) / 1e9);
  }

  /** The milliseconds that each changed id adds; null if this run has read none. */
  @Nullable Long millisPerId(long visitNanos) {
    return visits.sum() == 0 ? null : 1 + TimeUnit.NANOSECONDS.toMillis(visitNanos / visits.sum());
  }
}
