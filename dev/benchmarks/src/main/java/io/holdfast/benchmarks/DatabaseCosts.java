// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Counts the work of the databases during a load. */
record DatabaseCosts(Contact cassandra, CassandraMeter meter, @Nullable SyncShim shim) {
  /** Runs a load, and adds the costs in the subject's database. */
  Latencies of(JobSubject subject, Callable<Latencies> load) throws Exception {
    return subject == JobSubject.PEER_JDBC ? withSyncs(load, 1) : onCassandra(load);
  }

  /** Adds the costs of one append on one replica. */
  Latencies onCassandra(Callable<Latencies> load) throws Exception {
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
