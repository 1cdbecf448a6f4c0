// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * Measures cases with all subjects in turn, and counts the work of their databases. Not
 * thread-safe.
 */
final class LatencyBenchmark {
  private final Map<JobSubject, WorkerProcess> workers;
  private final DriverFloor floor;
  private final DatabaseCosts costs;

  LatencyBenchmark(Map<JobSubject, WorkerProcess> workers, DriverFloor floor, DatabaseCosts costs) {
    this.workers = workers;
    this.floor = floor;
    this.costs = costs;
  }

  /** The figures of each subject, by its name. */
  Map<String, Latencies> measure(LatencyWorker.Request request, Set<DriverFloor.Protocol> floors)
      throws Exception {
    Map<String, Latencies> all = new LinkedHashMap<>();
    for (Map.Entry<JobSubject, WorkerProcess> worker : workers.entrySet()) {
      if (request.load() == LatencyCase.JOB) {
        costs.meter().settle();
      }
      Callable<Latencies> load =
          () -> worker.getValue().ask(LatencyWorker.Request.class, request, Latencies.class);
      all.put(worker.getKey().toString(), costs.of(worker.getKey(), load));
    }
    if (request.load() != LatencyCase.JOB) {
      Duration window = Duration.ofMillis(request.millis());
      for (DriverFloor.Protocol protocol : floors) {
        all.put(
            protocol.toString(),
            costs.onCassandra(
                () ->
                    request.load() == LatencyCase.FIXED_RATE
                        ? floor.measureFixedRate(protocol, request.perSecond(), window)
                        : floor.measure(protocol, request.load(), window)));
      }
    }
    return all;
  }
}
