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

/** Collects events of a range until a page is full. */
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

  /** Returns whether the page has room for more. */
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
   * The page without events that were deleted during the read, of which some may be missing.
   *
   * @param goneTo events up to here are deleted; 0 for none
   */
  Page build(long goneTo) {
    List<VersionedEvent> kept = events.stream().filter(event -> event.version() > goneTo).toList();
    return new Page(kept, continueFrom, goneTo);
  }
}
