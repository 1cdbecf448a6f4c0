// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Released commands whose benchmarks are gone. Each runs the part of {@code job} that replaces it.
 */
public final class RetiredCommands {
  private RetiredCommands() {}

  /** The options of a job of Holdfast alone. */
  public static List<String> job(String cases, int rounds, long events) {
    return List.of(
        "--only=holdfast",
        "--order=scattered",
        "--sync=periodic",
        "--cases=" + cases,
        "--rounds=" + rounds,
        "--events=" + events);
  }

  @Command(name = "micro", hidden = true, mixinStandardHelpOptions = true)
  public static final class Micro implements Callable<Integer> {
    private static final int EVENTS = 20_000;

    @Parameters List<String> includes = List.of();

    @Option(names = "--forks", defaultValue = "2")
    int forks;

    @Option(names = "--iterations", defaultValue = "5")
    int iterations;

    @Option(names = "--profiler", split = ",")
    List<String> profilers = List.of();

    @Override
    public Integer call() throws Exception {
      List<String> job = new ArrayList<>(job("write,rebuild", forks * iterations, EVENTS));
      if (!includes.isEmpty()) {
        System.err.println("The names " + includes + " have no effect.");
      }
      if (!profilers.isEmpty()) {
        // Standard output carries the worker's answers.
        job.add("--jvm-option=-Xlog:jfr+startup=off");
        job.add(
            "--jvm-option=-XX:StartFlightRecording=settings=profile,filename="
                + RunOptions.folder().resolve("micro.jfr"));
      }
      System.out.println(Tables.blocks(JobCommand.inPlaceOf("micro", job)));
      return 0;
    }
  }

  @Command(name = "growth", hidden = true, mixinStandardHelpOptions = true)
  public static final class Growth implements Callable<Integer> {
    @Mixin final RunOptions options = new RunOptions();

    @Option(names = "--events", split = ",", defaultValue = "0,5000000,20000000")
    List<Long> sizes = List.of();

    @Override
    public Integer call() throws Exception {
      long tenth = Math.max(1, Collections.max(sizes) / 10);
      Results results =
          JobCommand.inPlaceOf("growth", job("rebuild-10x", options.plan().rounds(), tenth));
      options.report(
          "growth", results, Tables.blocks(results), Map.of("events", List.of(tenth, 10 * tenth)));
      return 0;
    }
  }
}
