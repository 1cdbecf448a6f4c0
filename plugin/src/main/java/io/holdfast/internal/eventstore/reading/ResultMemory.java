// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.internal.query.StreamReader.Page;
import io.holdfast.internal.serialization.GzipPayloads;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of a store's reads that join several pages. Thread-safe.
 *
 * <p>The node's budget for reads counts a page only until it is complete. The pages that wait for
 * their successors count here. A read that finds no room fails instead of waiting, because reads
 * that wait while they hold memory could deadlock.
 */
public final class ResultMemory {
  private final String store; // The path of its settings.
  private final long maxBytes;
  private final AtomicLong heldByAll = new AtomicLong();

  /**
   * @param maxBytes for the events of one result, and for those of all unfinished results
   */
  public ResultMemory(String store, long maxBytes) {
    this.store = store;
    this.maxBytes = maxBytes;
  }

  Share share(String streamId) {
    return new Share(streamId);
  }

  /** The memory of one read, which calls one method at a time. */
  final class Share {
    private final String streamId;
    private long events;
    private long bytes;
    private long held;

    private Share(String streamId) {
      this.streamId = streamId;
    }

    /**
     * @throws RejectedException if the result becomes too large
     */
    void count(Page page) {
      events += page.events().size();
      bytes +=
          page.events().stream()
              .mapToLong(event -> GzipPayloads.expandedSize(event.event().data()))
              .sum();
      if (bytes > maxBytes) {
        throw new RejectedException(
            streamId,
            String.format(
                Locale.ROOT,
                "stream '%s': the first %,d events of this read have %,d bytes, and a result may have %,d on this node. Read fewer at a time with a limit and continueFrom(), use streamEvents, or raise the heap and %s.cassandra.max-read-bytes",
                streamId,
                events,
                bytes,
                maxBytes,
                store));
      }
    }

    /**
     * Reserves memory for the pages so far, until {@link #release}.
     *
     * @throws OverloadedException if other reads hold too much
     */
    void hold() {
      long more = bytes - held;
      long others =
          heldByAll.getAndUpdate(all -> all + more > maxBytes ? all - held : all + more) - held;
      if (others + bytes > maxBytes) {
        held = 0; // Released in the same step, so that the other reads can go on.
        throw new OverloadedException(
            streamId,
            String.format(
                Locale.ROOT,
                "stream '%s': this read needs more than %,d bytes, and other long reads hold %,d of the %,d that they share. Try again with backoff, read with a limit and continueFrom(), or use streamEvents",
                streamId,
                bytes,
                others,
                maxBytes));
      }
      held = bytes;
    }

    void release() {
      heldByAll.addAndGet(-held);
      held = 0;
    }
  }
}
