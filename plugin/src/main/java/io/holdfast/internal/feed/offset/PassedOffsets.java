// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import java.util.stream.LongStream;

/**
 * A subscription parks an event whose handler keeps failing, for a later replay. Its reader and
 * that replay must not both get the event. This class tells whether the reader is past it, by
 * comparing their {@linkplain io.holdfast.internal.feed.offset offsets}. An offset has a position
 * in each log, so the reader must be at least as far in all of them. For example, {@code 3:1.9,2.5}
 * has reached {@code 3:1.8,2.5}, but {@code 3:1.9,2.4} has not.
 */
public final class PassedOffsets {
  private PassedOffsets() {}

  /**
   * Whether a reader at an offset has certainly passed a parked event. False also if the offsets
   * alone do not tell.
   */
  public static boolean hasPassed(FeedOffset reader, ParkedEvent event) {
    int slice = FeedFilter.sliceOf(event.streamId());
    SliceRange eventSlice = new SliceRange(slice, slice);
    FeedPosition readerOffset = FeedPosition.of(InstanceSlices.within(reader, eventSlice));
    FeedPosition eventOffset = FeedPosition.of(InstanceSlices.within(event.offset(), eventSlice));
    if (!readerOffset.isKnown() || !eventOffset.isKnown()) {
      return false;
    }
    LogPositions needed = eventOffset.logPositions().orElseThrow();
    // One part of a split event is parked. The reader must be past it, or past the whole event.
    if (event.part().isPresent()) {
      if (readerOffset.usedParts(event.streamId(), eventOffset) > event.part().getAsInt()) {
        return true;
      }
      needed = afterWholeEvent(needed, event);
    }
    return hasReached(readerOffset.logPositions().orElseThrow(), needed);
  }

  /** Moves positions from just before an event to just after it, in the scan or in a log row. */
  private static LogPositions afterWholeEvent(LogPositions before, ParkedEvent event) {
    PositionInRow used = before.positionInRow();
    return used == null
        ? before.withStreams(new StreamPlace(event.streamId(), event.version()))
        : before.at(new PositionInRow(used.writer(), used.entry(), event.version()));
  }

  private static boolean hasReached(LogPositions reader, LogPositions event) {
    StreamPlace readerScan = reader.streams();
    StreamPlace eventScan = event.streams();
    if (readerScan != null) {
      // The reader still scans the streams. Only places in the same stream can be compared.
      return eventScan != null
          && readerScan.persistenceId().equals(eventScan.persistenceId())
          && readerScan.sequenceNr() >= eventScan.sequenceNr();
    }
    LongStream unfinishedLogs = reader.unfinished(reader.nextWriter() - 1);
    return reader.nextWriter() >= event.nextWriter()
        && unfinishedLogs.allMatch(
            writer -> reader.firstNeeded(writer) >= event.firstNeeded(writer))
        && hasReachedWithinRow(reader, event);
  }

  /** If both stand in the same log row, compares their entries, and then their events. */
  private static boolean hasReachedWithinRow(LogPositions reader, LogPositions event) {
    PositionInRow needed = event.positionInRow();
    if (needed == null
        || reader.firstNeeded(needed.writer()) > event.firstNeeded(needed.writer())) {
      return true;
    }
    PositionInRow used = reader.positionInRow();
    return used != null
        && used.writer() == needed.writer()
        && (used.entry() == needed.entry()
            ? used.sequenceNr() >= needed.sequenceNr()
            : used.entry() > needed.entry());
  }
}
