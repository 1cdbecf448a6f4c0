// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.importing.IdListing.Fact;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The deletion and the snapshots of a persistence id in the old tables (the <em>source</em>).
 * {@link ImportRun} reads them just before {@link IdImport} reads the id's events.
 *
 * @param listed the result of the scan at the beginning of the run, which may be outdated by now
 * @param deletedTo the events up to here are deleted; 0 for none
 * @param snapshots their timestamps, by sequence number
 */
record Original(ListedId listed, long deletedTo, NavigableMap<Long, Long> snapshots) {
  /** Unless this is a retry, reads only the tables in which the listing has found the id. */
  static Original read(SourceTables tables, ListedId listed, boolean isRetry) {
    return new Original(
        listed,
        isRetry || listed.has(Fact.DELETION) ? tables.deletedTo(listed.id()) : 0,
        isRetry || listed.has(Fact.SNAPSHOT) || listed.has(Fact.TARGET_SNAPSHOT)
            ? tables.snapshotTimes(listed.id())
            : new TreeMap<>());
  }

  /**
   * Whether the source has neither events nor a record of their deletion. The old journal records a
   * deletion before it removes rows. So if rows have just vanished, the last read finds the record.
   */
  static boolean hasNoEvents(SourceTables tables, ListedId listed) {
    return listed.deletedTo() == 0
        && !tables.hasEvents(listed)
        && tables.deletedTo(listed.id()) == 0;
  }

  /**
   * The sequence number up to which a snapshot makes up for missing events; -1 for none.
   *
   * <p>Suppose that the listing found snapshot 100, and the application has saved snapshot 200
   * since. The result is 100: later events may only seem to be missing, in a partition that was
   * begun after the listing.
   */
  long coveredTo() {
    return Math.min(listed.latestSnapshot(), latestSnapshot());
  }

  /** The sequence number of the latest snapshot; -1 for none. */
  long latestSnapshot() {
    return snapshots.isEmpty() ? -1 : snapshots.lastKey();
  }

  /** Both limits are inclusive. */
  boolean hasSnapshot(long first, long last) {
    Long next = snapshots.ceilingKey(first);
    return next != null && next <= last;
  }
}
