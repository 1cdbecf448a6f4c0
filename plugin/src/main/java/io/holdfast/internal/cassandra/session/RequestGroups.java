// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.api.core.metadata.Node;
import io.holdfast.internal.Stages;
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
 * Collects reads or writes of different streams, so that one request serves several of them if
 * their rows have the same replicas. A request costs both Cassandra and this node more than a row
 * does.
 *
 * <p>If only a few requests to its replicas are in flight, an item is sent immediately and alone.
 * Otherwise it is collected with others. The collected items are sent when one of these requests is
 * answered, when they fill a request, or after {@link #MAX_WAIT_NANOS}. So a slow request delays
 * others for no longer than that. Thread-safe.
 */
final class RequestGroups<T> {
  static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** How to send several items in one request. */
  interface Request<T> {
    /**
     * Sends the items.
     *
     * @param answered must be run once, when the request is answered or has failed
     */
    void send(List<T> items, Runnable answered);
  }

  /** The items whose rows have the same replicas. */
  private static final class Lane<T> {
    List<T> gathering = new ArrayList<>();
    int gatheringBytes;
    long gatheringSinceNanos;
    int underWay;
    boolean timed;

    List<T> take() {
      List<T> taken = gathering;
      gathering = new ArrayList<>();
      gatheringBytes = 0;
      underWay++;
      return taken;
    }
  }

  private final CassandraSettings settings;
  private final IntSupplier maxItems;
  private final Request<T> request;
  private final Map<Set<Node>, Lane<T>> lanes = new ConcurrentHashMap<>();

  /**
   * @param maxItems the number of items that fill a request at present
   */
  RequestGroups(CassandraSettings settings, IntSupplier maxItems, Request<T> request) {
    this.maxItems = maxItems;
    this.settings = settings;
    this.request = request;
  }

  /**
   * Sends an item now or soon.
   *
   * @param bytes its size in the request
   */
  void add(Set<Node> replicas, T item, int bytes) {
    Lane<T> lane = lanes.computeIfAbsent(replicas, key -> new Lane<>());
    List<T> full = null;
    List<T> next;
    synchronized (lane) {
      if (!lane.gathering.isEmpty() && lane.gatheringBytes + bytes > settings.maxRequestBytes()) {
        full = lane.take();
      }
      if (lane.gathering.isEmpty()) {
        lane.gatheringSinceNanos = System.nanoTime();
      }
      lane.gathering.add(item);
      lane.gatheringBytes += bytes;
      next = due(lane);
    }
    if (full != null) {
      send(lane, full);
    }
    proceed(lane, next);
  }

  /** The items that must be sent now, if there are any. */
  private @Nullable List<T> due(Lane<T> lane) {
    boolean go =
        lane.gathering.size() >= maxItems.getAsInt()
            || lane.gatheringBytes >= settings.maxRequestBytes()
            || lane.underWay < settings.maxPartialRequests();
    return go && !lane.gathering.isEmpty() ? lane.take() : null;
  }

  private void proceed(Lane<T> lane, @Nullable List<T> next) {
    if (next != null) {
      send(lane, next);
    } else {
      time(lane);
    }
  }

  private void time(Lane<T> lane) {
    long waitNanos;
    synchronized (lane) {
      if (lane.timed || lane.gathering.isEmpty()) {
        return;
      }
      lane.timed = true;
      waitNanos = lane.gatheringSinceNanos + MAX_WAIT_NANOS - System.nanoTime();
    }
    Stages.after(Duration.ofNanos(waitNanos), Runnable::run).thenRun(() -> waited(lane));
  }

  private void waited(Lane<T> lane) {
    List<T> late = null;
    synchronized (lane) {
      lane.timed = false;
      if (!lane.gathering.isEmpty()
          && System.nanoTime() - lane.gatheringSinceNanos >= MAX_WAIT_NANOS) {
        late = lane.take();
      }
    }
    proceed(lane, late);
  }

  private void send(Lane<T> lane, List<T> items) {
    request.send(items, () -> answered(lane));
  }

  private void answered(Lane<T> lane) {
    List<T> next;
    synchronized (lane) {
      lane.underWay--;
      next = due(lane);
    }
    proceed(lane, next);
  }
}
