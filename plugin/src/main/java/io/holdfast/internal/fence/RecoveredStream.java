// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.memory.SizeBound;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a stream after a recovery.
 *
 * @param highestSequenceNr the highest sequence number ever stored; 0 for a new stream
 * @param deletedTo events up to here are deleted; 0 for none
 * @param properties the data that the stream's actor keeps with the stream; {@code null} for
 *     nothing
 * @param epoch of the stream's owner; 0 while it has none
 * @param sizes limits the size of its rows, so that reads can reserve less memory
 * @param lastAuthor of the last batch that its owner has read or written, even an aborted one
 */
public record RecoveredStream(
    long highestSequenceNr,
    long deletedTo,
    @Nullable String properties,
    Truncation truncation,
    long epoch,
    SizeBound sizes,
    Author lastAuthor) {
  /** A stream without an owner. */
  public RecoveredStream(long highestSequenceNr, long deletedTo, @Nullable String properties) {
    this(highestSequenceNr, deletedTo, properties, Truncation.NONE, 0, SizeBound.NONE);
  }

  /** A stream whose last author is not known. */
  RecoveredStream(
      long highestSequenceNr,
      long deletedTo,
      @Nullable String properties,
      Truncation truncation,
      long epoch,
      SizeBound sizes) {
    this(highestSequenceNr, deletedTo, properties, truncation, epoch, sizes, Author.UNKNOWN);
  }

  /** Whether both have the same events and properties, whoever owns them. */
  public boolean hasContentOf(RecoveredStream other) {
    return highestSequenceNr == other.highestSequenceNr
        && deletedTo == other.deletedTo
        && Objects.equals(properties, other.properties)
        && truncation.equals(other.truncation);
  }
}
