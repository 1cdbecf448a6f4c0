// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos;

import static java.util.Objects.requireNonNullElse;

import io.holdfast.chaos.run.FaultSort;
import io.holdfast.chaos.run.PlantedBug;
import io.holdfast.chaos.run.RunSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that do not depend on the seed of a run. */
final class RunOptions {
  @Option(
      names = "--minutes",
      paramLabel = "N",
      defaultValue = "2",
      description =
          "How long, without start and end; a scheduled step may add up to five (default: ${DEFAULT-VALUE}).")
  private double minutes;

  @Option(
      names = "--calm",
      paramLabel = "SECONDS",
      defaultValue = "25",
      description =
          "How long to wait after the faults for requests without answers, before everything is read (default: ${DEFAULT-VALUE}).")
  private int calmSeconds;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Cassandra nodes, each with all data, 1 to 5; one costs little, and shows less (default: ${DEFAULT-VALUE}).")
  private int replicas;

  @Option(
      names = "--racks",
      description =
          "Gives each replica its own rack, and each application one of them as its local-rack.")
  private boolean racks;

  @Option(
      names = "--applications",
      paramLabel = "N",
      defaultValue = "3",
      description = "Application processes, 1 to 9 (default: ${DEFAULT-VALUE}).")
  private int applications;

  @Option(
      names = "--light",
      description =
          "A load that two cores can bear: few clients, which rest between their calls. The run fails if a stream still waits 30 s after the last fault that could affect it.")
  private boolean light;

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "Clients of streams (default: 600; with --light, 24; with flapping_links, 20).")
  private @Nullable Integer clients;

  @Option(
      names = "--actors",
      paramLabel = "N",
      description =
          "Clients with a persistent actor each (default: 16; with --light, 2; with flapping_links, 64). As many, up to 6, have an actor that deletes, and as many use durable states.")
  private @Nullable Integer actors;

  @Option(
      names = "--faults",
      paramLabel = "SORT",
      split = ",",
      description =
          "What is broken: ${COMPLETION-CANDIDATES} (default: the first three, or what lets a planted bug show).")
  private @Nullable Set<FaultSort> faults;

  @Option(names = "--no-faults", description = "Breaks nothing, to see what runs without.")
  private boolean noFaults;

  @Option(
      names = "--pause",
      paramLabel = "SECONDS",
      defaultValue = "18",
      description =
          "The mean time between two faults of applications, of replicas, or of links, 1 to 3600 (default: ${DEFAULT-VALUE}).")
  private int pauseSeconds;

  @Option(
      names = "--lag",
      paramLabel = "SECONDS",
      defaultValue = "0",
      description =
          "How long each consumer stands still after ten seconds of work, 0 to 120; consumers that catch up leave more of the machine to the clients (default: ${DEFAULT-VALUE}).")
  private int lagSeconds;

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      defaultValue = "450m",
      description = "Heap of each Cassandra node (default: ${DEFAULT-VALUE}).")
  private String heap = "";

  @Option(
      names = "--set",
      paramLabel = "SETTING",
      description = "A setting of the applications, such as holdfast.journal.feed=off.")
  private List<String> overrides = List.of();

  /**
   * Checks the numbers.
   *
   * @throws ParameterException if one is outside its range
   */
  void check(CommandLine commandLine) {
    if (minutes <= 0
        || calmSeconds < 0
        || replicas < 1
        || replicas > 5
        || applications < 1
        || applications > 9
        || (clients != null && clients < 0)
        || (actors != null && actors < 0)) {
      throw new ParameterException(
          commandLine,
          "--minutes must be above 0, --calm not below 0, --replicas 1 to 5, --applications 1 to 9, --clients and --actors not below 0");
    }
    if (pauseSeconds < 1 || pauseSeconds > 3_600 || lagSeconds < 0 || lagSeconds > 120) {
      throw new ParameterException(
          commandLine,
          "--pause must be 1 to 3600, and --lag 0 to 120, not %s and %s"
              .formatted(pauseSeconds, lagSeconds));
    }
  }

  RunSettings settings(long seed, PlantedBug planted, Path folder) {
    Set<FaultSort> sorts = noFaults ? Set.of() : requireNonNullElse(faults, planted.faults());
    boolean flaps = sorts.contains(FaultSort.FLAPPING_LINKS);
    return new RunSettings(
        seed,
        Duration.ofMillis((long) (minutes * 60_000)),
        Duration.ofSeconds(calmSeconds),
        replicas,
        racks,
        applications,
        light,
        requireNonNullElse(clients, flaps ? 20 : light ? 24 : 600),
        requireNonNullElse(actors, flaps ? 64 : light ? 2 : 16),
        sorts,
        Duration.ofSeconds(pauseSeconds),
        Duration.ofSeconds(lagSeconds),
        planted,
        heap,
        String.join("\n", overrides),
        folder);
  }
}
