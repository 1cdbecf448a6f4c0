// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.fetch;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRanges;
import io.holdfast.internal.cassandra.events.EventRanges.Found;
import io.holdfast.internal.cassandra.events.EventRanges.StreamRange;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.feed.common.SharedPages;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Fetches the events of the feed from the table {@code events}, for the batches that have no cached
 * copy. Readers that want the same ranges at the same time share one read, which is common while
 * they all keep up with the feed. Thread-safe.
 */
public final class EntryReads {
  private final CassandraStorage storage;
  private final int parallelism;
  private final SharedPages<List<StreamRange>, Found> inFlight;

  public EntryReads(CassandraStorage storage, Clocks clocks, int parallelism) {
    this.storage = storage;
    this.parallelism = parallelism;
    // Nothing is kept after its arrival, because these events may be large.
    this.inFlight = new SharedPages<>(clocks, /* maxWeight= */ 0, /* weigher= */ found -> 1);
  }

  /** The memory that a read needs, judging by the largest row of the reader's previous read. */
  public Need need(List<StreamRange> ranges, int largestRow) {
    return ranges.isEmpty()
        ? Need.of(0)
        : EventRanges.size(ranges, parallelism, storage.eventPageSize(largestRow))
            .need(storage.maxReadBytes());
  }

  /**
   * Reads up to {@code reserved} bytes, or joins an equal read that began after {@code
   * readerBegan}.
   */
  public CompletionStage<Found> read(List<StreamRange> ranges, long reserved, Moment readerBegan) {
    return ranges.isEmpty()
        ? completedFuture(Found.NOTHING)
        : inFlight.share(
            ranges, readerBegan, () -> storage.readRanges(ranges, parallelism, reserved));
  }
}
