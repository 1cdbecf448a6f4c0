// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import io.holdfast.benchmarks.report.Results;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of all benchmarks. */
public final class RunOptions {
  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "7",
      description =
          "Rounds of load, of which each measures everything once (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "How long to measure each load in a round (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      defaultValue = "10",
      description = "Seconds of warm-up of each load (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds;

  @Option(
      names = "--short",
      description = "Three rounds of 2 seconds after 3 of warm-up, whatever else is said.")
  private boolean shortRun;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Where the results go (default: target/<name>.json of the module).")
  private @Nullable Path json;

  /** Options with short measurements by default. */
  public RunOptions() {
    this(4);
  }

  private RunOptions(int defaultSeconds) {
    seconds = defaultSeconds;
  }

  /** Options whose measurements by default last long enough to include flushes and compactions. */
  public static RunOptions withLongWindows() {
    return new RunOptions(20);
  }

  /** The default folder for results. */
  public static Path folder() {
    return Path.of(System.getProperty("holdfast.benchmarks.folder", "target"));
  }

  /** Refuses an option whose value is out of range. */
  public static void require(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s is %s; it must be from %s to %s".formatted(option, value, min, max));
    }
  }

  public Plan plan() {
    return shortRun
        ? new Plan(3, Duration.ofSeconds(2), Duration.ofSeconds(3))
        : new Plan(rounds, Duration.ofSeconds(seconds), Duration.ofSeconds(warmUpSeconds));
  }

  /**
   * Prints the table and writes the file.
   *
   * @param name of the benchmark
   * @param more details of the run for the file, in addition to the plan
   */
  public void report(String name, Results results, String table, Map<String, Object> more)
      throws IOException {
    System.out.println(table);
    Map<String, Object> run = new LinkedHashMap<>();
    run.put("rounds", plan().rounds());
    run.put("secondsPerCase", plan().window().toSeconds());
    run.putAll(more);
    Path file = json != null ? json : folder().resolve(name + ".json");
    results.writeJson(file, run);
    System.out.println("As JSON, with every round: " + file);
  }
}
