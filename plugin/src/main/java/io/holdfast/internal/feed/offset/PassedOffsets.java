// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import java.util.stream.LongStream;

/** Compares offsets as far as they have an order. */
public final class PassedOffsets {
  private PassedOffsets() {}

  /**
   * Whether a reader at an offset has certainly passed a parked event. False also if the offsets
   * alone do not tell.
   */
  public static boolean hasPassed(FeedOffset reader, ParkedEvent event) {
    int slice = FeedFilter.sliceOf(event.streamId());
    SliceRange own = new SliceRange(slice, slice);
    FeedPosition at = FeedPosition.of(InstanceSlices.within(reader, own));
    FeedPosition after = FeedPosition.of(InstanceSlices.within(event.offset(), own));
    if (!at.isKnown() || !after.isKnown()) {
      return false;
    }
    LogPositions needed = after.logPositions().orElseThrow();
    if (event.part().isPresent()) {
      if (at.usedParts(event.streamId(), after) > event.part().getAsInt()) {
        return true;
      }
      needed = afterEvent(needed, event);
    }
    return isLater(at.logPositions().orElseThrow(), needed);
  }

  /** The positions of an offset within an event are those before that event. */
  private static LogPositions afterEvent(LogPositions before, ParkedEvent event) {
    UsedPart used = before.usedPart();
    return used == null
        ? before.withStreams(new StreamPlace(event.streamId(), event.version()))
        : before.at(new UsedPart(used.writer(), used.entry(), event.version()));
  }

  private static boolean isLater(LogPositions reader, LogPositions event) {
    StreamPlace reading = reader.streams();
    StreamPlace read = event.streams();
    if (reading != null) {
      return read != null
          && reading.persistenceId().equals(read.persistenceId())
          && reading.sequenceNr() >= read.sequenceNr();
    }
    LongStream open = reader.unfinished(reader.nextWriter() - 1);
    return reader.nextWriter() >= event.nextWriter()
        && open.allMatch(writer -> reader.firstNeeded(writer) >= event.firstNeeded(writer))
        && hasUsedPart(reader, event);
  }

  private static boolean hasUsedPart(LogPositions reader, LogPositions event) {
    UsedPart needed = event.usedPart();
    if (needed == null
        || reader.firstNeeded(needed.writer()) > event.firstNeeded(needed.writer())) {
      return true;
    }
    UsedPart used = reader.usedPart();
    return used != null
        && used.writer() == needed.writer()
        && (used.entry() == needed.entry()
            ? used.sequenceNr() >= needed.sequenceNr()
            : used.entry() > needed.entry());
  }
}
