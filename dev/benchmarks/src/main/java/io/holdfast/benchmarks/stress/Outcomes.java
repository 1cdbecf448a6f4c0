// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.stress;

import static java.util.Objects.requireNonNull;

import io.holdfast.benchmarks.harness.Figures;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;

/** Counts the outcomes of requests by name. Thread-safe. */
final class Outcomes {
  static final long LATE_NANOS = Duration.ofSeconds(1).toNanos();

  private final Map<String, LongAdder> counts = new LinkedHashMap<>();

  Outcomes(String... outcomes) {
    for (String outcome : outcomes) {
      counts.put(outcome, new LongAdder());
    }
  }

  void count(String outcome) {
    requireNonNull(counts.get(outcome), outcome).increment();
  }

  /** Counts a request that has just been sent, if it fails or takes over a second. */
  CompletionStage<?> countIfLate(String outcome, CompletionStage<?> request) {
    long sent = System.nanoTime();
    return request.whenComplete((answer, failure) -> {
      if (failure != null || System.nanoTime() - sent > LATE_NANOS) {
        count(outcome);
      }
    });
  }

  Figures figures(long requests) {
    Map<String, Double> figures = new LinkedHashMap<>();
    counts.forEach((outcome, count) -> figures.put(outcome, count.doubleValue()));
    return new Figures(requests, figures);
  }
}
