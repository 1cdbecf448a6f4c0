// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.reading;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.FeedPosition;

/**
 * An item that the feed delivers to a subscription. Usually it is one stored event. If an upcaster
 * splits an event into three <em>parts</em>, there are three items with the same stream and
 * version, and only the third is {@link #last}. The offsets of the first two usually <em>name their
 * part</em>: they count the used parts, so that a reader can resume within the event.
 */
public sealed interface Delivery {
  String streamId();

  long version();

  /** The place after it in the feed. */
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

  /** Whether resuming at the offset misses nothing: no part follows, or it names this part. */
  default boolean isResumable() {
    return last() || FeedPosition.of(offset()).usedParts(streamId()) > 0;
  }

  /** Names the part, to park it alone. A last part's own offset would mean the whole event. */
  default FeedOffset offsetOfPart() {
    return last() && part() > 0
        ? FeedPosition.of(offset()).afterPart(streamId(), part())
        : offset();
  }

  /** Whether both are the same stored event and, if both name a part, the same part. */
  default boolean isParkedAs(ParkedEvent parked) {
    return version() == parked.version()
        && streamId().equals(parked.streamId())
        && (!(this instanceof Given) || parked.part().stream().allMatch(named -> named == part()));
  }

  /** An event that only a newer build can handle; see {@code Selection}. */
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
