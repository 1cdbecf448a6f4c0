// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.paging;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.cassandra.events.EventRanges.Part;
import io.holdfast.internal.cassandra.events.EventRanges.StreamRange;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.feed.fetch.WantedBatch;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.PositionInRow;
import io.holdfast.internal.feed.selection.SelectedEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Plans the reads for one page of the feed, and puts their results back into the feed's order.
 * Consecutive batches of a stream are merged into one range, which saves requests. A batch needs no
 * read if its events were already found in a <em>copy</em>, the cache of small batches.
 *
 * <p>For example, events 1–2 of stream a, 7 of b, and 3 of a become the {@link #ranges} a:1–3 and
 * b:7. If only the first range fits into memory, the {@link #page} has a:1–2. Its rest is b:7 and
 * a:3, because a:3 must not overtake b:7.
 */
final class PagePlan {
  /**
   * The events up to the first one that was not read.
   *
   * @param events without those that the filter excludes
   * @param bytes their size
   * @param rest the batches from there on
   * @param deleted the number of deleted events that were passed
   */
  record Page(List<FeedRow> events, long bytes, List<WantedBatch> rest, long deleted) {}

  private static final Part UNREAD = new Part(List.of(), /* readTo= */ 0, /* deletedTo= */ 0);

  private final List<WantedBatch> batches;
  private final List<@Nullable List<EventRow>> copies;
  private final List<StreamRange> ranges = new ArrayList<>();

  /** For each batch without a copy, the index of its range. */
  private final int[] rangeOf;

  /** {@code copies} has each batch's copied events, or null. It is empty if no batch has a copy. */
  PagePlan(List<WantedBatch> batches, List<@Nullable List<EventRow>> copies) {
    this.batches = batches;
    this.copies = copies;
    this.rangeOf = new int[batches.size()];
    Map<String, Integer> lastRanges = new HashMap<>();
    for (int i = 0; i < batches.size(); i++) {
      if (copyOf(i) == null) {
        rangeOf[i] = addToRanges(batches.get(i).selected(), lastRanges);
      }
    }
  }

  private @Nullable List<EventRow> copyOf(int batch) {
    return copies.isEmpty() ? null : copies.get(batch);
  }

  private int addToRanges(SelectedEntry selected, Map<String, Integer> lastRanges) {
    String id = selected.entry().persistenceId();
    long to = selected.entry().lastSequenceNr();
    Integer last = lastRanges.get(id);
    if (last != null && ranges.get(last).to() + 1 == selected.fromSequenceNr()) {
      ranges.set(last, new StreamRange(id, ranges.get(last).from(), to));
      return last;
    }
    lastRanges.put(id, ranges.size());
    ranges.add(new StreamRange(id, selected.fromSequenceNr(), to));
    return ranges.size() - 1;
  }

  List<StreamRange> ranges() {
    return ranges;
  }

  /** The rows that were read for a batch: its copy, or the beginning of its range. */
  private Part sourceOf(int batch, List<Part> readOfRanges) {
    List<EventRow> copy = copyOf(batch);
    if (copy != null) {
      return new Part(
          copy, batches.get(batch).selected().entry().lastSequenceNr(), /* deletedTo= */ 0);
    }
    return rangeOf[batch] < readOfRanges.size() ? readOfRanges.get(rangeOf[batch]) : UNREAD;
  }

  /** Collects the events in the order of the batches, up to the first one that was not read. */
  Page page(List<Part> readOfRanges, FeedFilter filter) {
    List<FeedRow> events = new ArrayList<>();
    long bytes = 0;
    long deleted = 0;
    boolean isOneTag = PositionInRow.isOneTag(filter);
    int lastMatched = -1; // the batch of the last event
    int[] nextRowOfRange = new int[ranges.size()]; // A range's batches take its rows in turn.
    for (int i = 0; i < batches.size(); i++) {
      WantedBatch batch = batches.get(i);
      long first = batch.selected().fromSequenceNr();
      long last = batch.selected().entry().lastSequenceNr();
      Part source = sourceOf(i, readOfRanges);
      boolean isInRange = copyOf(i) == null;
      int next = isInRange ? nextRowOfRange[rangeOf[i]] : 0;
      while (next < source.rows().size() && source.rows().get(next).sequenceNr() <= last) {
        EventRow event = source.rows().get(next++);
        if (event.sequenceNr() >= first
            && filter.includes(event.persistenceId(), event.type(), event.tags())) {
          events.add(
              new FeedRow(event, batch.row().offsetAfter(batch.selected(), event.sequenceNr())));
          bytes += event.sizeInBytes();
          lastMatched = i;
        }
      }
      long lastDeleted = Math.min(last, source.deletedTo());
      deleted += Math.max(0, lastDeleted - first + 1);
      if (source.readTo() < last) {
        List<WantedBatch> rest = new ArrayList<>(batches.subList(i, batches.size()));
        rest.set(0, batch.inStreamFrom(source.readTo() + 1)); // only its unread events
        return new Page(events, bytes, rest, deleted);
      } else if (isInRange) {
        nextRowOfRange[rangeOf[i]] = next;
      }
      if (isOneTag && lastMatched == i && batch.row().isLast(batch.selected())) {
        flagLastMatch(events);
      }
    }
    return new Page(events, bytes, List.of(), deleted);
  }

  /**
   * Notes in the last event's offset that its log row has no further match for the reader's tag.
   */
  private static void flagLastMatch(List<FeedRow> events) {
    FeedRow event = events.remove(events.size() - 1);
    events.add(new FeedRow(event.row(), FeedPosition.of(event.offset()).asLastMatch()));
  }
}
