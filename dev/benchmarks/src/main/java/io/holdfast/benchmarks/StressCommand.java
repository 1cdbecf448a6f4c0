// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.StressWorker.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Counts the outcomes of requests while a replica is frozen, and while a node has too much to do.
 */
@Command(
    name = "stress",
    description =
        "A frozen replica, beside the Cassandra peer and the bare driver; an overload, a burst, and many ids in a small heap. Cassandra is durable.",
    mixinStandardHelpOptions = true)
final class StressCommand implements Callable<Integer> {
  private static final int REPLICAS = 3;
  private static final Duration FREEZE =
      Duration.ofSeconds(StressWorker.REQUESTS / StressWorker.PER_SECOND);

  enum Case {
    FROZEN_REPLICA,
    OVERLOAD,
    BURST,
    MANY_IDS;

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
      description = "Ids of the case many-ids (default: ${DEFAULT-VALUE}).")
  private int ids;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "One more option for the JVMs of the subjects and of Cassandra.")
  private List<String> jvmOptions = List.of();

  @Override
  public Integer call() throws Exception {
    JobPlan.require("--ids", ids, 1, 100_000_000);
    if (cases.contains(Case.FROZEN_REPLICA)) {
      try (CassandraNodes nodes = start(REPLICAS)) {
        freezeReplicas(nodes);
      }
    }
    if (!cases.equals(Set.of(Case.FROZEN_REPLICA))) {
      try (CassandraNodes nodes = start(1)) {
        try (WorkerProcess worker = worker(JobSubject.HOLDFAST, nodes, "loads")) {
          measure(Case.OVERLOAD, worker, Step.OVERLOAD, 20);
          measure(Case.BURST, worker, Step.BURST, 100_000);
        }
        if (cases.contains(Case.MANY_IDS)) {
          try (WorkerProcess worker =
              worker(JobSubject.HOLDFAST, nodes, "ids", "-Xms256m", "-Xmx256m")) {
            measure(Case.MANY_IDS, worker, Step.MANY_IDS, ids);
          }
        }
      }
    }
    return 0;
  }

  private CassandraNodes start(int replicas) {
    return new CassandraNodes(
        replicas, Duration.ZERO, CassandraOptions.settingsOf("batch"), null, jvmOptions);
  }

  private WorkerProcess worker(
      JobSubject subject, CassandraNodes nodes, String keyspace, String... options)
      throws IOException {
    return WorkerProcess.start(
        subject.toString(),
        JobCommand.classPath(subject, null),
        StressWorker.class,
        new Site(subject, nodes.keyspace(keyspace), null),
        Stream.concat(jvmOptions.stream(), Stream.of(options)).toList());
  }

  private void measure(Case load, WorkerProcess worker, Step step, int number) throws Exception {
    if (cases.contains(load)) {
      System.out.printf("%s, holdfast: %s%n", load, ask(worker, step, number));
    }
  }

  private void freezeReplicas(CassandraNodes nodes) throws Exception {
    for (JobSubject subject : List.of(JobSubject.HOLDFAST, JobSubject.PEER_CASSANDRA)) {
      try (WorkerProcess worker = worker(subject, nodes, subject.name().toLowerCase(Locale.ROOT))) {
        ask(worker, Step.PREPARE, REPLICAS + 1);
        freezeEach(nodes, subject.toString(), load -> () -> ask(worker, Step.MIXED, load));
      }
    }
    try (DriverFloor driver = new DriverFloor(nodes.direct())) {
      freezeEach(nodes, "bare driver", load -> () -> insert(driver));
    }
  }

  /** The first load warms up, with all replicas running. */
  private static void freezeEach(
      CassandraNodes nodes, String subject, IntFunction<Callable<Latencies>> loads)
      throws Exception {
    System.out.printf("no replica frozen, %s: %s%n", subject, loads.apply(0).call());
    for (int replica = 1; replica <= REPLICAS; replica++) {
      System.out.printf(
          "replica %s frozen, %s: %s%n",
          replica, subject, nodes.whileFrozen(replica - 1, FREEZE, loads.apply(replica)));
    }
  }

  private static Latencies insert(DriverFloor driver) throws Exception {
    OpenLoop late = new OpenLoop(StressWorker.LATE);
    OpenLoop.send(
        StressWorker.REQUESTS,
        StressWorker.PER_SECOND,
        i ->
            late.countIfLate(StressWorker.LATE, driver.write("row-" + i, EventWriter.EVENT_BYTES)));
    return late.figures(StressWorker.REQUESTS);
  }

  private static Latencies ask(WorkerProcess worker, Step step, int number) throws Exception {
    return worker.ask(
        StressWorker.Request.class, new StressWorker.Request(step, number), Latencies.class);
  }
}
