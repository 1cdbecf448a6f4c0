// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import io.holdfast.embedded.EmbeddedCassandra;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures whether Holdfast stays fast while its keyspace grows. */
@Command(
    name = "growth",
    description = "Whether appends stay as fast as they are while a keyspace grows.",
    mixinStandardHelpOptions = true)
final class GrowthCommand implements Callable<Integer> {
  @Mixin private final RunOptions options = new RunOptions();

  @Option(
      names = "--events",
      paramLabel = "N",
      split = ",",
      defaultValue = "0,5000000,20000000",
      description =
          "The sizes at which to measure, in events. Streams have 20 (default: ${DEFAULT-VALUE}).")
  private List<Long> sizes = List.of();

  @Override
  public Integer call() throws Exception {
    if (sizes.stream().anyMatch(size -> size < 0)) {
      throw new IllegalArgumentException(
          "--events is %s; no size may be negative".formatted(sizes));
    }
    Plan plan = options.plan();
    try (EmbeddedCassandra cassandra = CassandraNodes.single().start();
        GrowthBenchmark benchmark = new GrowthBenchmark(HoldfastNode.contact(cassandra), plan)) {
      Results results = benchmark.run(sizes.stream().sorted().toList());
      options.report("growth", results, Tables.blocks(results), Map.of("events", sizes));
    }
    return 0;
  }
}
