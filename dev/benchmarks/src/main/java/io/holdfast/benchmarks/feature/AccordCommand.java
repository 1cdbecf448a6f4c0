// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.embedded.EmbeddedCassandra;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the transactions of Cassandra 6. */
@Command(
    name = "accord",
    description =
        "What a transaction of Cassandra 6 costs, compared with an INSERT and a conditional one. Holdfast does not use transactions.",
    mixinStandardHelpOptions = true)
public final class AccordCommand implements Callable<Integer> {
  @Mixin private final RunOptions options = new RunOptions();

  @Option(
      names = "--jars",
      paramLabel = "FOLDER",
      required = true,
      description = "A folder with cassandra-all 6 and all jars that it needs.")
  private Path jars = Path.of("");

  @Override
  public Integer call() throws Exception {
    try (EmbeddedCassandra cassandra =
            CassandraNodes.single()
                .jars(jars)
                .setting("accord", "{enabled: true}")
                .setting("paxos_variant", "v2")
                .start();
        AccordBenchmark benchmark = new AccordBenchmark(HoldfastNode.contact(cassandra))) {
      Results results = benchmark.run(options.plan());
      options.report("accord", results, Tables.blocks(results), Map.of());
    }
    return 0;
  }
}
