// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.feed.FeedOffset;
import java.util.ArrayList;
import java.util.List;

/**
 * An event of the feed of all streams.
 *
 * @param event the event
 * @param offset the position after the event, from which a reader can continue. If an {@link
 *     io.holdfast.serialization.Upcaster} turns one stored event into several, each has its own
 * @param last whether no further part of the same stored event follows
 * @param storedBytes the size of the stored payload; 0 if it is not known
 */
public record FeedEvent(
    StreamDomainEvent<?> event, FeedOffset offset, boolean last, int storedBytes) {
  public FeedEvent {
    requireNonNull(event, "event");
    requireNonNull(offset, "offset");
  }

  /** An event whose stored size is not known, for testing handlers. */
  public FeedEvent(StreamDomainEvent<?> event, FeedOffset offset, boolean last) {
    this(event, offset, last, 0);
  }

  /** The events that an upcaster produced from one stored event whose size is not known. */
  public static List<FeedEvent> sharing(FeedOffset offset, List<StreamDomainEvent<?>> events) {
    return sharing(offset, events, 0);
  }

  /** The events that an upcaster produced from one stored event, all with the offset after it. */
  public static List<FeedEvent> sharing(
      FeedOffset offset, List<StreamDomainEvent<?>> events, int storedBytes) {
    List<FeedEvent> all = new ArrayList<>(events.size());
    for (StreamDomainEvent<?> event : events) {
      all.add(new FeedEvent(event, offset, all.size() == events.size() - 1, storedBytes));
    }
    return all;
  }
}
