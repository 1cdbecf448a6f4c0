// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.fetch;

import io.holdfast.internal.feed.selection.EntryPart;
import io.holdfast.internal.feed.selection.WantedRow;

/**
 * A batch whose events a reader has yet to read.
 *
 * @param copies its share of the copies that a read of its row brings in; 0 if it is read from its
 *     stream
 */
public record WantedBatch(WantedRow row, EntryPart part, double copies) {
  /** How far this batch takes its reader ahead, see {@link WantedRow#size}. */
  public long size() {
    return Math.max(part.events(), row.copies() / row.parts().size());
  }

  /** The events from a sequence number on, to be read from the stream. */
  public WantedBatch inStreamFrom(long sequenceNr) {
    return new WantedBatch(
        row,
        new EntryPart(part.entry(), part.index(), Math.max(part.fromSequenceNr(), sequenceNr)),
        0);
  }
}
