// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Measures cases with all subjects in turn, and counts the work of their databases. Not
 * thread-safe.
 */
final class LatencyBenchmark {
  private final Map<JobSubject, WorkerProcess> workers;
  private final DriverFloor floor;
  private final Contact cassandra;
  private final CassandraMeter meter;
  private final @Nullable SyncShim shim;

  LatencyBenchmark(
      Map<JobSubject, WorkerProcess> workers,
      DriverFloor floor,
      Contact cassandra,
      CassandraMeter meter,
      @Nullable SyncShim shim) {
    this.workers = workers;
    this.floor = floor;
    this.cassandra = cassandra;
    this.meter = meter;
    this.shim = shim;
  }

  /** The figures of each subject, by its name. */
  Map<String, Latencies> measure(LatencyWorker.Request request, Set<DriverFloor.Protocol> floors)
      throws Exception {
    Map<String, Latencies> all = new LinkedHashMap<>();
    for (Map.Entry<JobSubject, WorkerProcess> worker : workers.entrySet()) {
      if (request.load() == LatencyCase.JOB) {
        meter.settle();
      }
      Callable<Latencies> load =
          () -> worker.getValue().ask(LatencyWorker.Request.class, request, Latencies.class);
      all.put(
          worker.getKey().toString(),
          worker.getKey() == JobSubject.PEER_JDBC ? withSyncs(load, 1) : onCassandra(load));
    }
    if (request.load().clients > 0) {
      for (DriverFloor.Protocol protocol : floors) {
        all.put(
            protocol.toString(),
            onCassandra(
                () ->
                    floor.measure(protocol, request.load(), Duration.ofMillis(request.millis()))));
      }
    }
    return all;
  }

  /** Adds the costs of one append on one replica. */
  private Latencies onCassandra(Callable<Latencies> load) throws Exception {
    long mutations = meter.mutations();
    CpuTimes before = CpuTimes.now(cassandra.processes());
    Latencies result = withSyncs(load, cassandra.replicas());
    long nanos = CpuTimes.now(cassandra.processes()).minus(before).serverNanos();
    double stored = (double) result.appends() * cassandra.replicas();
    return result
        .with("mutations", (meter.mutations() - mutations) / stored)
        .with("Cassandra CPU µs", nanos / 1e3 / stored);
  }

  private Latencies withSyncs(Callable<Latencies> load, int replicas) throws Exception {
    if (shim == null) {
      return load.call();
    }
    long before = shim.syncs();
    Latencies result = load.call();
    return result.with("syncs", (double) (shim.syncs() - before) / result.appends() / replicas);
  }
}
