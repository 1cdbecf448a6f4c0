// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.pekko.WriteRequest;
import io.holdfast.internal.settings.Section;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.pattern.CircuitBreaker;
import org.apache.pekko.pattern.CircuitBreakerOpenException;
import scala.jdk.javaapi.DurationConverters;

/**
 * Runs the journal's writes behind a circuit breaker, times them out, and sends their replies to
 * the persistent actors. Thread-safe.
 *
 * <p>It replaces the handling in Pekko's {@code AsyncWriteJournal}, which sends each reply through
 * the journal's dispatcher and sets a timer for each write. Here the thread that completes a write
 * sends its reply, and a periodic check finds writes that take too long.
 */
public final class WriteRequests {
  /** The number of lock stripes. Actors with the same stripe may wait for each other briefly. */
  private static final int ANSWER_LOCKS = 256;

  /** A request without an answer yet. */
  private record Running(CompletableFuture<?> outcome, Moment began) {}

  private final CircuitBreaker breaker;
  private final Clocks clocks;
  private final Duration callTimeout;
  private final String callTimeoutPath;
  private final Duration resetTimeout;
  private final Object[] answerLocks = new Object[ANSWER_LOCKS];
  private final Set<Running> running = ConcurrentHashMap.newKeySet();

  /** Whether a write is in progress that tests whether the breaker can close. */
  private final AtomicBoolean hasTrialWrite = new AtomicBoolean();

  public WriteRequests(Section breakerSection, Scheduler scheduler, Clocks clocks) {
    this.clocks = clocks;
    this.callTimeout = breakerSection.positiveTime("call-timeout");
    this.callTimeoutPath = breakerSection.pathOf("call-timeout");
    this.resetTimeout = breakerSection.positiveTime("reset-timeout");
    this.breaker = OutageBreaker.configured(breakerSection, scheduler);
    Arrays.setAll(answerLocks, i -> new Object());
  }

  /**
   * Executes a request and answers it.
   *
   * @param write returns for each atomic write the reason for its rejection, if it was rejected; an
   *     empty list if no write was
   */
  public void execute(
      WriteRequest request, Supplier<CompletionStage<List<Optional<Exception>>>> write) {
    // A reply consists of several messages, and the actor may send its next request after the
    // first. The lock keeps the messages of two replies from interleaving.
    Object answerLock = answerLocks[Math.floorMod(request.actor().hashCode(), ANSWER_LOCKS)];
    guarded(write)
        .whenComplete((rejections, failure) -> {
          synchronized (answerLock) {
            if (failure == null) {
              request.succeed(rejections);
            } else {
              request.fail(ScalaFutures.translate(Stages.unwrap(failure)));
            }
          }
        });
  }

  /**
   * Starts a write, unless the breaker is open, and reports its outcome to the breaker. While the
   * breaker is half open, it lets one write through at a time.
   */
  <T> CompletionStage<T> guarded(Supplier<CompletionStage<T>> write) {
    boolean isTrial = breaker.isHalfOpen() && hasTrialWrite.compareAndSet(false, true);
    if (!isTrial && !breaker.isClosed()) {
      return CompletableFuture.failedFuture(
          new CircuitBreakerOpenException(
              DurationConverters.toScala(resetTimeout),
              "Circuit Breaker is open; calls are failing fast"));
    }
    // A copy can time out while the write itself continues.
    CompletableFuture<T> outcome = begin(write).toCompletableFuture().copy();
    Running entry = new Running(outcome, clocks.now());
    running.add(entry);
    return outcome.whenComplete((result, failure) -> {
      running.remove(entry);
      if (isTrial) {
        hasTrialWrite.set(false);
      }
      if (failure == null) {
        breaker.succeed();
      } else {
        breaker.fail();
      }
    });
  }

  private static <T> CompletionStage<T> begin(Supplier<CompletionStage<T>> write) {
    try {
      return write.get();
    } catch (VirtualMachineError fatal) {
      throw fatal;
    } catch (Throwable e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Fails the writes that exceed the breaker's timeout. Must be called every few seconds. */
  public void expire() {
    running.forEach(this::expire);
  }

  private void expire(Running request) {
    if (clocks.remaining(callTimeout, request.began()).isZero()) {
      request
          .outcome()
          .completeExceptionally(
              new TimeoutException(
                  "the write has had no answer for %s s (%s)"
                      .formatted(callTimeout.toSeconds(), callTimeoutPath)));
    }
  }

  /**
   * Replaces {@link #expire} after the journal's actor has stopped: the remaining writes time out
   * without further calls.
   *
   * @return completes when all requests in progress have their answers
   */
  public CompletionStage<Void> close() {
    List<CompletableFuture<?>> answered = new ArrayList<>();
    for (Running request : running) {
      answered.add(request.outcome().handle((result, failure) -> null));
      clocks.pause(clocks.remaining(callTimeout, request.began())).thenRun(() -> expire(request));
    }
    return Stages.all(answered);
  }
}
