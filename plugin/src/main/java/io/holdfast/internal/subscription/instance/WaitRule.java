// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.handler.HandlerException.Blame;
import io.holdfast.internal.subscription.node.SubscriptionSettings;
import io.holdfast.internal.subscription.node.WaitReason;
import io.holdfast.internal.subscription.reading.Delivery;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Decides what a durable subscription does with an event that has failed, or whose stream has a
 * failed event. The event goes to the handler, or is <em>parked</em> (stored for a later replay, so
 * that other events can continue), or blocks the instance until a retry succeeds. A pure function.
 *
 * <p>The {@link FailurePolicy} limits how many events may be parked. Under every policy but {@code
 * parkEvent}, no event overtakes a parked one of its stream, so later events are parked behind it.
 *
 * @param parked how many other events the instance has parked; empty if they cannot be counted
 * @param hasSkips whether an operator has ever asked to skip an event. Until then, {@code
 *     retryForever} parks nothing behind a failed event, such as one that an earlier policy has
 *     parked
 */
record WaitRule(
    FailurePolicy policy, SubscriptionSettings settings, OptionalInt parked, boolean hasSkips) {
  /**
   * Under {@code parkStream}, the most total backoff for which one event may block other streams.
   */
  private static final Duration MAX_HOLD = Duration.ofSeconds(1);

  /** The first parked event of a stream. Without a reason to wait, it is due for a replay. */
  record First(ParkedEvent row, Optional<WaitReason> reason) {}

  sealed interface Decision {}

  record Handle() implements Decision {}

  record Park(WaitReason reason) implements Decision {}

  /** The stream's parked events are due, and are replayed first. Adding more could starve them. */
  record ReplayFirst(ParkedEvent first) implements Decision {}

  /** Block the instance, and try again after a backoff. */
  record Hold(String cause) implements Decision {}

  /** Decides about a new event, given the parked event that must come before it, if any. */
  Decision atArrival(Delivery event, Optional<First> ahead) {
    if (ahead.isEmpty()) {
      return event instanceof Delivery.Deferred deferred
          ? defer(new WaitReason.NewerBuild(deferred.reason()), deferred.reason())
          : new Handle();
    }
    ParkedEvent first = ahead.get().row();
    WaitReason whyFirstWaits = ahead.get().reason().orElse(null);
    WaitReason behindFirst = new WaitReason.Behind(first.version());
    if (whyFirstWaits == null) {
      return new ReplayFirst(first);
    } else if (whyFirstWaits instanceof WaitReason.NewerBuild) {
      return defer(behindFirst, whyFirstWaits.text());
    } else if (hasSkips ? hasRoomToWait() : hasRoomUnder(policy)) {
      return new Park(behindFirst);
    }
    String noRoom =
        whyFirstWaits instanceof WaitReason.Retried
            ? "event %s of stream '%s' is still retried, and the policy %s has no room for later ones"
            : "event %s of stream '%s' is parked, and the policy %s has no room for later ones; replay or discard it";
    return new Hold(noRoom.formatted(first.version(), first.streamId(), policy));
  }

  private Decision defer(WaitReason reason, String cause) {
    return hasRoomToWait()
        ? new Park(reason)
        : new Hold("the parked events leave no room, and its stream " + cause);
  }

  /**
   * Decides after a failure, which {@code attempts} includes. Under {@code parkStream}, the default
   * backoffs of 200 and 400 ms block the instance. Another 800 ms would exceed {@link #MAX_HOLD},
   * so the third failure parks the event for retries in the background, and the other streams
   * continue.
   */
  Decision afterFailure(Blame blame, int attempts, String error) {
    if (blame == Blame.OUTAGE || !hasRoomUnder(policy)) {
      return new Hold(error); // An outage is not the fault of this event.
    } else if (blame == Blame.HOPELESS || attempts >= settings.maxAttempts()) {
      return new Park(new WaitReason.Failed(attempts, error));
    }
    Duration totalBackoff =
        IntStream.rangeClosed(1, attempts)
            .mapToObj(settings::backoff)
            .reduce(Duration.ZERO, Duration::plus);
    return policy.keepsOrder() && totalBackoff.compareTo(MAX_HOLD) > 0
        ? new Park(new WaitReason.Retried(attempts, error))
        : new Hold(error);
  }

  /** An event that only waits has not failed, so it can be parked under every policy. */
  private boolean hasRoomToWait() {
    boolean retriesForever = policy.maxParked() == 0; // Its limit is 0, so use parkStream's.
    return hasRoomUnder(retriesForever ? FailurePolicy.parkStream() : policy);
  }

  private boolean hasRoomUnder(FailurePolicy limit) {
    boolean isUnbounded = !limit.keepsOrder(); // parkEvent
    return isUnbounded || parked.orElse(Integer.MAX_VALUE) < limit.maxParked();
  }
}
