// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.api.core.RequestThrottlingException;
import com.datastax.oss.driver.api.core.session.throttling.Throttled;
import java.util.Iterator;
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

  /**
   * The waiting requests in the order of their arrival. Empty while fewer requests are in flight
   * than allowed.
   */
  private final Set<Throttled> waiting = new LinkedHashSet<>();

  /** Counts ended requests for which another one must still be started. */
  private static final class Ended {
    int count;
    boolean isStarting;
  }

  private final ThreadLocal<Ended> endedOnThisThread = ThreadLocal.withInitial(Ended::new);

  private int underWay;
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
      starts = !closed && underWay < maxUnderWay;
      if (starts) {
        underWay++;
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

  /** Removes a request that waits. Returns false if it does not wait, or no longer. */
  synchronized boolean withdraw(Throttled request) {
    return waiting.remove(request);
  }

  /**
   * Ends a request that was started, and starts a waiting one. If the driver has no connection,
   * that request ends while it is being started, and so does the next one. To avoid recursion, the
   * outermost call on a thread starts all of them, one after the other.
   */
  void end() {
    Ended ended = endedOnThisThread.get();
    ended.count++;
    if (ended.isStarting) {
      return;
    }
    ended.isStarting = true;
    try {
      for (; ended.count > 0; ended.count--) {
        Throttled next = next();
        if (next != null) {
          next.onThrottleReady(true);
        }
      }
    } finally {
      ended.isStarting = false;
      ended.count = 0;
    }
  }

  /** Removes the first waiting request. If there is none, one request less is in flight. */
  private synchronized @Nullable Throttled next() {
    Iterator<Throttled> first = waiting.iterator();
    if (!first.hasNext()) {
      underWay--;
      return null;
    }
    Throttled next = first.next();
    first.remove();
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
