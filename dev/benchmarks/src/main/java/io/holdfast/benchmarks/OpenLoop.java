// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;

/** Sends requests at an even rate, whatever their answers are, and counts outcomes. Thread-safe. */
final class OpenLoop {
  static final long LATE_NANOS = Duration.ofSeconds(1).toNanos();

  /** On a busy machine, one thread would fall behind. */
  private static final int SENDERS = 8;

  private final Map<String, LongAdder> counts = new LinkedHashMap<>();

  OpenLoop(String... outcomes) {
    for (String outcome : outcomes) {
      counts.put(outcome, new LongAdder());
    }
  }

  /** Returns when all requests have ended. */
  static void send(int requests, double perSecond, IntFunction<CompletionStage<?>> request)
      throws Exception {
    Progress ended = new Progress(requests);
    long began = System.nanoTime();
    AtomicInteger next = new AtomicInteger();
    Callable<Void> sender =
        () -> {
          for (int i = next.getAndIncrement(); i < requests; i = next.getAndIncrement()) {
            long due = began + (long) (i * 1e9 / perSecond);
            while (due - System.nanoTime() > 0) {
              // Waking for each request would take CPU time from the subject.
              LockSupport.parkNanos(Math.max(5_000_000, due - System.nanoTime()));
            }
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

  void count(String outcome) {
    requireNonNull(counts.get(outcome), outcome).increment();
  }

  /** Counts a request that has just been sent, if it fails or takes over a second. */
  CompletionStage<?> countIfLate(String outcome, CompletionStage<?> request) {
    long sent = System.nanoTime();
    return request.whenComplete(
        (answer, failure) -> {
          if (failure != null || System.nanoTime() - sent > LATE_NANOS) {
            count(outcome);
          }
        });
  }

  Latencies figures(long requests) {
    Map<String, Double> figures = new LinkedHashMap<>();
    counts.forEach((outcome, count) -> figures.put(outcome, count.doubleValue()));
    return new Latencies(requests, figures);
  }
}
