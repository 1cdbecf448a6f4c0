// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The status of one instance of a durable subscription.
 *
 * @param instance its number, from 0
 * @param slices the range of slices whose streams it handles
 * @param state the last state that it reported, if that is recent enough
 * @param offset the position that it has stored; the instance may be ahead of it
 * @param attempts how many consecutive times the current step has failed, if the state is {@link
 *     State#RETRYING}; otherwise 0
 * @param error the last failure, if the state is {@link State#RETRYING}. In another state, a
 *     warning that the filter names an entity type or a category that only persistent actors write;
 *     or, for {@link io.holdfast.eventstore.ActorEvents}, only the event store. Or a warning that a
 *     read model lacks the table that guards it against restores
 * @param parkedEvents how many events it has parked; empty if they cannot be counted, because about
 *     100,000 parked events were removed within ten days
 * @param lag how far it is behind, counted from {@code offset}
 */
public record InstanceStatus(
    int instance,
    SliceRange slices,
    State state,
    FeedOffset offset,
    int attempts,
    Optional<String> error,
    OptionalLong parkedEvents,
    Lag lag) {
  /** A status whose parked events were counted. */
  public InstanceStatus(
      int instance,
      SliceRange slices,
      State state,
      FeedOffset offset,
      int attempts,
      Optional<String> error,
      long parkedEvents,
      Lag lag) {
    this(instance, slices, state, offset, attempts, error, OptionalLong.of(parkedEvents), lag);
  }

  /** The state of an instance. */
  public enum State {
    /** It handles events, or waits for new ones. */
    RUNNING,
    /** It waits until the subscription is resumed. */
    PAUSED,
    /**
     * The handler has failed or is taking a long time, or the feed fails or is held up. The
     * instance keeps trying.
     */
    RETRYING,
    /** It has stopped normally. It continues on another node or after the next start. */
    STOPPED,
    /** It has not reported recently: it never ran, or its node died or is disconnected. */
    UNKNOWN
  }

  /**
   * The events that an instance has not handled yet.
   *
   * @param events how many events, without parked ones
   * @param atLeast whether there may be more events, because the count stopped at its maximum, at
   *     an event that cannot be deserialized or is damaged, or where the feed holds the instance up
   * @param time how long ago the first of these events was recorded, by the clocks of the nodes;
   *     zero if there is none, or if it cannot be deserialized
   */
  public record Lag(int events, boolean atLeast, Duration time) {}
}
