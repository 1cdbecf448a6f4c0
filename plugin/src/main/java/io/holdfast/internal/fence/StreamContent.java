// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static io.holdfast.internal.errors.Invariant.NOTHING_LOST;

import io.holdfast.internal.criteria.Truncation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The extent of a stream and its properties, as its owner knows them.
 *
 * @param deletedTo events up to here are recorded as deleted
 * @param purgedTo their rows are removed up to here; below {@code deletedTo} while a deletion is
 *     incomplete
 * @param properties the data that the stream's actor keeps with the stream
 */
record StreamContent(
    long highestSequenceNr,
    long deletedTo,
    long purgedTo,
    @Nullable String properties,
    Truncation truncation) {
  static final StreamContent EMPTY = new StreamContent(0, 0, 0, null, Truncation.NONE);

  StreamContent {
    assert purgedTo <= deletedTo && deletedTo <= highestSequenceNr
        : NOTHING_LOST.violated(
            "purgedTo <= deletedTo <= highestSequenceNr",
            List.of(purgedTo, deletedTo, highestSequenceNr));
  }

  /** The content of a stream whose last deletion is complete. */
  static StreamContent of(StreamOwnership row, long highestSequenceNr) {
    return new StreamContent(
        highestSequenceNr, row.deletedTo(), row.deletedTo(), row.properties(), row.truncation());
  }

  StreamContent withHighest(long sequenceNr) {
    return new StreamContent(sequenceNr, deletedTo, purgedTo, properties, truncation);
  }

  StreamContent withPurgedTo(long sequenceNr) {
    return new StreamContent(highestSequenceNr, deletedTo, sequenceNr, properties, truncation);
  }
}
