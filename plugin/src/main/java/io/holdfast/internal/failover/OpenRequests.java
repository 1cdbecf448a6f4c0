// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This node's requests to streams that have no reply yet. {@link FailoverActor} and {@link
 * Handoffs} go through them, and fail those that a dead node or a moving shard may have lost. Their
 * callers then retry without waiting for the timeout. Thread-safe.
 */
public final class OpenRequests {
  public final class Request {
    private final String streamId;
    private final Route route;
    private final CompletableFuture<Object> reply = new CompletableFuture<>();
    private final long sentNanos = System.nanoTime();
    private volatile boolean mayBeLost;

    /** Its message to Cluster Sharding, while that has no answer. */
    volatile ShardStay.@Nullable Sent sent;

    private Request(String streamId, Route route) {
      this.streamId = streamId;
      this.route = route;
    }

    public String streamId() {
      return streamId;
    }

    public Route route() {
      return route;
    }

    public CompletableFuture<Object> reply() {
      return reply;
    }

    /**
     * Records that the stream has sent the message back for lack of a ticket, so it is not lost.
     */
    public void returned() {
      sent = null;
    }

    /** Returns false if the answer comes too late. */
    public boolean answer(Object answer) {
      open.remove(this);
      return reply.complete(answer);
    }

    public void fail(Throwable failure) {
      open.remove(this);
      reply.completeExceptionally(failure);
    }
  }

  private final Set<Request> open = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Throwable end;

  public Request open(String streamId, Route route) {
    Request request = new Request(streamId, route);
    open.add(request);
    Throwable failure = end;
    if (failure != null) {
      request.fail(failure);
    }
    return request;
  }

  /** Fails all present and future requests. */
  public void end(Throwable failure) {
    end = failure;
    open.forEach(request -> request.fail(failure));
  }

  void forEach(Consumer<Request> action) {
    open.forEach(action);
  }

  /** Records that these requests may never be answered, whatever happens to their routes later. */
  void doubt(Predicate<Request> mayBeLost) {
    open.stream().filter(mayBeLost).forEach(request -> request.mayBeLost = true);
  }

  /** Removes the doubted requests that were sent before this time, for the caller to fail. */
  List<Request> takeDoubted(long beforeNanos) {
    List<Request> found =
        open.stream()
            .filter(request -> request.mayBeLost && request.sentNanos - beforeNanos < 0)
            .toList();
    found.forEach(open::remove);
    return found;
  }
}
