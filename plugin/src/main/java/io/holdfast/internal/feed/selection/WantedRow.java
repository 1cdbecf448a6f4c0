// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import io.holdfast.feed.FeedOffset;
import java.util.List;

/**
 * The batches that a feed reader has selected from one row of a writer log, before their events are
 * fetched. It also computes each event's offset. A reader that scans the stored streams uses the
 * same form for one stream's events.
 *
 * @param after the offset after all these events
 * @param entries the selected entries, in order; at least one
 * @param copies how many of the row's batches are also cached as copies, which are fetched for the
 *     whole row at once. Unselected batches count, too; 0 if no selected batch has a copy
 */
public record WantedRow(
    Offsets offsets, FeedOffset after, List<SelectedEntry> entries, int copies) {
  public WantedRow(Offsets offsets, FeedOffset after, List<SelectedEntry> entries) {
    this(offsets, after, entries, 0);
  }

  /** Makes the offset after any event but the row's last. */
  public interface Offsets {
    FeedOffset after(SelectedEntry selected, long sequenceNr);
  }

  long events() {
    long events = 0;
    for (SelectedEntry selected : entries) {
      events += selected.events();
    }
    return events;
  }

  /**
   * The weight of this row in the limit for reading ahead. Unwanted copies count, too, so that
   * readers with different filters stay close enough to share pages.
   */
  public long size() {
    return Math.max(events(), Math.max(entries.size(), copies));
  }

  public boolean isLast(SelectedEntry selected) {
    return selected.index() == entries.get(entries.size() - 1).index();
  }

  public FeedOffset offsetAfter(SelectedEntry selected, long sequenceNr) {
    return isLast(selected) && sequenceNr == selected.entry().lastSequenceNr()
        ? after
        : offsets.after(selected, sequenceNr);
  }
}
