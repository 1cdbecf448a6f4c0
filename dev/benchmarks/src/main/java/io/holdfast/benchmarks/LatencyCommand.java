// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import io.holdfast.test.Postgres;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the latency of appends that wait for the disk. */
@Command(
    name = "latency",
    description =
        "The latency of durable appends, of cold streams, of a replayed log and of a busy stream, and the time until a handler has them, beside both peers and the bare driver. It starts a server of the installed PostgreSQL.",
    mixinStandardHelpOptions = true)
final class LatencyCommand implements Callable<Integer> {
  @Mixin private final CassandraOptions cassandra = new CassandraOptions();
  @Mixin private final RunOptions run = new RunOptions();

  @Option(
      names = "--cases",
      paramLabel = "CASE",
      split = ",",
      description = "Any of ${COMPLETION-CANDIDATES} (default: all; replay only with --log).")
  private Set<LatencyCase> cases = EnumSet.noneOf(LatencyCase.class);

  @Option(
      names = "--busy",
      description = "Short for the cases busy-1, busy-64, busy-nodes and busy-appends.")
  private boolean busyStream;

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
      description = "The event log of the cases job and replay, as the benchmark job takes it.")
  private @Nullable Path log;

  @Option(
      names = "--streams",
      paramLabel = "N",
      defaultValue = "200",
      description =
          "Streams of a cold case with one client; 64 clients use five times as many (default: ${DEFAULT-VALUE}).")
  private int streams;

  @Option(
      names = "--commands",
      paramLabel = "N",
      defaultValue = "1000",
      description =
          "Commands of the case replay, from the beginning of the log (default: ${DEFAULT-VALUE}).")
  private int commands;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "One more option for the JVMs of the subjects and of Cassandra.")
  private List<String> jvmOptions = List.of();

  private final Results results = new Results();

  /** Measures cases once, with syncs that are this much slower. */
  private interface Round {
    void measure(int delayMillis) throws Exception;
  }

  @Override
  public Integer call() throws Exception {
    Plan plan = run.plan();
    JobPlan.require("--events", events, 1, JobPlan.MAX_EVENTS);
    JobPlan.require("--rate", rate, 1, 100_000);
    delays.forEach(millis -> JobPlan.require("--slower-sync", millis, 0, 100));
    JobPlan.require("--streams", streams, 1, 10_000);
    JobPlan.require("--commands", commands, 1, 100_000);
    List<LatencyCase> chosen = cases();
    List<LatencyCase> warm =
        chosen.stream().filter(load -> !load.isCold() && !load.isBusy()).toList();
    List<LatencyCase> busy = chosen.stream().filter(LatencyCase::isBusy).toList();
    List<LatencyCase> cold = chosen.stream().filter(LatencyCase::isCold).toList();
    Set<JobSubject> subjects = subjects();
    try (SyncShim shim = delays.isEmpty() ? null : new SyncShim();
        Postgres postgres =
            subjects.contains(JobSubject.PEER_JDBC)
                ? new Postgres(shim == null ? Map.of() : shim.environment())
                : null;
        CassandraNodes nodes =
            cassandra.start(
                delays.stream().anyMatch(millis -> millis > 0) ? "group" : "batch",
                shim == null ? null : shim.javaHome(),
                jvmOptions);
        CassandraMeter meter = new CassandraMeter(nodes.direct())) {
      DatabaseCosts costs = new DatabaseCosts(nodes.direct(), meter, shim);
      List<Site> sites =
          subjects.stream()
              .map(
                  subject ->
                      new Site(
                          subject,
                          nodes.keyspace("latency_" + subject.name().toLowerCase(Locale.ROOT)),
                          postgres == null ? null : postgres.url()))
              .toList();
      if (!warm.isEmpty()) {
        measureWarm(warm, sites, plan, costs);
      }
      if (!cold.isEmpty()) {
        measureCold(cold, sites, plan, costs);
      }
      if (!busy.isEmpty()) {
        measureBusy(busy, sites, plan, costs);
      }
      run.report(
          "latency",
          results,
          Tables.blocks(results) + BusyGoals.markdown(results),
          Map.of(
              "replicas",
              cassandra.replicas(),
              "streams",
              streams,
              "commands",
              commands,
              "jvmOptions",
              jvmOptions));
    }
    return 0;
  }

  private List<LatencyCase> cases() throws IOException {
    Set<LatencyCase> named = new LinkedHashSet<>(cases);
    if (busyStream) {
      Stream.of(LatencyCase.values()).filter(LatencyCase::isBusy).forEach(named::add);
    }
    List<LatencyCase> chosen =
        new ArrayList<>(named.isEmpty() ? EnumSet.allOf(LatencyCase.class) : named);
    if (log != null) {
      // Refuses an unsuitable file before any process starts.
      EventLog.read(log);
    } else if (chosen.remove(LatencyCase.REPLAY) && !named.isEmpty()) {
      throw new IllegalArgumentException("the case replay needs --log FILE");
    }
    return chosen;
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

  private void warmUp(
      JobSubject subject, WorkerProcess worker, List<LatencyCase> measured, Duration time)
      throws Exception {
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
    for (LatencyCase load : measured) {
      if (load.clients == 0) {
        worker.ask(
            LatencyWorker.Request.class,
            new LatencyWorker.Request(load, time.toMillis() / loads.size(), rate),
            Latencies.class);
      }
    }
  }

  private void measureWarm(
      List<LatencyCase> loads, List<Site> sites, Plan plan, DatabaseCosts costs) throws Exception {
    Map<JobSubject, WorkerProcess> workers = new EnumMap<>(JobSubject.class);
    try (DriverFloor floor = new DriverFloor(costs.cassandra())) {
      for (Site site : sites) {
        JobSubject subject = site.subject();
        LatencyWorker.Start start =
            new LatencyWorker.Start(subject, site.keyspace(), site.postgresql(), logFile(), events);
        WorkerProcess worker =
            WorkerProcess.start(
                subject.toString(),
                JobCommand.classPath(subject, baseline),
                LatencyWorker.class,
                start,
                jvmOptions);
        workers.put(subject, worker);
        warmUp(subject, worker, loads, plan.warmUp());
      }
      for (DriverFloor.Protocol protocol : floors) {
        floor.measure(protocol, LatencyCase.CLIENTS_64, plan.warmUp().dividedBy(4));
      }
      costs.meter().settle();
      LatencyBenchmark benchmark = new LatencyBenchmark(workers, floor, costs);
      inRounds(
          plan,
          costs.shim(),
          millis -> {
            for (LatencyCase load : loads) {
              benchmark
                  .measure(new LatencyWorker.Request(load, plan.window().toMillis(), rate), floors)
                  .forEach((subject, measured) -> add(millis, load, subject, measured));
            }
          });
    } finally {
      workers.values().forEach(WorkerProcess::close);
    }
  }

  private void measureCold(
      List<LatencyCase> loads, List<Site> sites, Plan plan, DatabaseCosts costs) throws Exception {
    ColdBenchmark.Scope scope =
        new ColdBenchmark.Scope(loads, streams, commands, logFile(), jvmOptions);
    Map<String, ColdBenchmark> benchmarks = new LinkedHashMap<>();
    try {
      for (Site site : sites) {
        // The nodes of the warm cases have not stopped in order, so their tables are not used.
        ColdBenchmark benchmark =
            new ColdBenchmark(
                scope, site.another(0), JobCommand.classPath(site.subject(), baseline), costs);
        benchmarks.put(site.subject().toString(), benchmark);
        System.err.println("Warm-up of " + site.subject() + " for cold streams");
        benchmark.warmUp(plan.warmUp());
      }
      List<Map.Entry<String, ColdBenchmark>> order = new ArrayList<>(benchmarks.entrySet());
      inRounds(
          plan,
          costs.shim(),
          millis -> {
            for (Map.Entry<String, ColdBenchmark> subject : order) {
              subject
                  .getValue()
                  .measure((load, measured) -> add(millis, load, subject.getKey(), measured));
            }
            // A change of speed over time then affects all subjects.
            Collections.reverse(order);
          });
    } finally {
      benchmarks.values().forEach(ColdBenchmark::close);
    }
  }

  private void measureBusy(
      List<LatencyCase> loads, List<Site> sites, Plan plan, DatabaseCosts costs) throws Exception {
    Map<String, BusyBenchmark> benchmarks = new LinkedHashMap<>();
    try {
      for (Site site : sites) {
        List<LatencyCase> possible = BusyBenchmark.casesOf(site.subject(), loads);
        if (!possible.isEmpty()) {
          String classPath = JobCommand.classPath(site.subject(), baseline);
          BusyBenchmark benchmark =
              new BusyBenchmark(site.another("busy"), possible, classPath, jvmOptions, costs);
          benchmarks.put(site.subject().toString(), benchmark);
          System.err.println("Warm-up of " + site.subject() + " for a busy stream");
          benchmark.warmUp(plan.warmUp());
        }
      }
      costs.meter().settle();
      inRounds(
          plan,
          costs.shim(),
          millis -> {
            for (Map.Entry<String, BusyBenchmark> subject : benchmarks.entrySet()) {
              subject
                  .getValue()
                  .measure(
                      plan.window(),
                      (load, measured) -> add(millis, load, subject.getKey(), measured));
            }
          });
    } finally {
      benchmarks.values().forEach(BusyBenchmark::close);
    }
  }

  private @Nullable String logFile() {
    return log == null ? null : log.toString();
  }

  private void inRounds(Plan plan, @Nullable SyncShim shim, Round round) throws Exception {
    for (int number = 1; number <= plan.rounds(); number++) {
      System.err.printf("Round %s of %s%n", number, plan.rounds());
      if (shim == null) {
        round.measure(0);
      } else {
        for (int millis : delays) {
          shim.delay(Duration.ofMillis(millis));
          round.measure(millis);
        }
        shim.delay(Duration.ZERO);
      }
    }
  }

  private void add(int delayMillis, LatencyCase load, String subject, Latencies measured) {
    String scenario = LatencyPage.scenario(delayMillis, load.toString());
    measured.figures().forEach((figure, value) -> results.add(scenario, figure, subject, value));
    System.err.printf("  %s, %s: %s%n", scenario, subject, measured);
  }
}
