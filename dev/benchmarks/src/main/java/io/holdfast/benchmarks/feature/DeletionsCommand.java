// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.embedded.EmbeddedCassandra;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Measures whether Holdfast stays fast while it deletes as much as it stores. */
@Command(
    name = "deletions",
    description =
        "Whether writes and reads stay as fast as they are while events, snapshots and streams are deleted: three loads, each of which stands for a month.",
    mixinStandardHelpOptions = true)
public final class DeletionsCommand implements Callable<Integer> {
  @Mixin private final RunOptions options = new RunOptions();

  @Override
  public Integer call() throws Exception {
    try (EmbeddedCassandra cassandra = CassandraNodes.single().start()) {
      DeletionBenchmark benchmark =
          new DeletionBenchmark(HoldfastNode.contact(cassandra), options.plan());
      Results results = benchmark.run();
      options.report(
          "deletions", results, Tables.blocks(results), Map.of("rounds", benchmark.rounds()));
    }
    return 0;
  }
}
