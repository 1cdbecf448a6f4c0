// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.StoredBatch;
import org.jspecify.annotations.Nullable;

/**
 * The settled part of a stream: the events after {@code deletedTo} up to {@code sequenceNr}.
 *
 * @param deletedTo events up to here are deleted; 0 for none
 * @param sequenceNr the highest sequence number that is settled; 0 for none
 * @param complete whether this includes everything that was acknowledged before the read began. If
 *     not, a claim or a suspected loss leaves the last batch in doubt: read again later
 * @param properties the data that the stream's actor keeps with the stream; {@code null} for
 *     nothing
 * @param inDoubt the last batch, if it is whole and in doubt; {@code null} otherwise
 * @param suspectedLoss a batch after the settled part that lacks data, and may or may not have been
 *     acknowledged; {@code null} for none
 */
public record SettledStream(
    long deletedTo,
    long sequenceNr,
    boolean complete,
    @Nullable String properties,
    Truncation truncation,
    @Nullable StoredBatch inDoubt,
    @Nullable LogEntry suspectedLoss) {
  static final SettledStream NOTHING = new SettledStream(0, 0, true, null, null);

  /** A stream without a truncation or a suspected loss. */
  public SettledStream(
      long deletedTo,
      long sequenceNr,
      boolean complete,
      @Nullable String properties,
      @Nullable StoredBatch inDoubt) {
    this(
        deletedTo,
        sequenceNr,
        complete,
        properties,
        Truncation.NONE,
        inDoubt,
        /* suspectedLoss= */ null);
  }

  /** The stream of this row, without a suspected loss. */
  static SettledStream of(
      StreamOwnership row, long sequenceNr, boolean complete, @Nullable StoredBatch inDoubt) {
    return new SettledStream(
        row.deletedTo(),
        sequenceNr,
        complete,
        row.properties(),
        row.truncation(),
        inDoubt,
        /* suspectedLoss= */ null);
  }

  SettledStream withSuspectedLoss(LogEntry batch) {
    return new SettledStream(
        deletedTo, sequenceNr, /* complete= */ false, properties, truncation, inDoubt, batch);
  }

  /** The stream after the log has shown where it ends: before the batch in doubt, or with it. */
  SettledStream resolvedAt(long end) {
    boolean isComplete = suspectedLoss == null;
    return new SettledStream(
        deletedTo, end, isComplete, properties, truncation, /* inDoubt= */ null, suspectedLoss);
  }

  /**
   * Returns this, for a reader that needs more than the settled part. Such a reader must not wait
   * for ever, because a new claim fails at a suspected loss.
   *
   * @throws DamageException if a loss is suspected
   */
  public SettledStream requireNoSuspectedLoss() {
    if (suspectedLoss != null) {
      throw LostBatches.suspicion(suspectedLoss);
    }
    return this;
  }
}
