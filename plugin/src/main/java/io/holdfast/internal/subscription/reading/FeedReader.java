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
 * The feed of all events, as a durable subscription reads it. {@link StreamedFeed} implements it
 * with Pekko Streams; a simulation can replace that.
 *
 * <p>An upcaster may split a stored event into several parts, so an event is a list with one {@link
 * Delivery} per part. Reading continues after an event that cannot be deserialized. Callbacks run
 * on any thread.
 */
public interface FeedReader {
  /** Chooses the events to deliver. An empty result ends the reading, as after a new deployment. */
  interface EventSelector {
    CompletionStage<Optional<List<List<Delivery>>>> select(List<List<Delivery>> events);
  }

  /** The receiver of an endless read. */
  interface Follower extends WaitListener {
    /** Receives the parts of one or more events. The next call waits for the returned stage. */
    CompletionStage<?> deliver(List<Delivery> deliveries);

    /** The read has failed or ended without being cancelled. */
    void ended(Optional<Throwable> failure);
  }

  /**
   * Reads all events after an offset, without an end.
   *
   * @param maxEvents the most events of a handler's batch, or {@code EventHandling#ONE_BY_ONE}. One
   *     call of {@link Follower#deliver} may bring several batches
   * @return stops reading; can be repeated
   */
  Runnable follow(
      FeedFilter filter, FeedOffset from, int maxEvents, EventSelector selector, Follower follower);

  /** Reads the events after an offset that are stored now, until {@code reader} returns false. */
  CompletionStage<Void> scan(
      FeedFilter filter,
      FeedOffset from,
      Function<List<Delivery>, CompletionStage<Boolean>> reader);
}
