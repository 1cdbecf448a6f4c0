// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.jspecify.annotations.Nullable;

/**
 * Lets the command services that compete for a stream take turns. Otherwise the last winner would
 * always win again: it has the newest state, while the others must read first.
 *
 * <p>The lock is advisory. It holds up no append, and only the expected version keeps decisions
 * correct. So it may be lost when the actor moves, and be taken from a holder that is too slow.
 * Those who ask get it in order. It belongs to the stream's actor.
 */
public final class AdvisoryLock {
  /** How long a holder may keep others waiting. Its node may have died. */
  public static final Duration LEASE = Duration.ofSeconds(1);

  private static final int MAX_WAITING = 1_000;

  /**
   * Gives up the lock or the place in its queue.
   *
   * @param query is answered with the stream as the actor knows it
   * @param owner a random number that names the caller
   * @param wanted whether the answer waits until the caller has the lock again
   */
  public record Request(StreamCommand.GetInfo query, long owner, boolean wanted) {}

  /** The lease of a holder has ended. */
  record Expired(long grant) implements NoSerializationVerificationNeeded {}

  private final Supplier<StreamReply.Info> stream;
  private final Consumer<Expired> afterLease;
  private final Map<Long, Request> waiting = new LinkedHashMap<>();
  private @Nullable Request holder;
  private long grants;

  /** The grant whose lease runs. A lease begins only when somebody waits. */
  private long leased;

  /** {@code afterLease} must pass its argument to {@link #expire} after {@link #LEASE}. */
  AdvisoryLock(Supplier<StreamReply.Info> stream, Consumer<Expired> afterLease) {
    this.stream = stream;
    this.afterLease = afterLease;
  }

  void request(Request request) {
    if (holder != null && holder.owner() == request.owner()) {
      holder = null;
    }
    answer(waiting.remove(request.owner()));
    if (request.wanted() && waiting.size() < MAX_WAITING) {
      waiting.put(request.owner(), request);
    } else {
      answer(request);
    }
    grant();
  }

  void expire(Expired lease) {
    if (lease.grant() == grants) {
      holder = null;
      grant();
    }
  }

  /** Lets all who wait go on without the lock. */
  void close() {
    waiting.values().forEach(this::answer);
    waiting.clear();
  }

  private void grant() {
    Iterator<Request> next = waiting.values().iterator();
    if (holder == null && next.hasNext()) {
      holder = next.next();
      next.remove();
      grants++;
      answer(holder);
    }
    if (!waiting.isEmpty() && leased != grants) {
      leased = grants;
      afterLease.accept(new Expired(grants));
    }
  }

  private void answer(@Nullable Request request) {
    if (request != null) {
      request.query().replyTo().tell(stream.get());
    }
  }
}
