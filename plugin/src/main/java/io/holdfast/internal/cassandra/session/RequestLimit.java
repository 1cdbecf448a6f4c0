// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.api.core.RequestThrottlingException;
import com.datastax.oss.driver.api.core.session.throttling.Throttled;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Turns;
import java.util.Locale;

/**
 * Lets the driver's requests take {@link Turns}, and refuses those for which no room is left.
 * Thread-safe.
 */
final class RequestLimit {
  private static final String CLOSED = "the session is shutting down";

  private final Turns<Throttled> turns;
  private final long maxRequests;
  private final String fullMessage;

  @GuardedBy("this")
  private boolean isClosed;

  /**
   * @param path the section with the two limits, for messages
   */
  RequestLimit(int maxInFlight, int maxWaiting, String path) {
    this.turns =
        new Turns<>(
            maxInFlight,
            /* startsInOrder= */ false,
            request -> request.onThrottleReady(/* wasDelayed= */ true));
    this.maxRequests = (long) maxInFlight + maxWaiting;
    this.fullMessage =
        String.format(
            Locale.ROOT,
            "%,d requests are in flight and %,d wait for their turn; raise %s.max-concurrent-requests or max-queued-requests, or send less",
            maxInFlight,
            maxWaiting,
            path);
  }

  /** Starts the request, now or when its turn comes, or refuses it. */
  void register(Throttled request) {
    String refusal;
    boolean starts;
    synchronized (this) {
      refusal = isClosed ? CLOSED : turns.size() >= maxRequests ? fullMessage : null;
      starts = refusal == null && turns.add(request);
    }
    if (starts) {
      request.onThrottleReady(/* wasDelayed= */ false);
    } else if (refusal != null) {
      request.onThrottleFailure(new RequestThrottlingException(refusal));
    }
  }

  /** The driver may report an end twice, and also that of a waiting request. */
  void end(Throttled request) {
    turns.end(request);
  }

  /** Refuses the waiting requests, and all later ones. */
  void close() {
    synchronized (this) {
      isClosed = true;
    }
    for (Throttled next = turns.firstWaiting(); next != null; next = turns.firstWaiting()) {
      if (turns.withdraw(next)) {
        next.onThrottleFailure(new RequestThrottlingException(CLOSED));
      }
    }
  }

  int waiting() {
    return turns.waiting();
  }
}
