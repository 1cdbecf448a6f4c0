// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import io.holdfast.internal.query.StreamReader.Page;
import io.holdfast.internal.query.StreamReader.Range;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.serialization.EventData;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;

/**
 * Builds one page of a read's result. It collects events in the order of reading until the limit of
 * events or bytes is reached, and notes the version at which the next page starts. The first event
 * is always accepted, whatever its size, so that a reader always makes progress. Not thread-safe.
 */
public final class PageBuilder {
  private final Range range;
  private final int limit;
  private final long maxBytes;
  private final ToLongFunction<EventData> sizeOf;
  private final List<VersionedEvent> events = new ArrayList<>();
  private long bytes;
  private OptionalLong continueFrom = OptionalLong.empty();

  /**
   * @param maxBytes the most bytes of a page with more than one event
   * @param sizeOf the bytes with which an event counts
   */
  public PageBuilder(Range range, int limit, long maxBytes, ToLongFunction<EventData> sizeOf) {
    this.range = range;
    this.limit = limit;
    this.maxBytes = maxBytes;
    this.sizeOf = sizeOf;
  }

  /** Adds the event if it fits. Returns whether the page can take more. */
  public boolean add(VersionedEvent event) {
    long size = sizeOf.applyAsLong(event.event().data());
    if (!events.isEmpty() && bytes + size > maxBytes) {
      continueFrom = OptionalLong.of(event.version());
      return false;
    }
    events.add(event);
    bytes += size;
    if (events.size() < limit) {
      return true;
    }
    long next = range.reverse() ? event.version() - 1 : event.version() + 1;
    if (next >= range.fromVersion() && next <= range.toVersion()) {
      continueFrom = OptionalLong.of(next);
    }
    return false;
  }

  public Page build() {
    return build(0);
  }

  /**
   * The page, without the events that were deleted during the read.
   *
   * @param foundDeletedTo events up to here are deleted; 0 for none
   */
  Page build(long foundDeletedTo) {
    List<VersionedEvent> kept =
        events.stream().filter(event -> event.version() > foundDeletedTo).toList();
    return new Page(kept, continueFrom, foundDeletedTo, /* expiredTo= */ 0);
  }
}
