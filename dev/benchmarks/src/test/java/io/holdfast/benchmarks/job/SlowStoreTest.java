// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.benchmarks.database.CassandraKeyspace;
import io.holdfast.benchmarks.database.Sync;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.load.EventLog;
import io.holdfast.benchmarks.load.Workload;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.JobStore;
import io.holdfast.benchmarks.subject.JobSubject;
import io.holdfast.benchmarks.subject.Site;
import io.holdfast.embedded.CommitLogSync;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.test.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("tooling")
class SlowStoreTest {
  /** The log is long enough for parallel pages, and for a second partition. */
  @Test
  void readersGetEachInsertedEventOnceAndInOrder() throws Exception {
    try (EmbeddedCassandra cassandra =
        EmbeddedCassandra.builder()
            .commitLogSync(CommitLogSync.PERIODIC)
            .startTimeout(Patience.LIMIT)
            .disposable()
            .start()) {
      CassandraKeyspace keyspace =
          new CassandraKeyspace(
              HoldfastNode.contact(cassandra), cassandra.dataFolder().toString(), "slow");
      try (JobStore node =
          new Site(JobSubject.HOLDFAST, keyspace, null).startOnlyNode(Sync.PERIODIC)) {
        Workload workload = new Workload(EventLog.of(null), 6_000, Workload.Order.SCATTERED);
        SlowStore store = new HoldfastSlowStore(node, /* hasMarkers= */ true);
        store.fill(SlowHistory.of(workload));

        // The worker fails at a missing, repeated or misplaced event.
        assertThat(
                new SlowStoreWorker.Running(JobSubject.HOLDFAST, node, store, workload)
                    .read()
                    .values())
            .containsKey(Figures.RATE);
      }
    }
  }
}
