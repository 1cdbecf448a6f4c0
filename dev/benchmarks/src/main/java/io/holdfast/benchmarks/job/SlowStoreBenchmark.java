// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.database.CassandraOptions;
import io.holdfast.benchmarks.harness.Rounds;
import io.holdfast.benchmarks.harness.Workers;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.subject.JobSubject;
import io.holdfast.benchmarks.subject.Site;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Measures the reads of a {@link SlowStore}. All rounds of a subject read the same store. */
record SlowStoreBenchmark(
    JobCase job, JobPlan plan, @Nullable String log, @Nullable String postgresql) {
  private static final int WARM_UP_ROUNDS = 4;

  void run(
      CassandraOptions cassandra,
      Map<JobSubject, String> classPaths,
      List<String> jvmOptions,
      Results results)
      throws Exception {
    List<String> serverOptions =
        jvmOptions.stream().map(option -> option.replace("%v", "cassandra")).toList();
    try (CassandraNodes nodes = cassandra.start("periodic", null, serverOptions);
        Workers processes = new Workers(jvmOptions)) {
      Map<String, SlowStoreWorker> workers = new LinkedHashMap<>();
      for (Map.Entry<JobSubject, String> subject : classPaths.entrySet()) {
        String name = subject.getKey().toString();
        Site site =
            new Site(subject.getKey(), nodes.keyspace("slow_" + workers.size()), postgresql);
        SlowStoreWorker.Start start = new SlowStoreWorker.Start(site, job, log, plan.events());
        workers.put(
            name, processes.start(name, subject.getValue(), SlowStoreWorker.class, start).remote());
      }
      for (Map.Entry<String, SlowStoreWorker> worker : workers.entrySet()) {
        System.err.println("Filling the store of " + worker.getKey());
        worker.getValue().fill();
      }
      Rounds.run(
          plan.warmUpEvents() > 0 ? WARM_UP_ROUNDS : 0,
          plan.rounds(),
          round -> {
            Results kept = round.isWarmUp() ? new Results() : results;
            for (Map.Entry<String, SlowStoreWorker> turn : round.inTurn(workers.entrySet())) {
              turn.getValue().read().report(kept, job.toString(), turn.getKey());
              if (job == JobCase.SUBSCRIPTION) {
                turn.getValue()
                    .subscribe(round.isWarmUp())
                    .report(kept, job.toString(), turn.getKey());
              }
            }
          });
      workers.values().forEach(SlowStoreWorker::stop);
    }
  }
}
