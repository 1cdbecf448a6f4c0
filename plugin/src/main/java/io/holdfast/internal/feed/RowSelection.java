// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.offset.UsedPart;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.MergedLogs.Taken;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Selects the entries that one reader wants of a row, and gives them their offsets. Not
 * thread-safe.
 */
record RowSelection(
    String storeId,
    EntryFilter filter,
    ReadingPositions positions,
    Clocks clocks,
    Measurements measurements) {
  /** Moves on behind a row. Empty if the reader wants nothing of it. */
  Optional<WantedRow> pass(Taken taken, OpenLogs logs) {
    measurements.add(Quantity.FEED_ROWS, 1);
    List<EntryPart> wanted = wanted(taken);
    if (wanted.isEmpty()) {
      logs.pass(taken);
      return Optional.empty();
    }
    if (measurements.isBound()) {
      measurements.add(
          Quantity.FEED_DELAY,
          Math.max(0, clocks.wall().millis() - taken.row().loggedAt().toEpochMilli()));
    }
    long writer = logs.numberOf(taken.writer());
    LogPositions before = positions.current();
    logs.pass(taken);
    EntryPart last = wanted.get(wanted.size() - 1);
    UsedPart lastEvent = new UsedPart(writer, last.index(), last.entry().lastSequenceNr());
    return Optional.of(
        new WantedRow(
            (part, sequenceNr) ->
                FeedPosition.of(before.at(new UsedPart(writer, part.index(), sequenceNr)))
                    .in(storeId),
            FeedPosition.afterRow(storeId, positions.current(), before.at(lastEvent)),
            wanted,
            copies(taken, wanted)));
  }

  private List<EntryPart> wanted(Taken taken) {
    UsedPart used = positions.usedPart();
    List<EntryPart> wanted = new ArrayList<>();
    taken.forEach(
        (entry, index) -> {
          long from = entry.firstSequenceNr();
          if (used != null && index <= used.entry()) {
            from = index < used.entry() ? Long.MAX_VALUE : used.sequenceNr() + 1;
          }
          if (filter.wants(entry, from)) {
            wanted.add(new EntryPart(entry, index, from));
          }
        });
    return wanted;
  }

  private static int copies(Taken taken, List<EntryPart> wanted) {
    int copies = 0;
    if (wanted.stream().anyMatch(part -> part.entry().copy() != null)) {
      for (LogEntry entry : taken.row().entries()) {
        copies += entry.copy() == null ? 0 : 1;
      }
    }
    return copies;
  }
}
