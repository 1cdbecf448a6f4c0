// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.report.Results;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Measures the same load on a keyspace that grows. A second node, with a keyspace that gets only
 * the measured load, is the control: the speed of a machine changes more during such a run than
 * growth should change it. Use an instance for one run only.
 */
final class GrowthBenchmark implements AutoCloseable {
  /** New streams, whose creation reads the tables that grow. */
  private static final Load LOAD = new Load.Append(Load.Choice.EXPECTED_NEW, 1, 200, 1);

  /** New streams of 20 events. */
  private static final Load.Append FILL = new Load.Append(Load.Choice.NEW, 1, 200, 20);

  private static final Duration FILL_STEP = Duration.ofSeconds(5);

  /** The number of warm-ups of each node before the first round. */
  private static final int WARM_UPS = 12;

  private final Plan plan;
  private final CassandraMeter meter;
  private final Subject grown;
  private final Subject control;
  private final Results results = new Results();

  /** The number of events that were added to let the keyspace grow. */
  private double added;

  GrowthBenchmark(Contact cassandra, Plan plan) throws IOException {
    this.plan = plan;
    meter = new CassandraMeter(cassandra);
    grown =
        new VariantProcess(
            Variant.HOLDFAST_API, WorkerProcess.self(), cassandra, "grown", List.of());
    control =
        new VariantProcess(
            Variant.HOLDFAST_API, WorkerProcess.self(), cassandra, "control", List.of());
  }

  /**
   * @param sizes the numbers of added events at which to measure, in ascending order
   */
  Results run(List<Long> sizes) throws Exception {
    for (int i = 1; i <= WARM_UPS; i++) {
      System.err.printf("warm-up %d of %d%n", i, WARM_UPS);
      grown.measure(LOAD, plan.warmUp());
      control.measure(LOAD, plan.warmUp());
    }
    for (long size : sizes) {
      fill(size);
      measure(String.format(Locale.ROOT, "%,d events added", size));
    }
    return results;
  }

  private void fill(long size) throws Exception {
    while (added < size) {
      double rate = grown.measure(FILL, FILL_STEP).values().getOrDefault(Figures.RATE, 0.0);
      added += rate * FILL_STEP.toSeconds();
      System.err.printf(Locale.ROOT, "added %,.0f of %,d events%n", added, size);
    }
  }

  private void measure(String scenario) throws Exception {
    // The load before this one may have made the JIT compiler discard code.
    grown.measure(LOAD, plan.warmUp().multipliedBy(2));
    control.measure(LOAD, plan.warmUp());
    meter.settle();
    for (int round = 0; round < plan.rounds(); round++) {
      System.err.printf("%s: round %d of %d%n", scenario, round + 1, plan.rounds());
      boolean isControlFirst = round % 2 == 1;
      if (isControlFirst) {
        record(scenario, "control", meter.measure(control, LOAD, plan.window()));
      }
      record(scenario, "grown", meter.measure(grown, LOAD, plan.window()));
      if (!isControlFirst) {
        record(scenario, "control", meter.measure(control, LOAD, plan.window()));
      }
    }
    record(scenario, "grown", grown.measure(new Load.UseHeap(), plan.window()));
    record(scenario, "control", control.measure(new Load.UseHeap(), plan.window()));
  }

  private void record(String scenario, String variant, Figures figures) {
    figures.values().forEach((figure, value) -> results.add(scenario, figure, variant, value));
    System.err.printf("  %-8s%s%n", variant, figures.line());
  }

  @Override
  public void close() {
    grown.close();
    control.close();
    meter.close();
  }
}
