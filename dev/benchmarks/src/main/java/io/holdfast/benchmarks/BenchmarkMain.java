// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.compare.CompareCommand;
import io.holdfast.benchmarks.compare.FeedCommand;
import io.holdfast.benchmarks.compare.FencingCommand;
import io.holdfast.benchmarks.feature.AccordCommand;
import io.holdfast.benchmarks.feature.DeadlinesCommand;
import io.holdfast.benchmarks.feature.DeletionsCommand;
import io.holdfast.benchmarks.feature.HttpCommand;
import io.holdfast.benchmarks.feature.ImportCommand;
import io.holdfast.benchmarks.feature.KafkaCommand;
import io.holdfast.benchmarks.feature.ReadModelCommand;
import io.holdfast.benchmarks.job.JobCommand;
import io.holdfast.benchmarks.latency.LatencyCommand;
import io.holdfast.benchmarks.scale.ScaleCommand;
import io.holdfast.benchmarks.stress.StressCommand;
import io.holdfast.benchmarks.week.WeekCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code ./benchmark}. */
@Command(
    name = "./benchmark",
    description = "Measures Holdfast on an embedded Cassandra.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "NAME",
    subcommands = {
      LatencyCommand.class,
      JobCommand.class,
      StressCommand.class,
      WeekCommand.class,
      CompareCommand.class,
      PageCommand.class,
      FencingCommand.class,
      FeedCommand.class,
      ReadModelCommand.class,
      DeadlinesCommand.class,
      DeletionsCommand.class,
      ImportCommand.class,
      KafkaCommand.class,
      ScaleCommand.class,
      AccordCommand.class,
      HttpCommand.class,
      CassandraCommand.class
    })
public final class BenchmarkMain {
  private BenchmarkMain() {}

  /** Runs the benchmark that the first argument names. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new BenchmarkMain()).execute(arguments));
  }
}
