// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.snapshots;

/** Selects snapshots of a persistent actor. All limits are inclusive; times count from 1970. */
public record SnapshotCriteria(
    long minSequenceNr, long maxSequenceNr, long minTimestampMillis, long maxTimestampMillis) {

  static SnapshotCriteria at(long sequenceNr) {
    return between(sequenceNr, sequenceNr);
  }

  public static SnapshotCriteria between(long minSequenceNr, long maxSequenceNr) {
    return new SnapshotCriteria(minSequenceNr, maxSequenceNr, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  /** Selects those of the snapshots that are below a sequence number. */
  public SnapshotCriteria below(long sequenceNr) {
    return new SnapshotCriteria(
        minSequenceNr,
        Math.min(maxSequenceNr, sequenceNr - 1),
        minTimestampMillis,
        maxTimestampMillis);
  }

  /** Whether the timestamp matters. Every timestamp is above 0. */
  boolean hasTimeBounds() {
    return minTimestampMillis > 0 || maxTimestampMillis < Long.MAX_VALUE;
  }

  boolean matchesTimestamp(long timestampMillis) {
    return minTimestampMillis <= timestampMillis && timestampMillis <= maxTimestampMillis;
  }
}
