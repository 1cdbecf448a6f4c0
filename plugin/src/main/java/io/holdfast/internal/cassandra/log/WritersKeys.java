// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import io.holdfast.internal.writerlog.TimeSkew;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The keys of the table {@code writers}, and those of its map {@code summary}. Entries have the
 * numbers from 1 on. In the reserved row before them, the map is the summary of the list, and its
 * keys are writer numbers. In an entry, its keys are the writer's {@link TimeSkew}. All values are
 * stored, and must never change.
 */
final class WritersKeys {
  static final long SUMMARY_NUMBER = 0;

  private static final long BUCKET_SIZE = 10_000;

  /** The CQL condition that selects the row of the summary. */
  static final String SUMMARY_ROW =
      "bucket = " + bucketOf(SUMMARY_NUMBER) + " AND number = " + SUMMARY_NUMBER;

  private WritersKeys() {}

  static long bucketOf(long number) {
    return number / BUCKET_SIZE;
  }

  /** The map of an entry. The lag, which must be above 0, is negated to tell it from the lead. */
  static Map<Long, UUID> encodeSkew(UUID writer, TimeSkew skew) {
    return new TreeMap<>(Map.of(-skew.lagSeconds(), writer, skew.leadSeconds(), writer));
  }

  /** A skew with another id is left from a deleted entry of this number, and does not count. */
  static TimeSkew decodeSkew(UUID writer, Map<Long, UUID> stored) {
    return stored.containsValue(writer)
        ? new TimeSkew(-Collections.min(stored.keySet()), Collections.max(stored.keySet()))
        : TimeSkew.UNKNOWN;
  }
}
