// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.requests;

import com.datastax.oss.driver.api.core.metadata.Node;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches reads or writes of different streams, so that one request serves several items whose rows
 * have the same replicas. A request costs both Cassandra and this node more than a row does.
 * Thread-safe.
 *
 * <p>If only a few requests to its replicas are in flight, an item is sent immediately and alone.
 * Otherwise it is collected with others. The collected items are sent when one of those requests is
 * answered, when they fill a request, or after {@link #MAX_WAIT_NANOS}. So batching adds no latency
 * to an idle node, and little to a busy one.
 */
final class RequestGroups<T> {
  static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** How to send several items in one request. */
  interface Request<T> {
    /** Must run {@code answered} once, when the request is answered or has failed. */
    void send(List<T> items, Runnable answered);
  }

  /** The items whose rows have the same replicas. */
  private static final class ReplicaQueue<T> {
    @GuardedBy("this")
    List<T> gathering = new ArrayList<>();

    @GuardedBy("this")
    int gatheringBytes;

    @GuardedBy("this")
    long gatheringSinceNanos;

    @GuardedBy("this")
    int requestsInFlight;

    @GuardedBy("this")
    boolean hasTimer;

    @GuardedBy("this")
    List<T> take() {
      List<T> taken = gathering;
      gathering = new ArrayList<>();
      gatheringBytes = 0;
      requestsInFlight++;
      return taken;
    }
  }

  private final CassandraSettings settings;
  private final IntSupplier maxItems;
  private final Request<T> request;
  private final Map<Set<Node>, ReplicaQueue<T>> queues = new ConcurrentHashMap<>();

  RequestGroups(CassandraSettings settings, IntSupplier maxItems, Request<T> request) {
    this.maxItems = maxItems;
    this.settings = settings;
    this.request = request;
  }

  /** Sends an item, which adds this many bytes to a request, now or soon. */
  void add(Set<Node> replicas, T item, int bytes) {
    ReplicaQueue<T> queue = queues.computeIfAbsent(replicas, key -> new ReplicaQueue<>());
    List<T> full = null;
    List<T> next;
    synchronized (queue) {
      if (!queue.gathering.isEmpty() && queue.gatheringBytes + bytes > settings.maxRequestBytes()) {
        full = queue.take();
      }
      if (queue.gathering.isEmpty()) {
        queue.gatheringSinceNanos = System.nanoTime();
      }
      queue.gathering.add(item);
      queue.gatheringBytes += bytes;
      next = takeIfDue(queue);
    }
    if (full != null) {
      send(queue, full);
    }
    sendOrWait(queue, next);
  }

  /** The items that must be sent now, if there are any. */
  private @Nullable List<T> takeIfDue(ReplicaQueue<T> queue) {
    synchronized (queue) {
      boolean isDue =
          queue.gathering.size() >= maxItems.getAsInt()
              || queue.gatheringBytes >= settings.maxRequestBytes()
              || queue.requestsInFlight < settings.maxPartialRequests();
      return isDue && !queue.gathering.isEmpty() ? queue.take() : null;
    }
  }

  private void sendOrWait(ReplicaQueue<T> queue, @Nullable List<T> next) {
    if (next != null) {
      send(queue, next);
    } else {
      startTimer(queue);
    }
  }

  private void startTimer(ReplicaQueue<T> queue) {
    long waitNanos;
    synchronized (queue) {
      if (queue.hasTimer || queue.gathering.isEmpty()) {
        return;
      }
      queue.hasTimer = true;
      waitNanos = queue.gatheringSinceNanos + MAX_WAIT_NANOS - System.nanoTime();
    }
    Stages.after(Duration.ofNanos(waitNanos), Runnable::run).thenRun(() -> onTimer(queue));
  }

  private void onTimer(ReplicaQueue<T> queue) {
    List<T> late = null;
    synchronized (queue) {
      queue.hasTimer = false;
      if (!queue.gathering.isEmpty()
          && System.nanoTime() - queue.gatheringSinceNanos >= MAX_WAIT_NANOS) {
        late = queue.take();
      }
    }
    sendOrWait(queue, late);
  }

  private void send(ReplicaQueue<T> queue, List<T> items) {
    request.send(items, () -> answered(queue));
  }

  private void answered(ReplicaQueue<T> queue) {
    List<T> next;
    synchronized (queue) {
      queue.requestsInFlight--;
      next = takeIfDue(queue);
    }
    sendOrWait(queue, next);
  }
}
