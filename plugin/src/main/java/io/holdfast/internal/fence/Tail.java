// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.writerlog.StoredBatch;
import org.jspecify.annotations.Nullable;

/**
 * The last batch of a stream, as the header of one of its rows describes it. The batch's other rows
 * may be missing. Incomplete rows without a header name no batch, so the search skips them.
 *
 * @param batchFirstSequenceNr the first sequence number of the batch
 * @param sequenceNr the last sequence number of the batch; 0 if no row was found
 * @param headerlessTo the highest sequence number of the skipped rows; 0 for none
 * @param single the batch, if the row that was read is all of it and complete; else {@code null}
 * @param sizes an upper bound for the bytes of the stream's rows, as stored with the batch
 * @param author of the row that was read
 */
public record Tail(
    long batchFirstSequenceNr,
    long sequenceNr,
    long headerlessTo,
    @Nullable StoredBatch single,
    SizeBound sizes,
    Author author) {
  /** No row follows the head. */
  public static final Tail NONE = new Tail(0, 0);

  public Tail(long batchFirstSequenceNr, long sequenceNr) {
    this(batchFirstSequenceNr, sequenceNr, 0, null, SizeBound.NONE);
  }

  public Tail(
      long batchFirstSequenceNr,
      long sequenceNr,
      long headerlessTo,
      @Nullable StoredBatch single,
      SizeBound sizes) {
    this(batchFirstSequenceNr, sequenceNr, headerlessTo, single, sizes, Author.UNKNOWN);
  }

  /** Whether the batch is followed by rows that do not say which batch they belong to. */
  boolean hasHeaderlessRows() {
    return headerlessTo > sequenceNr;
  }
}
