// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.scale;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.database.CassandraOptions;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Counts what a large or old cluster costs, because one machine cannot time it. */
@Command(
    name = "scale",
    description =
        "Counts requests and bytes with many nodes and many writers. Fails if a count misses its goal.",
    mixinStandardHelpOptions = true)
public final class ScaleCommand implements Callable<Integer>, ScaleCase.Counts {

  enum Name {
    STARTS,
    SPREAD,
    LATE,
    CRASHED,
    SWEEP,
    ENDED,
    QUIET,
    SUMMARIES;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Option(
      names = "--only",
      paramLabel = "CASE",
      split = ",",
      description = "The cases to run: ${COMPLETION-CANDIDATES} (default: all).")
  private List<Name> only = List.of(Name.values());

  @Option(names = "--durable", description = "Cassandra waits for its disk, as in production.")
  private boolean isDurable;

  private boolean missed;

  private static ScaleCase caseOf(Name name) {
    return switch (name) {
      case STARTS -> new WriterStarts();
      case SPREAD -> ManyReaders::spread;
      case LATE -> ManyReaders::late;
      case CRASHED -> FormerWriters::crashed;
      case SWEEP -> FormerWriters::sweep;
      case ENDED -> FormerWriters::ended;
      case QUIET -> QuietTag::bytes;
      case SUMMARIES -> QuietTag::background;
    };
  }

  @Override
  public Integer call() throws Exception {
    Map<Integer, List<ScaleCase>> byReplicas =
        only.stream()
            .distinct()
            .map(ScaleCommand::caseOf)
            .collect(Collectors.groupingBy(ScaleCase::replicas));
    for (Map.Entry<Integer, List<ScaleCase>> cases : byReplicas.entrySet()) {
      try (CassandraNodes nodes =
          new CassandraNodes(
              cases.getKey(),
              Duration.ZERO,
              CassandraOptions.settingsOf(isDurable ? "group" : "periodic"))) {
        for (ScaleCase one : cases.getValue()) {
          one.run(nodes.contact(), this);
        }
      }
    }
    return missed ? 1 : 0;
  }

  @Override
  public void atMost(String what, double count, double goal) {
    missed |= count > goal;
    print(what, count, "at most " + text(goal) + (count > goal ? ": MISSED" : ""));
  }

  @Override
  public void note(String what, double count) {
    print(what, count, "");
  }

  private static void print(String what, double count, String goal) {
    System.out.printf("%-76s %10s  %s%n", what, text(count), goal);
  }

  private static String text(double count) {
    return String.format(Locale.ROOT, count == Math.rint(count) ? "%,.0f" : "%,.1f", count);
  }
}
