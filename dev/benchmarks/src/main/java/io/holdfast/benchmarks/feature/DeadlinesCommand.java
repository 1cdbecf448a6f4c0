// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.database.RequestCount;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.WriterSystem;
import io.holdfast.embedded.EmbeddedCassandra;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures deadlines while more and more of them wait. */
@Command(
    name = "deadlines",
    description =
        "Measures the lateness of deadlines, their rate when many are due at once, and the costs of those that wait.",
    mixinStandardHelpOptions = true)
public final class DeadlinesCommand implements Callable<Integer> {
  @Option(
      names = "--waiting",
      paramLabel = "N",
      split = ",",
      defaultValue = "100000,1000000",
      description = "Deadlines that wait for the next year, rising (default: ${DEFAULT-VALUE}).")
  private List<Integer> waiting = List.of();

  @Option(
      names = "--midnight",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Deadlines that are due at one moment (default: ${DEFAULT-VALUE}).")
  private int midnight;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "20",
      description = "The window for lateness and for idle requests (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Override
  public Integer call() throws Exception {
    if (midnight < 1 || seconds < 1 || !waiting.equals(waiting.stream().sorted().toList())) {
      throw new IllegalArgumentException(
          "--midnight is %s, --seconds is %s and --waiting is %s; the first two must be at least 1, and the last must rise"
              .formatted(midnight, seconds, waiting));
    }
    Results results = new Results();
    try (EmbeddedCassandra cassandra = CassandraNodes.single().start();
        WriterSystem node =
            HoldfastNode.start(
                HoldfastNode.contact(cassandra),
                "deadlines",
                WriterSystem.CLUSTER + RequestCount.SETTING)) {
      node.join(node);
      DeadlineBenchmark benchmark =
          new DeadlineBenchmark(node.system(), Duration.ofSeconds(seconds));
      benchmark.warmUp(midnight / 5);
      for (int count : waiting) {
        System.err.printf("With %s waiting deadlines%n", count);
        benchmark
            .measure(count, midnight)
            .forEach(
                (figure, value) -> results.add("deadlines", figure, count + " waiting", value));
      }
    }
    System.out.println(Tables.blocks(results));
    results.writeJson(
        RunOptions.folder().resolve("deadlines.json"),
        Map.of("midnight", midnight, "seconds", seconds));
    return 0;
  }
}
