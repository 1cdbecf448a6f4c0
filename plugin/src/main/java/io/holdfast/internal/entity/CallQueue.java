// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Stages;
import io.holdfast.internal.Turns;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the calls that a node has in flight. Too many would all time out together, with unknown
 * outcomes. Further calls wait here, where they can still be refused with certainty, and begin in
 * their order. A call keeps its place in flight over its retries. Thread-safe.
 */
public final class CallQueue {
  /** The memory of a call besides its events. */
  private static final int CALL_BYTES = 2 << 10;

  private final NodeLimits limits;
  private final Duration readTimeout;
  private final Clocks clocks;
  private final Runnable onRefusal;
  private final StreamReply.Overloaded tooManyCalls;
  private final StreamReply.Overloaded tooManyBytes;

  private final Turns<Waiting<?>> turns;

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long lastEndNanos;

  CallQueue(NodeLimits limits, Duration readTimeout, Clocks clocks, Runnable onRefusal) {
    this.limits = limits;
    this.turns =
        new Turns<>(limits.maxConcurrentCalls(), /* startsInOrder= */ true, Waiting::begin);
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

  private final class Waiting<R> {
    final long sinceNanos = clocks.nanoTime().getAsLong();
    final long size;
    final Supplier<CompletionStage<R>> call;
    final CompletableFuture<R> result = new CompletableFuture<>();

    Waiting(long size, Supplier<CompletionStage<R>> call) {
      this.size = size;
      this.call = call;
    }

    void begin() {
      CompletionStage<R> answer;
      try {
        answer = call.get();
      } catch (RuntimeException e) {
        answer = failedFuture(e);
      }
      answer.whenComplete(
          (value, failure) -> {
            end(this);
            Stages.complete(result, value, failure);
          });
    }
  }

  /** Runs a query when its turn has come, and passes it the time that is left. */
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
   * Runs a call when its turn has come.
   *
   * @param timeout of the whole call. It waits for two thirds of it, which leaves one attempt
   * @param refused converts the reason why the call never begins
   */
  public <R> CompletionStage<R> run(
      long eventBytes,
      Duration timeout,
      Supplier<CompletionStage<R>> call,
      Function<StreamReply.ToAny, R> refused) {
    Waiting<R> next = new Waiting<>(eventBytes + CALL_BYTES, call);
    boolean begins;
    StreamReply.Overloaded full;
    synchronized (this) {
      full = refusalOf(next.size);
      begins = full == null && turns.add(next);
      bytes += full == null ? next.size : 0;
    }
    if (full != null) {
      onRefusal.run();
      return completedFuture(refused.apply(full));
    } else if (begins) {
      next.begin();
    } else {
      Duration wait = timeout.minus(timeout.dividedBy(3));
      clocks.onTimeout(
          next.result,
          wait,
          () -> {
            if (withdraw(next)) {
              onRefusal.run();
              next.result.complete(refused.apply(expired(wait)));
            }
          });
    }
    return next.result;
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
    if (bytes > 0 && bytes + size > limits.maxCallBytes()) {
      return tooManyBytes;
    }
    synchronized (turns) { // The three answers must be of one moment.
      boolean hasRoom = turns.isFree() || turns.waiting() < limits.maxQueuedCalls() || isBurst();
      return hasRoom ? null : tooManyCalls;
    }
  }

  /** A burst may exceed the queue's limit. Unlike in an overload, its oldest call is young. */
  private synchronized boolean isBurst() {
    Waiting<?> first = turns.firstWaiting();
    return first != null
        && clocks.nanoTime().getAsLong() - first.sinceNanos < limits.burst().toNanos();
  }

  private synchronized boolean withdraw(Waiting<?> call) {
    boolean hasWaited = turns.withdraw(call);
    bytes -= hasWaited ? call.size : 0;
    return hasWaited;
  }

  private void end(Waiting<?> call) {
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
