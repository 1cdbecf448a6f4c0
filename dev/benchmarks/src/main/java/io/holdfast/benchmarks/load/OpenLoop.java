// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import io.holdfast.benchmarks.harness.Measurement;
import java.util.Collections;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;

/** Sends each request when it is due, however many are in flight. */
public final class OpenLoop {
  /** On a busy machine, one thread would fall behind an even rate that is high. */
  private static final int SENDERS = 8;

  /** At a high rate, waking for each request would take CPU time from the subject. */
  private static final long LEAST_PAUSE_NANOS = 5_000_000;

  /** Sends the request with a number, which was due at a {@link System#nanoTime}. */
  public interface Request {
    CompletionStage<?> send(int number, long dueNanos);
  }

  private OpenLoop() {}

  /** Sends at an even rate from several threads. Returns when all have succeeded or failed. */
  public static void evenly(int requests, double perSecond, IntFunction<CompletionStage<?>> request)
      throws Exception {
    Progress ended = new Progress(requests);
    long began = System.nanoTime();
    AtomicInteger next = new AtomicInteger();
    Callable<Void> sender =
        () -> {
          for (int i = next.getAndIncrement(); i < requests; i = next.getAndIncrement()) {
            waitUntil(began + (long) (i * 1e9 / perSecond), LEAST_PAUSE_NANOS);
            request.apply(i).whenComplete((answer, failure) -> ended.advance());
          }
          return null;
        };
    ExecutorService threads = Executors.newFixedThreadPool(SENDERS);
    try {
      for (Future<Void> done : threads.invokeAll(Collections.nCopies(SENDERS, sender))) {
        done.get();
      }
    } finally {
      threads.shutdown();
    }
    ended.await("ended");
  }

  /**
   * Sends at random moments from the calling thread, and fails if a request fails. Latencies count
   * from the moment when a request was due, so a stall hides nothing.
   */
  public static Measurement atRandom(int requests, int perSecond, Request request)
      throws InterruptedException {
    Progress acknowledged = new Progress(requests);
    Measurement.Recorder answers = new Measurement.Recorder();
    Random random = new Random(StreamChooser.SEED);
    long next = System.nanoTime();
    for (int i = 0; i < requests; i++) {
      next += (long) (random.nextExponential() * 1e9 / perSecond);
      long due = next;
      waitUntil(due, 0);
      request
          .send(i, due)
          .whenComplete((answer, failure) -> {
            if (failure == null) {
              answers.record(System.nanoTime() - due);
              acknowledged.advance();
            } else {
              acknowledged.fail(failure);
            }
          });
    }
    acknowledged.await("acknowledged");
    return answers.close();
  }

  /** Waits for a {@link System#nanoTime}, unless it has passed. */
  public static void waitUntil(long dueNanos, long leastPauseNanos) {
    while (dueNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(Math.max(leastPauseNanos, dueNanos - System.nanoTime()));
    }
  }
}
