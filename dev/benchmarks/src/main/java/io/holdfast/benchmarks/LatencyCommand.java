// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import io.holdfast.test.Postgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the latency of appends that wait for the disk. */
@Command(
    name = "latency",
    description =
        "The latency of durable appends, and the time until a handler has them, beside both peers and the bare driver. It starts a server of the installed PostgreSQL.",
    mixinStandardHelpOptions = true)
final class LatencyCommand implements Callable<Integer> {
  @Mixin private final CassandraOptions cassandra = new CassandraOptions();
  @Mixin private final RunOptions run = new RunOptions();

  @Option(
      names = "--cases",
      paramLabel = "CASE",
      split = ",",
      description = "Any of ${COMPLETION-CANDIDATES} (default: all).")
  private Set<LatencyCase> cases = EnumSet.allOf(LatencyCase.class);

  @Option(
      names = "--only",
      paramLabel = "SUBJECT",
      split = ",",
      description = "Any of ${COMPLETION-CANDIDATES} (default: all that can run).")
  private Set<JobSubject> only = EnumSet.noneOf(JobSubject.class);

  @Option(
      names = "--floors",
      paramLabel = "FLOOR",
      split = ",",
      description = "Any of ${COMPLETION-CANDIDATES} (default: all).")
  private Set<DriverFloor.Protocol> floors = EnumSet.allOf(DriverFloor.Protocol.class);

  @Option(
      names = "--slower-sync",
      paramLabel = "MILLIS",
      split = ",",
      description =
          "Prolongs each sync of the databases by 0 to 100 ms, and counts the syncs. Several values are measured in turn. Needs Linux and cc.")
  private List<Integer> delays = List.of();

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "100",
      description = "Appends a second in the case fixed-rate (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--baseline",
      paramLabel = "FOLDER",
      description =
          "Another clone of this project, whose plugin is built: the subject baseline runs with it.")
  private @Nullable Path baseline;

  @Option(
      names = "--events",
      paramLabel = "N",
      defaultValue = "50000",
      description = "Events of the case job (default: ${DEFAULT-VALUE}).")
  private int events;

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description = "The event log of the case job, as the benchmark job takes it.")
  private @Nullable Path log;

  @Override
  public Integer call() throws Exception {
    Plan plan = run.plan();
    JobPlan.require("--events", events, 1, JobPlan.MAX_EVENTS);
    JobPlan.require("--rate", rate, 1, 100_000);
    delays.forEach(millis -> JobPlan.require("--slower-sync", millis, 0, 100));
    Set<JobSubject> subjects = subjects();
    Map<JobSubject, WorkerProcess> workers = new EnumMap<>(JobSubject.class);
    try (SyncShim shim = delays.isEmpty() ? null : new SyncShim();
        Postgres postgres =
            subjects.contains(JobSubject.PEER_JDBC)
                ? new Postgres(shim == null ? Map.of() : shim.environment())
                : null;
        CassandraNodes nodes =
            cassandra.start(
                delays.stream().anyMatch(millis -> millis > 0) ? "group" : "batch",
                shim == null ? null : shim.javaHome());
        CassandraMeter meter = new CassandraMeter(nodes.direct());
        DriverFloor floor = new DriverFloor(nodes.direct())) {
      try {
        for (JobSubject subject : subjects) {
          LatencyWorker.Start start =
              new LatencyWorker.Start(
                  subject,
                  nodes.keyspace("latency_" + workers.size()),
                  postgres == null ? null : postgres.url(),
                  log == null ? null : log.toString(),
                  events);
          WorkerProcess worker =
              WorkerProcess.start(
                  subject.toString(),
                  JobCommand.classPath(subject, baseline),
                  LatencyWorker.class,
                  start,
                  List.of());
          workers.put(subject, worker);
          warmUp(subject, worker, plan.warmUp());
        }
        for (DriverFloor.Protocol protocol : floors) {
          floor.measure(protocol, LatencyCase.CLIENTS_64, plan.warmUp().dividedBy(4));
        }
        meter.settle();
        Results results =
            measure(new LatencyBenchmark(workers, floor, nodes.direct(), meter, shim), plan, shim);
        run.report(
            "latency", results, Tables.blocks(results), Map.of("replicas", cassandra.replicas()));
      } finally {
        workers.values().forEach(WorkerProcess::close);
      }
    }
    return 0;
  }

  private Set<JobSubject> subjects() {
    Set<JobSubject> subjects =
        only.isEmpty() ? EnumSet.allOf(JobSubject.class) : EnumSet.copyOf(only);
    if (baseline == null && subjects.remove(JobSubject.BASELINE) && !only.isEmpty()) {
      throw new IllegalArgumentException("the subject baseline needs --baseline FOLDER");
    }
    if (only.isEmpty() && !Postgres.isInstalled()) {
      System.err.println("peer-jdbc is left out, because PostgreSQL is not installed.");
      subjects.remove(JobSubject.PEER_JDBC);
    }
    return subjects;
  }

  private void warmUp(JobSubject subject, WorkerProcess worker, Duration time) throws Exception {
    System.err.println("Warm-up of " + subject);

    List<LatencyCase> loads =
        List.of(
            LatencyCase.NEW_64,
            LatencyCase.CLIENTS_200,
            LatencyCase.CLIENTS_64,
            LatencyCase.CLIENTS_16);
    for (LatencyCase load : loads) {
      worker.ask(
          LatencyWorker.Request.class,
          new LatencyWorker.Request(load, time.toMillis() / loads.size(), rate),
          Latencies.class);
    }
    // Last, because the reader of peer-jdbc begins after a stored event.
    for (LatencyCase load : cases) {
      if (load.clients == 0) {
        worker.ask(
            LatencyWorker.Request.class,
            new LatencyWorker.Request(load, time.toMillis() / loads.size(), rate),
            Latencies.class);
      }
    }
  }

  private Results measure(LatencyBenchmark benchmark, Plan plan, @Nullable SyncShim shim)
      throws Exception {
    Results results = new Results();
    for (int round = 1; round <= plan.rounds(); round++) {
      for (int millis : delays.isEmpty() ? List.of(0) : delays) {
        if (shim != null) {
          shim.delay(Duration.ofMillis(millis));
        }
        for (LatencyCase load : cases) {
          String scenario = LatencyPage.scenario(millis, load);
          System.err.printf("%s, round %s of %s%n", scenario, round, plan.rounds());
          benchmark
              .measure(new LatencyWorker.Request(load, plan.window().toMillis(), rate), floors)
              .forEach(
                  (subject, measured) -> {
                    measured
                        .figures()
                        .forEach((figure, value) -> results.add(scenario, figure, subject, value));
                    System.err.printf("  %s: %s%n", subject, measured);
                  });
        }
      }
    }
    return results;
  }
}
