// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

import java.util.List;

/**
 * A log row from which a reader has delivered batches that their writer had not published as
 * acknowledged. Other readers may have skipped them, so only the reader's offset can tell.
 *
 * @param last the reader has had the entries of the row up to this one, as far as its filter
 *     selects them
 * @param leftOut the indexes of the exceptions, ascending
 */
public record DecidedRow(EntryPlace last, List<Integer> leftOut) {
  public DecidedRow {
    leftOut = List.copyOf(leftOut);
  }

  public boolean includes(int index) {
    return index <= last.index() && !leftOut.contains(index);
  }
}
