// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import java.time.Duration;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Limits the time of a stream's requests. At most one request is in flight, and one timer serves
 * them all: it is not started and cancelled with each request. For the stream's actor only.
 */
final class RequestTimer {
  /** The timer has fired. The stream's actor then calls {@link #isOver}. */
  enum Fired implements NoSerializationVerificationNeeded {
    INSTANCE
  }

  private final ActorContext<Object> context;
  private final Duration limit;

  private long sentNanos;

  /** Cancelled while no timer runs. */
  private Cancellable timer = Cancellable.alreadyCancelled();

  RequestTimer(ActorContext<Object> context, Duration limit) {
    this.context = context;
    this.limit = limit;
  }

  void start() {
    sentNanos = System.nanoTime();
    if (timer.isCancelled()) {
      schedule(limit);
    }
  }

  private void schedule(Duration delay) {
    timer = context.scheduleOnce(delay, context.getSelf(), Fired.INSTANCE);
  }

  /**
   * Whether the time of the request in flight is over. If it is not, the timer is started again for
   * the rest of it.
   */
  boolean isOver(boolean isRequestInFlight) {
    timer = Cancellable.alreadyCancelled();
    if (!isRequestInFlight) {
      return false;
    }
    Duration left = limit.minusNanos(System.nanoTime() - sentNanos);
    if (left.compareTo(Duration.ZERO) > 0) {
      schedule(left);
      return false;
    }
    return true;
  }

  void cancel() {
    timer.cancel();
  }
}
