// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import io.holdfast.internal.errors.DamageException;
import java.util.Optional;

/**
 * Failures for acknowledged events that can no longer be read. This never happens while Cassandra
 * keeps what a quorum has stored. So it is reported, and no event is skipped.
 */
final class Damage {
  private static final String REMEDY =
      "Nothing was skipped. Repair the table events with 'nodetool repair --full' on every node and read again;"
          + " if that does not help, restore the partition from a backup (docs/operations/recovery.md, Damaged streams)";

  private Damage() {}

  /** A row that lacks some of the columns that it was written with. */
  static DamageException incomplete(String persistenceId, long sequenceNr, Object missing) {
    return failure(
        persistenceId,
        "event %s of '%s' is incomplete: its row lacks %s"
            .formatted(sequenceNr, persistenceId, missing));
  }

  /** A row that is not as it was written. */
  static DamageException changed(String persistenceId, long sequenceNr, String how) {
    return new DamageException(
        persistenceId,
        ("event %s of '%s' was changed after it was written: %s. Nothing was skipped. Restore the row from a backup"
                + " (docs/operations/recovery.md, Damaged streams)")
            .formatted(sequenceNr, persistenceId, how));
  }

  /** Sequence numbers that have no row, although no deletion explains this. */
  static DamageException gap(String persistenceId, long first, long last) {
    return failure(
        persistenceId,
        first == last
            ? "event %s of '%s' is missing, and was not deleted".formatted(first, persistenceId)
            : "events %s to %s of '%s' are missing, and were not deleted"
                .formatted(first, last, persistenceId));
  }

  /**
   * A row with a sequence number that was read already.
   *
   * @param lower the lower one of the two partitions; the other one is the next partition
   * @param deletion the statement that deletes the older rows, if it is known
   */
  static DamageException twice(
      String persistenceId, long sequenceNr, long lower, Optional<String> deletion) {
    String what =
        "event %s of '%s' stands in the partitions %s and %s"
            .formatted(sequenceNr, persistenceId, lower, lower + 1);
    return deletion.isEmpty()
        ? failure(persistenceId, what)
        : new DamageException(
            persistenceId,
            ("%s. The rows in partition %s are left of a batch that was never acknowledged, and no claim has cleared them. Delete them with consistency ALL, and read again: %s"
                    + " (docs/operations/recovery.md, Damaged streams)")
                .formatted(what, lower, deletion.get()));
  }

  private static DamageException failure(String persistenceId, String what) {
    return new DamageException(persistenceId, what + ". " + REMEDY);
  }
}
