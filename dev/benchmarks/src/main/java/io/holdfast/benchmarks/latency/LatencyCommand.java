// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.database.CassandraOptions;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.database.SyncShim;
import io.holdfast.benchmarks.database.ZonedPostgres;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Rounds;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.harness.Workers;
import io.holdfast.benchmarks.job.JobPlan;
import io.holdfast.benchmarks.load.EventLog;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import io.holdfast.benchmarks.subject.DatabaseMeter;
import io.holdfast.benchmarks.subject.JobSubject;
import io.holdfast.benchmarks.subject.Site;
import io.holdfast.test.Postgres;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the latency of appends that wait for the disk. */
@Command(
    name = "latency",
    description =
        "The latency of durable appends, of cold streams, of a replayed log, of transactions and of a busy stream, and the time until a handler has them, beside both peers and the bare driver. It starts a server of the installed PostgreSQL.",
    mixinStandardHelpOptions = true)
public final class LatencyCommand implements Callable<Integer> {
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

  @Option(names = "--transactions", description = "Short for the cases from command-1 to send-64.")
  private boolean transactions;

  @Option(
      names = "--zones",
      paramLabel = "MILLIS",
      description =
          "Runs cases of its own across three zones, with a round trip of 0 to 10 ms between them, and counts the trips. Cassandra has three replicas, and PostgreSQL a synchronous standby.")
  private @Nullable Double zones;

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
          "Streams of a cold case with one client; 64 clients use five times as many, also in send-64. With --zones, the most requests of one client (default: ${DEFAULT-VALUE}).")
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

  @Override
  public Integer call() throws Exception {
    run.plan(); // Refuses wrong times before any process starts.
    RunOptions.require("--events", events, 1, JobPlan.MAX_EVENTS);
    RunOptions.require("--rate", rate, 1, 100_000);
    delays.forEach(millis -> RunOptions.require("--slower-sync", millis, 0, 100));
    RunOptions.require("--streams", streams, 1, 10_000);
    RunOptions.require("--commands", commands, 1, 100_000);
    if (zones != null) {
      measureZones(zones);
      return 0;
    }
    List<LatencyCase> chosen = cases();
    List<LatencyCase> warm =
        chosen.stream()
            .filter(load -> !load.isCold() && !load.isBusy() && !load.isOfTransactions())
            .toList();
    List<LatencyCase> busy = chosen.stream().filter(LatencyCase::isBusy).toList();
    List<LatencyCase> cold = chosen.stream().filter(LatencyCase::isCold).toList();
    Set<JobSubject> subjects = subjects();
    try (SyncShim shim = delays.isEmpty() ? null : new SyncShim();
        Postgres postgres = postgres(subjects, shim);
        CassandraNodes nodes =
            cassandra.start(commitLogSync(), shim == null ? null : shim.javaHome(), jvmOptions);
        DatabaseMeter meter = new DatabaseMeter(nodes.direct(), shim)) {
      List<Site> sites =
          subjects.stream()
              .map(subject ->
                  new Site(
                      subject,
                      nodes.keyspace("latency_" + subject.name().toLowerCase(Locale.ROOT)),
                      postgres == null ? null : postgres.url()))
              .toList();
      if (!warm.isEmpty()) {
        measureWarm(warm, sites, meter, nodes.direct());
      }
      if (!cold.isEmpty()) {
        measureCold(cold, sites, meter);
      }
      if (!busy.isEmpty()) {
        measureBusy(busy, sites, meter);
      }
      measureTransactions(
          chosen.stream().filter(LatencyCase::isOfTransactions).toList(), sites, meter);
      run.report(
          "latency",
          results,
          Tables.blocks(results)
              + LatencyPage.markdown(results)
              + LatencyPage.busyMarkdown(results)
              + LatencyPage.transactionsMarkdown(results)
              + BusyGoals.markdown(results),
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

  private static @Nullable Postgres postgres(Set<JobSubject> subjects, @Nullable SyncShim shim)
      throws IOException {
    return subjects.contains(JobSubject.PEER_JDBC)
        ? new Postgres(shim == null ? Map.of() : shim.environment())
        : null;
  }

  private String commitLogSync() {
    return delays.stream().anyMatch(millis -> millis > 0) ? "group" : "batch";
  }

  private void measureZones(double millis) throws Exception {
    if (!(millis >= 0 && millis <= 10)) {
      throw new IllegalArgumentException(
          "--zones is %s; it must be from 0 to 10".formatted(millis));
    } else if (!cases.isEmpty() || busyStream || transactions || log != null) {
      throw new IllegalArgumentException(
          "--zones has its own cases; leave out --cases, --busy, --transactions and --log");
    } else if (delays.size() > 1 || (cassandra.replicas() != 1 && cassandra.replicas() != 3)) {
      throw new IllegalArgumentException(
          "--zones has three replicas and one disk; leave out --replicas, and give --slower-sync one value");
    }
    int syncMillis = delays.isEmpty() ? 0 : delays.get(0);
    Set<JobSubject> subjects = subjects();
    try (SyncShim shim = delays.isEmpty() ? null : new SyncShim();
        Postgres primary = postgres(subjects, shim);
        CassandraNodes nodes =
            cassandra.startInZones(
                commitLogSync(), shim == null ? null : shim.javaHome(), jvmOptions);
        ZonedPostgres postgres =
            primary == null ? null : new ZonedPostgres(primary, nodes::roundTrip)) {
      Duration roundTrip = Duration.ofNanos(Math.round(millis * 1e6));
      Results measured =
          new ZoneBenchmark(
                  nodes,
                  postgres,
                  shim,
                  roundTrip,
                  Duration.ofMillis(syncMillis),
                  run.plan(),
                  streams)
              .run(subjects, baseline, jvmOptions);
      run.report(
          "zones",
          measured,
          Tables.blocks(measured) + ZoneBenchmark.markdown(measured),
          Map.of(
              "roundTripMillis", millis, "slowerSyncMillis", syncMillis, "jvmOptions", jvmOptions));
    }
  }

  private List<LatencyCase> cases() throws IOException {
    Set<LatencyCase> named = new LinkedHashSet<>(cases);
    if (busyStream) {
      Stream.of(LatencyCase.values()).filter(LatencyCase::isBusy).forEach(named::add);
    }
    if (transactions) {
      Stream.of(LatencyCase.values()).filter(LatencyCase::isOfTransactions).forEach(named::add);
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
    Set<JobSubject> subjects = JobSubject.chosen(only, baseline);
    if (only.isEmpty() && !Postgres.isInstalled()) {
      System.err.println("peer-jdbc is left out, because PostgreSQL is not installed.");
      subjects.remove(JobSubject.PEER_JDBC);
    }
    return subjects;
  }

  private void measureWarm(
      List<LatencyCase> loads, List<Site> sites, DatabaseMeter meter, Contact contact)
      throws Exception {
    Map<String, LatencyBenchmark> subjects = new LinkedHashMap<>();
    try (Workers workers = new Workers(jvmOptions);
        DriverFloor driver = new DriverFloor(contact)) {
      for (Site site : sites) {
        String name = site.subject().toString();
        String classPath = site.subject().classPath(baseline);
        WarmWorker.Start start = new WarmWorker.Start(site, logFile(), events, rate);
        WarmWorker.Calls worker =
            workers.start(name, classPath, WarmWorker.Calls.class, start).remote();
        subjects.put(name, warmUp(name, new WarmBenchmark(site.subject(), worker, meter), loads));
      }
      for (DriverFloor.Protocol floor : floors) {
        String name = floor.toString();
        subjects.put(name, warmUp(name, new FloorBenchmark(driver, floor, rate, meter), loads));
      }
      measure(subjects, loads.stream().map(List::of).toList(), meter);
    }
  }

  private void measureCold(List<LatencyCase> loads, List<Site> sites, DatabaseMeter meter)
      throws Exception {
    Map<String, LatencyBenchmark> subjects = new LinkedHashMap<>();
    ColdWorker.Start start = new ColdWorker.Start(logFile());
    List<String> options =
        Stream.concat(ColdBenchmark.QUICK_RESTARTS.stream(), jvmOptions.stream()).toList();
    try (Workers workers = new Workers(options)) {
      for (Site site : sites) {
        String name = site.subject().toString();
        String classPath = site.subject().classPath(baseline);
        ColdBenchmark.Launcher launcher =
            more -> workers.start(name, classPath, ColdBenchmark.Calls.class, start, more);
        // The nodes of the warm cases have not stopped in order, so their tables are not used.
        ColdBenchmark cold = new ColdBenchmark(site.another(0), streams, commands, launcher, meter);
        subjects.put(name, warmUp(name, cold, loads));
      }
      measure(subjects, List.of(loads), meter);
    }
  }

  private void measureBusy(List<LatencyCase> loads, List<Site> sites, DatabaseMeter meter)
      throws Exception {
    Map<String, LatencyBenchmark> subjects = new LinkedHashMap<>();
    try (Workers workers = new Workers(jvmOptions)) {
      for (Site site : sites) {
        String name = site.subject().toString();
        String classPath = site.subject().classPath(baseline);
        List<LatencyCase> possible = BusyBenchmark.casesOf(site.subject(), loads);
        if (!possible.isEmpty()) {
          BusyWorker.Start start = new BusyWorker.Start(site.another("busy"), possible);
          BusyBenchmark.Calls worker =
              workers.start(name, classPath, BusyBenchmark.Calls.class, start).remote();
          subjects.put(name, warmUp(name, new BusyBenchmark(site.subject(), worker, meter), loads));
        }
      }
      measure(subjects, List.of(loads), meter);
    }
  }

  private void measureTransactions(List<LatencyCase> loads, List<Site> sites, DatabaseMeter meter)
      throws Exception {
    Map<String, LatencyBenchmark> subjects = new LinkedHashMap<>();
    try (Workers workers = new Workers(jvmOptions)) {
      for (Site site : sites) {
        if (!TransactionBenchmark.casesOf(site.subject(), loads).isEmpty()) {
          String name = site.subject().toString();
          var start = new TransactionBenchmark.Start(site.another("tx"), 5 * streams);
          WarmWorker.Calls worker =
              workers
                  .start(name, site.subject().classPath(baseline), WarmWorker.Calls.class, start)
                  .remote();
          subjects.put(
              name, warmUp(name, new TransactionBenchmark(site.subject(), worker, meter), loads));
        }
      }
      if (!subjects.isEmpty()) {
        measure(subjects, loads.stream().map(List::of).toList(), meter);
      }
    }
  }

  private @Nullable String logFile() {
    return log == null ? null : log.toString();
  }

  private LatencyBenchmark warmUp(String name, LatencyBenchmark subject, List<LatencyCase> loads)
      throws Exception {
    System.err.println("Warm-up of " + name);
    subject.warmUp(loads, run.plan().warmUp());
    return subject;
  }

  /**
   * Runs the rounds. A subject measures all cases of a group before the next subject has its turn.
   */
  private void measure(
      Map<String, LatencyBenchmark> subjects, List<List<LatencyCase>> groups, DatabaseMeter meter)
      throws Exception {
    meter.settle();
    Rounds.run(
        run.plan().rounds(),
        round -> {
          for (int millis : delays.isEmpty() ? List.of(0) : delays) {
            meter.delaySyncs(Duration.ofMillis(millis));
            for (List<LatencyCase> group : groups) {
              for (Map.Entry<String, LatencyBenchmark> turn : round.inTurn(subjects.entrySet())) {
                turn.getValue()
                    .measure(group, run.plan().window(), reporter(millis, turn.getKey()));
              }
            }
          }
        });
    meter.delaySyncs(Duration.ZERO);
  }

  private BiConsumer<LatencyCase, Figures> reporter(int delayMillis, String subject) {
    return (load, figures) ->
        figures.report(results, LatencyPage.scenario(delayMillis, load.toString()), subject);
  }
}
