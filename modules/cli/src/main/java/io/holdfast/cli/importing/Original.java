// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.importing.IdListing.Fact;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * An id in the source, without its events. It is read before them.
 *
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

  /** The end of the events for which a snapshot can stand; see {@link ListedId#latestSnapshot}. */
  long coveredTo() {
    return Math.min(listed.latestSnapshot(), latestSnapshot());
  }

  /** -1 for none. */
  long latestSnapshot() {
    return snapshots.isEmpty() ? -1 : snapshots.lastKey();
  }

  /** Both limits are inclusive. */
  boolean hasSnapshot(long first, long last) {
    Long next = snapshots.ceilingKey(first);
    return next != null && next <= last;
  }
}
