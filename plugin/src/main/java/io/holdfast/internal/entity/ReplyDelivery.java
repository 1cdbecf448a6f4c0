// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Moves replies from the few threads of the streams to those that run the callbacks of
 * applications. The replies of one stream keep their order, and a slow callback delays no other
 * stream.
 *
 * <p>Replies come in bursts, because one row of the log acknowledges many appends. A burst is
 * handed over at once: waking a thread for each reply costs more than the reply. Thread-safe.
 */
final class ReplyDelivery {
  /** The replies of one stream that wait. */
  private final class Lane implements Runnable {
    final String streamId;
    final Queue<Runnable> replies = new ArrayDeque<>(1);

    Lane(String streamId) {
      this.streamId = streamId;
    }

    @Override
    public void run() {
      for (Runnable reply = next(this); reply != null; reply = next(this)) {
        reply.run();
      }
    }
  }

  private final Executor streams;
  private final Executor callbacks;
  private final Map<String, Lane> lanes = new HashMap<>();

  /** The lanes that are not handed over yet. */
  private List<Lane> burst = new ArrayList<>();

  /**
   * @param streams runs the streams, in the order in which they became ready
   */
  ReplyDelivery(Executor streams, Executor callbacks) {
    this.streams = streams;
    this.callbacks = callbacks;
  }

  /**
   * @param reply must not throw
   */
  void deliver(String streamId, Runnable reply) {
    if (add(streamId, reply)) {
      // This waits behind the other streams of the burst.
      streams.execute(() -> callbacks.execute(this::handOver));
    }
  }

  /** Returns whether the reply begins a burst. */
  private synchronized boolean add(String streamId, Runnable reply) {
    Lane lane = lanes.get(streamId);
    if (lane != null) {
      lane.replies.add(reply);
      return false;
    }
    lane = new Lane(streamId);
    lane.replies.add(reply);
    lanes.put(streamId, lane);
    burst.add(lane);
    return burst.size() == 1;
  }

  private void handOver() {
    List<Lane> ready;
    synchronized (this) {
      ready = burst;
      burst = new ArrayList<>();
    }
    ready.subList(1, ready.size()).forEach(callbacks::execute);
    ready.get(0).run();
  }

  private synchronized @Nullable Runnable next(Lane lane) {
    Runnable reply = lane.replies.poll();
    if (reply == null) {
      lanes.remove(lane.streamId);
    }
    return reply;
  }
}
