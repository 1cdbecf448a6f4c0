// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.compare;

import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Measures the cost of the fence: the same load with the fence and without it. */
@Command(
    name = "fencing",
    description =
        "What the fence costs: the same load on typed persistent actors with it and without.",
    mixinStandardHelpOptions = true)
public final class FencingCommand implements Callable<Integer> {
  @Mixin private final RunOptions options = new RunOptions();

  @Override
  public Integer call() throws Exception {
    Results results = Comparison.ofSwitches(options.plan(), Variant.HOLDFAST_NO_FENCE);
    options.report("fencing", results, Tables.blocks(results), Map.of());
    return 0;
  }
}
