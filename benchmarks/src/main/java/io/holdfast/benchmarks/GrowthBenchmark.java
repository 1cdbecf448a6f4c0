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
  private static final Load.Replay LOG = new Load.Replay(null, 200);
  private static final Load.Subscribed SUBSCRIBED = new Load.Subscribed(LOG, 100);

  /** New streams with as many events as those of the log have on average. */
  private static final Load.Append FILL = new Load.Append(Load.Choice.NEW, 1, 200, 20);

  private static final Duration FILL_STEP = Duration.ofSeconds(5);

  /** The number of warm-ups of each node before the first round. */
  private static final int WARM_UPS = 12;

  private final Plan plan;
  private final CassandraMeter meter;
  private final WorkerProcess grown;
  private final WorkerProcess control;
  private final Results results = new Results();

  /** The number of events that were added to let the keyspace grow. */
  private double added;

  GrowthBenchmark(Contact cassandra, Plan plan) throws IOException {
    this.plan = plan;
    meter = new CassandraMeter(cassandra);
    grown = WorkerProcess.start(Variant.HOLDFAST_API, cassandra, "grown");
    control = WorkerProcess.start(Variant.HOLDFAST_API, cassandra, "control");
  }

  /**
   * @param sizes the numbers of added events at which to measure, in ascending order. The last size
   *     is measured once more, with subscribers
   */
  Results run(List<Long> sizes) throws Exception {
    grown.prepare(LOG);
    control.prepare(LOG);
    for (int i = 1; i <= WARM_UPS; i++) {
      System.err.printf("warm-up %d of %d%n", i, WARM_UPS);
      grown.measure(LOG, plan.warmUp());
      control.measure(LOG, plan.warmUp());
    }
    String scenario = "";
    for (long size : sizes) {
      fill(size);
      scenario = String.format(Locale.ROOT, "%,d events added", size);
      measure(scenario, LOG);
    }
    measure("%s, %d subscribers".formatted(scenario, SUBSCRIBED.subscribers()), SUBSCRIBED);
    return results;
  }

  private void fill(long size) throws Exception {
    while (added < size) {
      double rate = grown.measure(FILL, FILL_STEP).values().getOrDefault(Figures.RATE, 0.0);
      added += rate * FILL_STEP.toSeconds();
      System.err.printf(Locale.ROOT, "added %,.0f of %,d events%n", added, size);
    }
  }

  private void measure(String scenario, Load load) throws Exception {
    // The load before this one may have made the JIT compiler discard code. Subscribers run code
    // that was not compiled at all, in the node and in Cassandra.
    grown.measure(load, plan.warmUp().multipliedBy(load.equals(LOG) ? 2 : WARM_UPS));
    control.measure(LOG, plan.warmUp());
    meter.settle();
    for (int round = 0; round < plan.rounds(); round++) {
      System.err.printf("%s: round %d of %d%n", scenario, round + 1, plan.rounds());
      boolean isControlFirst = round % 2 == 1;
      if (isControlFirst) {
        record(scenario, "control", meter.measure(control, LOG, plan.window()));
      }
      record(scenario, "grown", meter.measure(grown, load, plan.window()));
      if (!isControlFirst) {
        record(scenario, "control", meter.measure(control, LOG, plan.window()));
      }
    }
    // Subscribers measure the heap while they run.
    if (!load.equals(SUBSCRIBED)) {
      record(scenario, "grown", grown.measure(new Load.UseHeap(), plan.window()));
    }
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
