// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.WaitingWork;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Moves replies from the few threads that run the streams' actors to the threads that run the
 * application's callbacks, which may be slow. The replies of one stream keep their order, and a
 * slow callback delays no other stream. Thread-safe.
 *
 * <p>Replies come in bursts, because one write to Cassandra acknowledges many appends. A burst is
 * handed over as a whole: waking a thread for each reply would cost more than the reply itself.
 *
 * <p>A callback may append to its own stream, and block until the reply comes. That reply would be
 * queued behind the callback, which is a deadlock. So if a callback blocks in a way that {@link
 * WaitingWork} notices, another thread takes over the rest of the stream's queue.
 */
final class ReplyDelivery {
  private final class StreamQueue implements Runnable {
    final String streamId;
    final Queue<Runnable> replies = new ArrayDeque<>(1);

    StreamQueue(String streamId) {
      this.streamId = streamId;
    }

    @Override
    public void run() {
      for (Runnable reply = next(this); reply != null; reply = next(this)) {
        if (!WaitingWork.remainsAfter(
            reply, () -> streams.execute(() -> callbacks.execute(this)))) {
          return; // The callback has blocked, so another thread serves this queue now.
        }
      }
    }
  }

  private final Executor streams;
  private final Executor callbacks;

  @GuardedBy("this")
  private final Map<String, StreamQueue> queues = new HashMap<>();

  /** The queues that are not handed over yet. */
  @GuardedBy("this")
  private List<StreamQueue> burst = new ArrayList<>();

  ReplyDelivery(Executor streams, Executor callbacks) {
    this.streams = streams;
    this.callbacks = callbacks;
  }

  /** Runs a reply, which must not throw, after the earlier ones of its stream. */
  void deliver(String streamId, Runnable reply) {
    if (add(streamId, reply)) {
      // The streams' executor runs its tasks in order. So the other streams that are ready add
      // their replies to the burst before it is handed over.
      streams.execute(() -> callbacks.execute(this::handOver));
    }
  }

  /** Returns whether the reply begins a burst. */
  private synchronized boolean add(String streamId, Runnable reply) {
    StreamQueue queue = queues.get(streamId);
    if (queue != null) {
      queue.replies.add(reply);
      return false;
    }
    queue = new StreamQueue(streamId);
    queue.replies.add(reply);
    queues.put(streamId, queue);
    burst.add(queue);
    return burst.size() == 1;
  }

  /** Runs on a thread for callbacks, which serves the burst's first stream itself. */
  private void handOver() {
    List<StreamQueue> ready;
    synchronized (this) {
      ready = burst;
      burst = new ArrayList<>();
    }
    ready.subList(1, ready.size()).forEach(callbacks::execute);
    ready.get(0).run();
  }

  private synchronized @Nullable Runnable next(StreamQueue queue) {
    Runnable reply = queue.replies.poll();
    if (reply == null) {
      queues.remove(queue.streamId);
    }
    return reply;
  }
}
