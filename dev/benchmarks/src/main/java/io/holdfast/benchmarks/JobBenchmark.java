// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import static java.util.Objects.requireNonNull;

import io.holdfast.benchmarks.JobPlan.Sync;
import io.holdfast.benchmarks.JobRound.Figure;
import io.holdfast.benchmarks.Workload.Order;
import io.holdfast.benchmarks.report.Results;
import java.util.ArrayList;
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
  private final Map<JobSubject, WorkerProcess> workers;
  private final @Nullable String postgresql;
  private final Results results = new Results();
  private int keyspaces;

  /**
   * @param workers run {@link JobWorker}, one for each subject
   */
  JobBenchmark(JobPlan plan, Map<JobSubject, WorkerProcess> workers, @Nullable String postgresql) {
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
        for (int round = 1; plan.warmUpEvents() > 0 && round <= WARM_UP_ROUNDS; round++) {
          System.err.printf("%s, %s: warm-up %s of %s%n", first, sync, round, WARM_UP_ROUNDS);
          for (JobSubject subject : workers.keySet()) {
            round(nodes, subject, sync, first, true);
          }
        }
        for (Order order : orders) {
          measure(nodes, sync, order);
        }
        if (plan.cases().contains(JobCase.REBUILD_10X)
            && workers.containsKey(JobSubject.HOLDFAST)) {
          measureTenfold(nodes, sync, first);
        }
      }
    }
    return results;
  }

  private void measure(CassandraNodes nodes, Sync sync, Order order) throws Exception {
    String title = "%s, %s: ".formatted(order, sync);
    List<JobSubject> subjects = new ArrayList<>(workers.keySet());
    for (int round = 1; round <= plan.rounds(); round++) {
      System.err.printf("%sround %s of %s%n", title, round, plan.rounds());
      for (JobSubject subject : subjects) {
        for (Figure figure : round(nodes, subject, sync, order, false)) {
          results.add(title + figure.table(), figure.column(), subject.toString(), figure.value());
        }
      }
      // A slowdown over time then affects all subjects.
      Collections.reverse(subjects);
    }
    summarize(title);
  }

  /** Adds the best round of each rebuild, and the share of Holdfast's rate that consumers leave. */
  private void summarize(String title) {
    String scenario = title + JobRound.RATES;
    Map<String, Map<String, List<Double>>> subjects =
        results.scenarios().getOrDefault(scenario, Map.of());
    subjects.forEach(
        (subject, rates) -> {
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
    Map<Integer, CassandraKeyspace> written = new LinkedHashMap<>();
    for (int events : List.of(10 * plan.events(), plan.events())) {
      System.err.printf(Locale.ROOT, "%s: %,d events%n", JobCase.REBUILD_10X, events);
      CassandraKeyspace keyspace = nodes.keyspace("job_" + keyspaces++);
      ask(
          JobSubject.HOLDFAST,
          new JobWorker.Round(keyspace, null, sync, order, events, Set.of(JobCase.REBUILD), true));
      written.put(events, keyspace);
    }
    String scenario = "%s, %s: %s, events/s and heap".formatted(order, sync, JobCase.REBUILD_10X);
    for (int round = 0; round < plan.rounds(); round++) {
      for (Map.Entry<Integer, CassandraKeyspace> store : written.entrySet()) {
        JobWorker.Round rebuild =
            new JobWorker.Round(
                store.getValue(),
                null,
                sync,
                order,
                store.getKey(),
                Set.of(JobCase.REBUILD_10X),
                false);
        String size = String.format(Locale.ROOT, "%,d events", store.getKey());
        ask(JobSubject.HOLDFAST, rebuild).stream()
            .filter(figure -> !figure.table().startsWith(JobRound.CPU))
            .forEach(figure -> results.add(scenario, figure.column(), size, figure.value()));
      }
    }
  }

  private List<Figure> round(
      CassandraNodes nodes, JobSubject subject, Sync sync, Order order, boolean isWarmUp)
      throws Exception {
    Set<JobCase> cases = plan.measuredCases(subject, sync, order);
    if (cases.isEmpty()) {
      return List.of();
    }
    int events = isWarmUp ? plan.warmUpEvents() : plan.measuredEvents(sync, order);
    CassandraKeyspace keyspace = nodes.keyspace("job_" + keyspaces++);
    return ask(
        subject, new JobWorker.Round(keyspace, postgresql, sync, order, events, cases, isWarmUp));
  }

  private List<Figure> ask(JobSubject subject, JobWorker.Round round) throws Exception {
    return List.of(
        requireNonNull(workers.get(subject)).ask(JobWorker.Round.class, round, Figure[].class));
  }
}
