// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import io.holdfast.feed.FeedOffset;
import java.util.List;

/**
 * Events that a reader wants, and that are read together: those of a log row, or those of a stream.
 *
 * @param after the offset after all of them
 * @param parts for each wanted entry, in order, the events that are still to read; at least one
 * @param copies how many entries of the log row have a <em>copy</em>, a cache of their events that
 *     is read for the whole row. Unwanted entries count, too; 0 if no part has one
 */
public record WantedRow(Offsets offsets, FeedOffset after, List<EntryPart> parts, int copies) {
  public WantedRow(Offsets offsets, FeedOffset after, List<EntryPart> parts) {
    this(offsets, after, parts, 0);
  }

  /** Makes the offset after any event but the row's last. */
  public interface Offsets {
    FeedOffset after(EntryPart part, long sequenceNr);
  }

  long events() {
    long events = 0;
    for (EntryPart part : parts) {
      events += part.events();
    }
    return events;
  }

  /**
   * The weight of this row in the limit for reading ahead. Unwanted copies count, too, so that
   * readers with different filters stay close enough to share pages.
   */
  public long size() {
    return Math.max(events(), Math.max(parts.size(), copies));
  }

  public boolean isLast(EntryPart part) {
    return part.index() == parts.get(parts.size() - 1).index();
  }

  public FeedOffset offsetAfter(EntryPart part, long sequenceNr) {
    return isLast(part) && sequenceNr == part.entry().lastSequenceNr()
        ? after
        : offsets.after(part, sequenceNr);
  }
}
