// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.async.Turns;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many calls a node has in flight, and queues the others in order of arrival.
 * Thread-safe.
 *
 * <p>Without a limit, all calls of an overloaded node would time out together, and their callers
 * could not know whether they were stored. A call that waits here has not been sent, so it can be
 * refused with the certainty that nothing was stored. A call keeps its slot across its retries.
 */
public final class CallQueue {
  /** The estimated memory of a call, not counting its events. */
  private static final int CALL_BYTES = 2 << 10;

  private final NodeLimits limits;
  private final Duration readTimeout;
  private final Clocks clocks;
  private final Runnable onRefusal;
  private final StreamReply.Overloaded tooManyCalls;
  private final StreamReply.Overloaded tooManyBytes;

  private final Turns<Call<?>> turns;

  @GuardedBy("this")
  private long bytes; // of all calls that wait or are in flight

  @GuardedBy("this")
  private long lastEndNanos;

  CallQueue(NodeLimits limits, Duration readTimeout, Clocks clocks, Runnable onRefusal) {
    this.limits = limits;
    this.turns = new Turns<>(limits.maxConcurrentCalls(), /* startsInOrder= */ true, Call::begin);
    this.readTimeout = readTimeout;
    this.clocks = clocks;
    this.onRefusal = onRefusal;
    this.lastEndNanos = clocks.nanoTime().getAsLong();
    this.tooManyCalls =
        overloaded(
            "%s calls wait on this node, the limit (%s.max-queued-calls)"
                .formatted(limits.maxQueuedCalls(), limits.section()));
    this.tooManyBytes =
        overloaded(
            "the calls of this node would exceed %s bytes (%s.max-call-bytes)"
                .formatted(limits.maxCallBytes(), limits.section()));
  }

  public static CallQueue unlimited() {
    return new CallQueue(NodeLimits.NONE, Duration.ZERO, Clocks.system(), () -> {});
  }

  /** A call that waits or is in flight. */
  private final class Call<R> {
    final long sinceNanos = clocks.nanoTime().getAsLong();
    final long size;
    final Supplier<CompletionStage<R>> send;
    final CompletableFuture<R> result = new CompletableFuture<>();

    Call(long size, Supplier<CompletionStage<R>> send) {
      this.size = size;
      this.send = send;
    }

    void begin() {
      CompletionStage<R> answer;
      try {
        answer = send.get();
      } catch (RuntimeException e) {
        answer = failedFuture(e);
      }
      answer.whenComplete((value, failure) -> {
        end(this);
        Stages.complete(result, value, failure);
      });
    }
  }

  /** Runs a query when a slot is free, and passes it the remaining time. */
  public CompletionStage<SizedQuery.Answer> query(
      Function<Duration, CompletionStage<SizedQuery.Answer>> query) {
    Clocks.Moment called = clocks.now();
    return run(
        0,
        readTimeout,
        () -> query.apply(clocks.remaining(readTimeout, called)),
        SizedQuery.Answer::of);
  }

  /**
   * Runs a call when a slot is free.
   *
   * @param timeout for the whole call. The call waits at most two thirds of it, which leaves time
   *     for one attempt
   * @param refused makes the result of a call that is refused and never sent
   */
  public <R> CompletionStage<R> run(
      long eventBytes,
      Duration timeout,
      Supplier<CompletionStage<R>> call,
      Function<StreamReply.ToAny, R> refused) {
    Call<R> next = new Call<>(eventBytes + CALL_BYTES, call);
    boolean hasTurn = false;
    StreamReply.Overloaded refusal;
    synchronized (this) {
      refusal = refusalOf(next.size);
      if (refusal == null) {
        hasTurn = turns.add(next); // If false, end() starts it when a slot is free.
        bytes += next.size;
      }
    }
    if (refusal != null) {
      onRefusal.run();
      return completedFuture(refused.apply(refusal));
    } else if (hasTurn) {
      next.begin();
    } else {
      Duration wait = timeout.minus(timeout.dividedBy(3));
      clocks.onTimeout(next.result, wait, () -> refuseIfWaiting(next, wait, refused));
    }
    return next.result;
  }

  private <R> void refuseIfWaiting(
      Call<R> call, Duration waited, Function<StreamReply.ToAny, R> refused) {
    synchronized (this) {
      if (!turns.withdraw(call)) {
        return; // It is in flight, or has ended.
      }
      bytes -= call.size;
    }
    onRefusal.run();
    call.result.complete(refused.apply(expired(waited)));
  }

  /**
   * Refuses a call before its events are serialized, if there is no room even for an empty one.
   * Under overload, serializing the refused calls would take the CPU from the others.
   */
  public Optional<StreamReply.Overloaded> refuseIfFull() {
    Optional<StreamReply.Overloaded> full = Optional.ofNullable(refusalOf(CALL_BYTES));
    full.ifPresent(refusal -> onRefusal.run());
    return full;
  }

  /** Whether no call has been in flight for this time. */
  synchronized boolean isQuietFor(Duration time) {
    return turns.size() == 0 && clocks.nanoTime().getAsLong() - lastEndNanos > time.toNanos();
  }

  private synchronized StreamReply.@Nullable Overloaded refusalOf(long size) {
    if (bytes > 0 && bytes + size > limits.maxCallBytes()) { // A single call may have any size.
      return tooManyBytes;
    }
    synchronized (turns) { // Makes the three checks atomic.
      boolean hasRoom = turns.isFree() || turns.waiting() < limits.maxQueuedCalls() || isBurst();
      return hasRoom ? null : tooManyCalls;
    }
  }

  /** A short burst may exceed the queue's limit. It is one if the oldest waiting call is recent. */
  private synchronized boolean isBurst() {
    Call<?> first = turns.firstWaiting();
    return first != null
        && clocks.nanoTime().getAsLong() - first.sinceNanos < limits.burst().toNanos();
  }

  private void end(Call<?> call) {
    synchronized (this) {
      lastEndNanos = clocks.nanoTime().getAsLong();
      bytes -= call.size;
    }
    turns.end(call);
  }

  private static StreamReply.Overloaded overloaded(String limit) {
    return new StreamReply.Overloaded(
        limit + "; try again with backoff, and keep fewer calls in flight");
  }

  private StreamReply.Unavailable expired(Duration wait) {
    return new StreamReply.Unavailable(
        "the call was not sent, because it has waited for %s ms behind the %s calls that this node has in flight (%s.max-concurrent-calls); try again with backoff"
            .formatted(wait.toMillis(), limits.maxConcurrentCalls(), limits.section()));
  }
}
