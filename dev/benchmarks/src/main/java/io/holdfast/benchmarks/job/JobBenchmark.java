// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import static java.util.Objects.requireNonNull;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.database.CassandraOptions;
import io.holdfast.benchmarks.database.Sync;
import io.holdfast.benchmarks.harness.Rounds;
import io.holdfast.benchmarks.job.JobRound.Figure;
import io.holdfast.benchmarks.load.Workload.Order;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.subject.JobSubject;
import io.holdfast.benchmarks.subject.Site;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs the rounds of a {@link JobPlan}. Each subject has one process, which stays warm, and each of
 * its rounds has a new node with new tables. Use an instance once.
 */
final class JobBenchmark {
  /** The second node of a process makes the JIT compilers discard much of their code. */
  private static final int WARM_UP_ROUNDS = 2;

  private final JobPlan plan;
  private final Map<JobSubject, JobWorker> workers;
  private final @Nullable String postgresql;
  private final Results results = new Results();
  private int keyspaces;

  JobBenchmark(JobPlan plan, Map<JobSubject, JobWorker> workers, @Nullable String postgresql) {
    this.plan = plan;
    this.workers = workers;
    this.postgresql = postgresql;
  }

  Results run(CassandraOptions options) throws Exception {
    for (Sync sync : plan.measuredSyncs()) {
      try (CassandraNodes nodes =
          options.start(sync == Sync.DURABLE ? "batch" : "periodic", null, List.of())) {
        Set<Order> orders = plan.measuredOrders(sync);
        Order first = orders.iterator().next();
        for (Order order : orders) {
          boolean warmsUp = order == first && plan.warmUpEvents() > 0;
          measure(nodes, sync, order, warmsUp ? WARM_UP_ROUNDS : 0);
        }
        if (plan.cases().contains(JobCase.REBUILD_10X)
            && workers.containsKey(JobSubject.HOLDFAST)) {
          measureTenfold(nodes, sync, first);
        }
      }
    }
    return results;
  }

  private void measure(CassandraNodes nodes, Sync sync, Order order, int warmUps) throws Exception {
    String title = "%s, %s: ".formatted(order, sync);
    System.err.println(title);
    Rounds.run(
        warmUps,
        plan.rounds(),
        round -> {
          Results kept = round.isWarmUp() ? new Results() : results;
          for (JobSubject subject : round.inTurn(workers.keySet())) {
            for (Figure figure : round(nodes, subject, sync, order, round.isWarmUp())) {
              kept.add(title + figure.table(), figure.column(), subject.toString(), figure.value());
            }
          }
        });
    summarize(title);
  }

  /** Adds the best round of each rebuild, and the share of Holdfast's rate that consumers leave. */
  private void summarize(String title) {
    String scenario = title + JobRound.RATES;
    Map<String, Map<String, List<Double>>> subjects =
        results.scenarios().getOrDefault(scenario, Map.of());
    subjects.forEach((subject, rates) -> {
      List<Double> rebuilds = rates.get(JobCase.REBUILD.toString());
      if (rebuilds != null) {
        results.add(scenario, "best rebuild", subject, Collections.max(rebuilds));
      }
    });
    String holdfast = JobSubject.HOLDFAST.toString();
    Map<String, List<Double>> own = subjects.getOrDefault(holdfast, Map.of());
    List<Double> alone = own.getOrDefault(JobCase.WRITE.toString(), List.of());
    for (JobCase job : List.of(JobCase.FOLLOW, JobCase.FOLLOW_100)) {
      List<Double> followed = own.getOrDefault(job.toString(), List.of());
      for (int round = 0; round < followed.size(); round++) {
        results.add(
            title + "share of the rate of write",
            job.toString(),
            holdfast,
            followed.get(round) / alone.get(round));
      }
    }
  }

  /** Each rebuild has a new node, whose memory has nothing of earlier writes and reads. */
  private void measureTenfold(CassandraNodes nodes, Sync sync, Order order) throws Exception {
    JobWorker worker = requireNonNull(workers.get(JobSubject.HOLDFAST));
    Map<Integer, Site> written = new LinkedHashMap<>();
    for (int events : List.of(10 * plan.events(), plan.events())) {
      System.err.printf(Locale.ROOT, "%s: %,d events%n", JobCase.REBUILD_10X, events);
      Site site = newSite(nodes, JobSubject.HOLDFAST);
      worker.run(site, sync, order, events, Set.of(JobCase.REBUILD), true);
      written.put(events, site);
    }
    String scenario = "%s, %s: %s, events/s and heap".formatted(order, sync, JobCase.REBUILD_10X);
    Set<JobCase> rebuild = Set.of(JobCase.REBUILD_10X);
    Rounds.run(
        plan.rounds(),
        round -> {
          for (Map.Entry<Integer, Site> store : written.entrySet()) {
            String size = String.format(Locale.ROOT, "%,d events", store.getKey());
            worker.run(store.getValue(), sync, order, store.getKey(), rebuild, false).stream()
                .filter(figure -> !figure.table().startsWith(JobRound.CPU))
                .forEach(figure -> results.add(scenario, figure.column(), size, figure.value()));
          }
        });
  }

  private List<Figure> round(
      CassandraNodes nodes, JobSubject subject, Sync sync, Order order, boolean isWarmUp)
      throws Exception {
    Set<JobCase> cases = plan.measuredCases(subject, sync, order);
    if (cases.isEmpty()) {
      return List.of();
    }
    int events = isWarmUp ? plan.warmUpEvents() : plan.measuredEvents(sync, order);
    return requireNonNull(workers.get(subject))
        .run(newSite(nodes, subject), sync, order, events, cases, isWarmUp);
  }

  private Site newSite(CassandraNodes nodes, JobSubject subject) {
    return new Site(subject, nodes.keyspace("job_" + keyspaces++), postgresql);
  }
}
