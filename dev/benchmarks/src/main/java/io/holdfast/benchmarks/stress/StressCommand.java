// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.stress;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.database.CassandraOptions;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.harness.Workers;
import io.holdfast.benchmarks.latency.DriverFloor;
import io.holdfast.benchmarks.load.EventWriter;
import io.holdfast.benchmarks.load.OpenLoop;
import io.holdfast.benchmarks.subject.JobSubject;
import io.holdfast.benchmarks.subject.Site;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Counts the outcomes of requests while a replica is frozen, and while a node has too much to do.
 */
@Command(
    name = "stress",
    description =
        "A frozen replica, beside the Cassandra peer and the bare driver; an overload, a burst, and many ids in a small heap. Cassandra is durable, except for new-streams.",
    mixinStandardHelpOptions = true)
public final class StressCommand implements Callable<Integer> {
  private static final int REPLICAS = 3;
  private static final int HEAP_PROBES = 20;
  private static final Duration FREEZE =
      Duration.ofSeconds(StressWorker.REQUESTS / StressWorker.PER_SECOND);

  /** The loads that a {@link StressWorker} runs. */
  interface Calls {
    /** Writes the streams for this number of mixed loads. */
    void prepare(int loads) throws Exception;

    /** Sends the mixed load with this number. */
    Figures mixed(int load) throws Exception;

    /** Finds the best rate, and then offers three times as much. */
    Figures overload(Duration window) throws Exception;

    /** Appends to new streams at once. */
    Figures burst(int streams) throws Exception;

    /** Appends to every fifth id, and reads the others, which are absent. */
    Figures manyIds(int ids) throws Exception;
  }

  enum Case {
    FROZEN_REPLICA,
    OVERLOAD,
    BURST,
    MANY_IDS,
    NEW_STREAMS;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @Option(
      names = "--cases",
      paramLabel = "CASE",
      split = ",",
      description = "Any of ${COMPLETION-CANDIDATES} (default: all).")
  private Set<Case> cases = EnumSet.allOf(Case.class);

  @Option(
      names = "--ids",
      paramLabel = "N",
      defaultValue = "1000000",
      description = "Ids of the cases many-ids and new-streams (default: ${DEFAULT-VALUE}).")
  private int ids;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "One more option for the JVMs of the subjects and of Cassandra.")
  private List<String> jvmOptions = List.of();

  @Override
  public Integer call() throws Exception {
    RunOptions.require("--ids", ids, 1, 100_000_000);
    if (cases.contains(Case.FROZEN_REPLICA)) {
      try (CassandraNodes nodes = start(REPLICAS, "batch")) {
        freezeReplicas(nodes);
      }
    }
    if (!Set.of(Case.FROZEN_REPLICA, Case.NEW_STREAMS).containsAll(cases)) {
      try (CassandraNodes nodes = start(1, "batch")) {
        try (Workers workers = new Workers(jvmOptions)) {
          Calls worker = worker(workers, JobSubject.HOLDFAST, nodes, "loads");
          measure(Case.OVERLOAD, () -> worker.overload(Duration.ofSeconds(20)));
          measure(Case.BURST, () -> worker.burst(100_000));
        }
        if (cases.contains(Case.MANY_IDS)) {
          try (Workers workers = new Workers(jvmOptions)) {
            Calls worker =
                worker(workers, JobSubject.HOLDFAST, nodes, "ids", "-Xms256m", "-Xmx256m");
            measure(Case.MANY_IDS, () -> worker.manyIds(ids));
          }
        }
      }
    }
    if (cases.contains(Case.NEW_STREAMS)) {
      createStreams();
    }
    return 0;
  }

  private void createStreams() throws Exception {
    try (CassandraNodes nodes = start(1, "periodic");
        Workers workers = new Workers(jvmOptions)) {
      NewStreams worker =
          workers
              .start(
                  "holdfast",
                  JobSubject.HOLDFAST.classPath(null),
                  NewStreams.class,
                  new NewStreams.Start(nodes.direct()),
                  "-Xms128m",
                  "-Xmx128m",
                  "-XX:+ExitOnOutOfMemoryError")
              .remote();
      int created = 0;
      while (created < ids) {
        int more = Math.min(ids - created, Math.max(1, ids / HEAP_PROBES));
        created += more;
        System.out.printf("%s, after %s: %s%n", Case.NEW_STREAMS, created, worker.create(more));
      }
    }
  }

  private CassandraNodes start(int replicas, String sync) {
    return new CassandraNodes(
        replicas, Duration.ZERO, CassandraOptions.settingsOf(sync), null, jvmOptions);
  }

  private static Calls worker(
      Workers workers, JobSubject subject, CassandraNodes nodes, String keyspace, String... options)
      throws IOException {
    StressWorker.Start start =
        new StressWorker.Start(new Site(subject, nodes.keyspace(keyspace), null));
    return workers
        .start(subject.toString(), subject.classPath(null), Calls.class, start, options)
        .remote();
  }

  private void measure(Case load, Callable<Figures> run) throws Exception {
    if (cases.contains(load)) {
      System.out.printf("%s, holdfast: %s%n", load, run.call());
    }
  }

  private void freezeReplicas(CassandraNodes nodes) throws Exception {
    for (JobSubject subject : List.of(JobSubject.HOLDFAST, JobSubject.PEER_CASSANDRA)) {
      try (Workers workers = new Workers(jvmOptions)) {
        Calls worker = worker(workers, subject, nodes, subject.name().toLowerCase(Locale.ROOT));
        worker.prepare(REPLICAS + 1);
        freezeEach(nodes, subject.toString(), load -> () -> worker.mixed(load));
      }
    }
    try (DriverFloor driver = new DriverFloor(nodes.direct())) {
      freezeEach(nodes, "bare driver", load -> () -> insert(driver));
    }
  }

  /** The first load warms up, with all replicas running. */
  private static void freezeEach(
      CassandraNodes nodes, String subject, IntFunction<Callable<Figures>> loads) throws Exception {
    System.out.printf("no replica frozen, %s: %s%n", subject, loads.apply(0).call());
    for (int replica = 1; replica <= REPLICAS; replica++) {
      System.out.printf(
          "replica %s frozen, %s: %s%n",
          replica, subject, nodes.whileFrozen(replica - 1, FREEZE, loads.apply(replica)));
    }
  }

  private static Figures insert(DriverFloor driver) throws Exception {
    Outcomes late = new Outcomes(StressWorker.LATE);
    OpenLoop.evenly(
        StressWorker.REQUESTS,
        StressWorker.PER_SECOND,
        i ->
            late.countIfLate(StressWorker.LATE, driver.write("row-" + i, EventWriter.EVENT_BYTES)));
    return late.figures(StressWorker.REQUESTS);
  }
}
