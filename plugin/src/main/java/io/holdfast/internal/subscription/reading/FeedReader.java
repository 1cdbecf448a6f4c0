// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.reading;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.common.WaitListener;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Reads the feed. An <em>event</em> here is the list of the parts of one stored event. Reading goes
 * on after an event that cannot be deserialized. Callbacks run on any thread.
 */
public interface FeedReader {
  /** Replaces a group of events before they are delivered. An empty result ends the reading. */
  interface Sieve {
    CompletionStage<Optional<List<List<Delivery>>>> sift(List<List<Delivery>> events);
  }

  /** The receiver of an endless reading. */
  interface Follower extends WaitListener {
    /** Receives the parts of one or more events, when its last stage has completed. */
    CompletionStage<?> deliver(List<Delivery> deliveries);

    /** The reading has ended by itself. */
    void ended(Optional<Throwable> failure);
  }

  /**
   * Reads all events after an offset, without an end.
   *
   * @param maxEvents the most events of a batch, or {@code EventHandling#ONE_BY_ONE}. A delivery
   *     may have several batches
   * @return stops reading; can be repeated
   */
  Runnable follow(
      FeedFilter filter, FeedOffset from, int maxEvents, Sieve sieve, Follower follower);

  /** Reads the events after an offset that are stored now, for as long as the reader says true. */
  CompletionStage<Void> scan(
      FeedFilter filter,
      FeedOffset from,
      Function<List<Delivery>, CompletionStage<Boolean>> reader);
}
