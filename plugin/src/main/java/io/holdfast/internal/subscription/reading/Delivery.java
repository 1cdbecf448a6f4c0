// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.reading;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.FeedPosition;

/**
 * An item that the feed delivers to a durable subscription: an event for the handler, an event that
 * is left to a newer version of the application, or one that could not be deserialized.
 *
 * <p>Usually an item is one stored event. If an upcaster splits an event into three <em>parts</em>,
 * there are three items with the same stream and version, and only the third is {@link #last}. The
 * offsets of the first two usually include the number of their part, so that a reader can resume
 * within the event.
 */
public sealed interface Delivery {
  String streamId();

  long version();

  /** The offset after this item. */
  FeedOffset offset();

  /** Whether no further part of the same stored event follows. */
  boolean last();

  /** Whether both come from the same stored event. */
  default boolean isPartOf(Delivery other) {
    return version() == other.version() && streamId().equals(other.streamId());
  }

  /** Which part of its stored event this is, from 0. */
  default int part() {
    return this instanceof Given given ? given.event().event().part() : 0;
  }

  /**
   * Whether resuming at the offset skips nothing: this is the last part, or the offset names it.
   */
  default boolean isResumable() {
    return last() || FeedPosition.of(offset()).usedParts(streamId()) > 0;
  }

  /** An offset that identifies just this part. The last part's own offset means the whole event. */
  default FeedOffset offsetOfPart() {
    return last() && part() > 0
        ? FeedPosition.of(offset()).afterPart(streamId(), part())
        : offset();
  }

  /** Whether a parked (failed and stored) event is this event, or this part of it. */
  default boolean isParkedAs(ParkedEvent parked) {
    return version() == parked.version()
        && streamId().equals(parked.streamId())
        && (!(this instanceof Given) || parked.part().stream().allMatch(named -> named == part()));
  }

  /** An event that only a newer version of the application can handle. */
  record Deferred(String streamId, long version, FeedOffset offset, String reason)
      implements Delivery {
    @Override
    public boolean last() {
      return true;
    }
  }

  /** An event for the handler. */
  record Given(FeedEvent event) implements Delivery {
    @Override
    public String streamId() {
      return event.event().streamId();
    }

    @Override
    public long version() {
      return event.event().version();
    }

    @Override
    public FeedOffset offset() {
      return event.offset();
    }

    @Override
    public boolean last() {
      return event.last();
    }
  }

  /** An event that could not be deserialized. */
  record Unreadable(UnreadableEventException failure, FeedOffset offset) implements Delivery {
    @Override
    public String streamId() {
      return failure.streamId();
    }

    @Override
    public long version() {
      return failure.version();
    }

    @Override
    public boolean last() {
      return true;
    }
  }
}
