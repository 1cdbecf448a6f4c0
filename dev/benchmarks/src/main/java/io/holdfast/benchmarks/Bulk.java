// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Sends a fixed number of requests. */
final class Bulk {
  private static final int IN_FLIGHT = 32;
  private static final long ANSWER_SECONDS = 120;

  private Bulk() {}

  /**
   * Sends the requests with the numbers from 0 on in order, with several in flight at a time.
   * Returns when all are answered.
   */
  static void send(int requests, IntFunction<CompletionStage<?>> request) throws Exception {
    send(requests, IN_FLIGHT, request);
  }

  /** The same with this number in flight. */
  static void send(int requests, int inFlight, IntFunction<CompletionStage<?>> request)
      throws Exception {
    Semaphore free = new Semaphore(inFlight);
    AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
    for (int i = 0; i < requests; i++) {
      acquire(free, 1, failed);
      request
          .apply(i)
          .whenComplete(
              (answer, failure) -> {
                failed.compareAndSet(null, failure);
                free.release();
              });
    }
    acquire(free, inFlight, failed);
  }

  private static void acquire(
      Semaphore free, int permits, AtomicReference<@Nullable Throwable> failed)
      throws InterruptedException {
    boolean answered = free.tryAcquire(permits, ANSWER_SECONDS, TimeUnit.SECONDS);
    Throwable failure = failed.get();
    if (failure != null || !answered) {
      throw new IllegalStateException(
          failure != null ? "a request failed" : "no answer within " + ANSWER_SECONDS + " s",
          failure);
    }
  }
}
