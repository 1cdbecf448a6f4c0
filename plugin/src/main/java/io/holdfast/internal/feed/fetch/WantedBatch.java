// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.fetch;

import io.holdfast.internal.feed.selection.SelectedEntry;
import io.holdfast.internal.feed.selection.WantedRow;

/**
 * A batch whose events a feed reader has yet to fetch. They are read either from their stream, or
 * from a <em>copy</em>: writers store small batches a second time, and one request fetches the
 * copies of a whole log row.
 *
 * @param row the log row that lists the batch
 * @param selected the batch's log entry, and the first event that is still wanted
 * @param copies its share of the cost of fetching the row's copies. If 4 batches of a row with 10
 *     copies are wanted, each costs 2.5. It is 0 if the batch is read from its stream
 */
public record WantedBatch(WantedRow row, SelectedEntry selected, double copies) {
  /**
   * Its weight, in events, in the limit for reading ahead. Its share of the row's copies counts
   * even if they are not fetched, so that readers with different filters keep the same pace.
   */
  public long size() {
    return Math.max(selected.events(), row.copies() / row.entries().size());
  }

  /** The events from a sequence number on, to be read from the stream. */
  public WantedBatch inStreamFrom(long sequenceNr) {
    return new WantedBatch(
        row,
        new SelectedEntry(
            selected.entry(), selected.index(), Math.max(selected.fromSequenceNr(), sequenceNr)),
        0);
  }
}
