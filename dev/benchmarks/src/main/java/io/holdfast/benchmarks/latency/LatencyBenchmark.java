// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.harness.Figures;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** Measures one kind of {@link LatencyCase} with one subject. Not thread-safe. */
interface LatencyBenchmark {
  /** Prepares the subject for these cases. */
  void warmUp(List<LatencyCase> cases, Duration time) throws Exception;

  /** Measures each case once, if the subject has it. */
  void measure(List<LatencyCase> cases, Duration window, BiConsumer<LatencyCase, Figures> results)
      throws Exception;
}
