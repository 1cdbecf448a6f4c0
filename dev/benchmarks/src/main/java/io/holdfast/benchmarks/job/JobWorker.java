// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import io.holdfast.benchmarks.database.Sync;
import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.load.EventLog;
import io.holdfast.benchmarks.load.Workload;
import io.holdfast.benchmarks.subject.JobStore;
import io.holdfast.benchmarks.subject.Site;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The worker of one subject of {@link JobBenchmark}. Each round has a new node. */
interface JobWorker {
  /**
   * Runs cases on one node.
   *
   * @param site a new one, unless the only case is {@link JobCase#REBUILD_10X}
   * @param isWarmUp whether the cases that only read are repeated for some seconds
   */
  List<JobRound.Figure> run(
      Site site, Sync sync, Workload.Order order, int events, Set<JobCase> cases, boolean isWarmUp)
      throws Exception;

  /** Names the log, as {@link EventLog#of} takes it. */
  record Start(@Nullable String log) implements Worker<JobWorker> {
    @Override
    public JobWorker start() throws IOException {
      EventLog source = EventLog.of(log);
      return (site, sync, order, events, cases, isWarmUp) -> {
        try (JobStore store = site.startOnlyNode(sync)) {
          return new JobRound(site.subject(), store, new Workload(source, events, order))
              .run(cases, isWarmUp);
        }
      };
    }
  }
}
