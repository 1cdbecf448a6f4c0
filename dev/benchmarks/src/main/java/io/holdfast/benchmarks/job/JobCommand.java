// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import static java.util.Objects.requireNonNull;

import io.holdfast.benchmarks.database.CassandraOptions;
import io.holdfast.benchmarks.database.Sync;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.harness.Workers;
import io.holdfast.benchmarks.load.EventLog;
import io.holdfast.benchmarks.load.Workload;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import io.holdfast.benchmarks.subject.JobSubject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Measures the whole job of an event store: writing events, and reading all of them. */
@Command(
    name = "job",
    description =
        "The whole job: write, rebuild a read model, and write while consumers follow, beside pekko-persistence-cassandra and pekko-persistence-jdbc.",
    mixinStandardHelpOptions = true)
public final class JobCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;
  @Mixin private final CassandraOptions cassandra = new CassandraOptions();

  @Option(
      names = "--cases",
      paramLabel = "CASE",
      split = ",",
      description =
          "Any of ${COMPLETION-CANDIDATES}. Each round begins with write (default: all but rebuild-10x, rebuild-slow, rebuild-idle and subscription; fewer for the baseline, the log's order and durable writes).")
  private Set<JobCase> cases = EnumSet.noneOf(JobCase.class);

  @Option(
      names = "--only",
      paramLabel = "SUBJECT",
      split = ",",
      description = "Any of ${COMPLETION-CANDIDATES} (default: all that the other options allow).")
  private Set<JobSubject> only = EnumSet.noneOf(JobSubject.class);

  @Option(
      names = "--order",
      paramLabel = "ORDER",
      split = ",",
      description =
          "Any of ${COMPLETION-CANDIDATES} (default: both; scattered for durable writes).")
  private Set<Workload.Order> orders = EnumSet.noneOf(Workload.Order.class);

  @Option(
      names = "--sync",
      paramLabel = "MODE",
      split = ",",
      description =
          "Any of ${COMPLETION-CANDIDATES}. Durable writes wait for the disk (default: both).")
  private Set<Sync> syncs = EnumSet.noneOf(Sync.class);

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Measured rounds (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--events",
      paramLabel = "N",
      defaultValue = "100000",
      description =
          "Events of each case (default: ${DEFAULT-VALUE}; half of that for the log's order and durable writes).")
  private int events;

  @Option(
      names = "--warm-up-events",
      paramLabel = "N",
      description =
          "Events of each case in the two rounds that are not measured; 0 for no such rounds (default: a fifth of --events).")
  private @Nullable Integer warmUpEvents;

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description =
          "The event log, with a CloudEvent in JSON on each line, perhaps compressed as .gz (default: a generated log).")
  private @Nullable Path log;

  @Option(
      names = "--postgresql",
      paramLabel = "URL",
      description =
          "The JDBC URL of a PostgreSQL for peer-jdbc. Its role must be allowed to create schemas and to run CHECKPOINT.")
  private @Nullable String postgresql;

  @Option(
      names = "--baseline",
      paramLabel = "FOLDER",
      description =
          "Another clone of this project, whose plugin is built: the subject baseline runs with it.")
  private @Nullable Path baseline;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description =
          "One more option for the JVM of each subject; %%v stands for the subject's name. In rebuild-slow, rebuild-idle and subscription, Cassandra gets it, too.")
  private List<String> jvmOptions = List.of();

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Where the results go (default: target/job.json of the module).")
  private Path json = RunOptions.folder().resolve("job.json");

  @Override
  public Integer call() throws Exception {
    Results results = measure();
    System.out.println(Tables.blocks(results));
    String logName = log == null ? "generated" : String.valueOf(log.getFileName());
    results.writeJson(
        json,
        Map.of("rounds", rounds, "events", events, "otherEvents", otherEvents(), "log", logName));
    System.out.println("As JSON, with every round: " + json);
    return 0;
  }

  private int otherEvents() {
    boolean isNamed =
        requireNonNull(spec).commandLine().getParseResult().hasMatchedOption("--events");
    return isNamed ? events : events / 2;
  }

  private Results measure() throws Exception {
    int warmUp = warmUpEvents == null ? events / 5 : warmUpEvents;
    JobPlan plan = new JobPlan(cases, orders, syncs, rounds, events, otherEvents(), warmUp);
    if (log != null) {
      // Refuses an unsuitable file before any process starts.
      EventLog.read(log);
    }
    String logFile = log == null ? null : log.toString();
    List<JobCase> slow = cases.stream().filter(JobCase::isSlow).toList();
    Map<JobSubject, String> slowSubjects = slow.isEmpty() ? Map.of() : slowClassPaths();
    boolean hasOthers = slow.isEmpty() || slow.size() < cases.size();
    Results results = hasOthers ? measureRounds(plan, new JobWorker.Start(logFile)) : new Results();
    for (JobCase job : slow) {
      new SlowStoreBenchmark(job, plan, logFile, postgresql)
          .run(cassandra, slowSubjects, jvmOptions, results);
    }
    return results;
  }

  private Map<JobSubject, String> slowClassPaths() throws IOException {
    if (only.contains(JobSubject.PEER_CASSANDRA)) {
      throw new IllegalArgumentException(
          "rebuild-slow, rebuild-idle and subscription cannot measure peer-cassandra; remove it from --only");
    }
    Map<JobSubject, String> classPaths = new EnumMap<>(JobSubject.class);
    for (JobSubject subject : subjects()) {
      classPaths.put(subject, subject.classPath(baseline));
    }
    classPaths.remove(JobSubject.PEER_CASSANDRA);
    return classPaths;
  }

  private Results measureRounds(JobPlan plan, JobWorker.Start start) throws Exception {
    try (Workers processes = new Workers(jvmOptions)) {
      Map<JobSubject, JobWorker> workers = new EnumMap<>(JobSubject.class);
      for (JobSubject subject : subjects()) {
        String classPath = subject.classPath(baseline);
        workers.put(
            subject,
            processes.start(subject.toString(), classPath, JobWorker.class, start).remote());
      }
      return new JobBenchmark(plan, workers, postgresql).run(cassandra);
    }
  }

  private Set<JobSubject> subjects() {
    Set<JobSubject> subjects = JobSubject.chosen(only, baseline);
    if (postgresql == null && subjects.remove(JobSubject.PEER_JDBC) && !only.isEmpty()) {
      throw new IllegalArgumentException("the subject peer-jdbc needs --postgresql URL");
    }
    if (postgresql != null && !postgresql.startsWith("jdbc:postgresql:")) {
      throw new IllegalArgumentException(
          "--postgresql must be a URL such as jdbc:postgresql://localhost/test?user=me");
    }
    return subjects;
  }
}
