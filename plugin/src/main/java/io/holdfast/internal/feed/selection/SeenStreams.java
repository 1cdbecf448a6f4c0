// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.feed.offset.PositionInRow;
import io.holdfast.internal.feed.summary.SoughtKeys;
import io.holdfast.internal.memory.RecentEntries;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.Map;

/**
 * The highest sequence numbers that one reader has seen in its most recent streams. If a writer
 * dies just after logging event 5, the stream's next owner may log it again. The reader skips that
 * second entry. For streams that it has forgotten, it asks {@link Repeats}, which costs reads. Not
 * thread-safe.
 */
public final class SeenStreams {
  private static final int MAX_STREAMS = 10_000;

  private record Highest(long sequenceNr, long epoch) {}

  private final Map<String, Highest> highest = new RecentEntries<>(MAX_STREAMS);

  /**
   * Each stream's events are first delivered in order, so everything up to the highest sequence
   * number has been seen. A later epoch uses such a number only after the store was emptied.
   */
  boolean isSeen(LogEntry batch) {
    Highest seen = highest.get(batch.persistenceId());
    return seen != null && seen.sequenceNr >= batch.lastSequenceNr() && seen.epoch >= batch.epoch();
  }

  public void add(LogEntry batch) {
    highest.put(batch.persistenceId(), new Highest(batch.lastSequenceNr(), batch.epoch()));
  }

  /**
   * The filter of one run of a reader. It selects batches that may have a matching event. It wants
   * each only once, because {@link #wants} records it as seen. It has passed all below {@code
   * from}.
   */
  public record UnseenEvents(FeedFilter filter, SeenStreams seen, Measurements measurements)
      implements EntryFilter {
    @Override
    public FeedFilter.SliceRange slices() {
      return filter.sliceRange();
    }

    @Override
    public boolean isOneTag() {
      return PositionInRow.isOneTag(filter);
    }

    @Override
    public SoughtKeys keys() {
      return SoughtKeys.ofEvents(filter);
    }

    @Override
    public boolean selects(LogEntry batch) {
      return batch.firstSequenceNr() <= batch.lastSequenceNr() // False for a durable state.
          && filter.mayInclude(batch.persistenceId(), batch.eventTypes(), batch.tags());
    }

    @Override
    public boolean mayBeNew(LogEntry batch) {
      return selects(batch) && !seen.isSeen(batch);
    }

    @Override
    public boolean wants(LogEntry batch, long from) {
      if (from > batch.lastSequenceNr() || !selects(batch)) {
        return false;
      }
      if (seen.isSeen(batch)) {
        measurements.add(Quantity.FEED_DUPLICATES, 1);
        return false;
      }
      seen.add(batch);
      return true;
    }
  }
}
