// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.api.core.RequestThrottlingException;
import com.datastax.oss.driver.api.core.session.throttling.Throttled;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of requests that are in flight and of those that wait for their turn.
 * Thread-safe.
 */
final class Turns {
  private final int maxUnderWay;
  private final int maxWaiting;
  private final String path;

  /** The requests that hold a turn. */
  private final Set<Throttled> underWay = new HashSet<>();

  /** The waiting requests in the order of their arrival. */
  private final Set<Throttled> waiting = new LinkedHashSet<>();

  private final ThreadLocal<Boolean> isStarting = ThreadLocal.withInitial(() -> false);

  private boolean closed;

  /**
   * @param path the section with the two limits, for messages
   */
  Turns(int maxUnderWay, int maxWaiting, String path) {
    this.maxUnderWay = maxUnderWay;
    this.maxWaiting = maxWaiting;
    this.path = path;
  }

  /** Starts the request, now or when its turn comes, or refuses it. */
  void register(Throttled request) {
    boolean starts;
    synchronized (this) {
      starts = !closed && waiting.isEmpty() && underWay.size() < maxUnderWay;
      if (starts) {
        underWay.add(request);
      } else if (!closed && waiting.size() < maxWaiting) {
        waiting.add(request);
        return;
      }
    }
    if (starts) {
      request.onThrottleReady(false);
    } else {
      refuse(request);
    }
  }

  private void refuse(Throttled request) {
    boolean shutDown;
    synchronized (this) {
      shutDown = closed;
    }
    request.onThrottleFailure(
        new RequestThrottlingException(
            shutDown
                ? "the session is shutting down"
                : String.format(
                    Locale.ROOT,
                    "%,d requests are in flight and %,d wait for their turn; raise %s.max-concurrent-requests or max-queued-requests, or send less",
                    maxUnderWay,
                    maxWaiting,
                    path)));
  }

  /**
   * Removes a request, whether it holds a turn or waits, and starts the next one. Does nothing for
   * any other request: the driver may report an end twice.
   *
   * <p>If the driver has no connection, the next request ends while it is being started, and so
   * does the one after it. To avoid recursion, the outermost call on a thread starts all of them.
   */
  void end(Throttled request) {
    if (!remove(request) || isStarting.get()) {
      return;
    }
    isStarting.set(true);
    try {
      for (Throttled next = next(); next != null; next = next()) {
        next.onThrottleReady(true);
      }
    } finally {
      isStarting.set(false);
    }
  }

  private synchronized boolean remove(Throttled request) {
    return underWay.remove(request) || waiting.remove(request);
  }

  /** Gives a free turn to the first waiting request. */
  private synchronized @Nullable Throttled next() {
    if (waiting.isEmpty() || underWay.size() >= maxUnderWay) {
      return null;
    }
    Throttled next = waiting.iterator().next();
    waiting.remove(next);
    underWay.add(next);
    return next;
  }

  /** Refuses the waiting requests, and all later ones. */
  void close() {
    List<Throttled> refused;
    synchronized (this) {
      closed = true;
      refused = List.copyOf(waiting);
      waiting.clear();
    }
    refused.forEach(this::refuse);
  }

  /** The number of waiting requests. */
  synchronized int waiting() {
    return waiting.size();
  }
}
