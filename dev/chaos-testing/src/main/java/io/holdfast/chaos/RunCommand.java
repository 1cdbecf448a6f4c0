// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos;

import io.holdfast.chaos.run.PlantedBug;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs clients under faults, and checks what they were answered. */
@Command(
    name = "run",
    description =
        "Runs clients against applications on three Cassandra nodes, kills and freezes both, and checks the history.",
    footerHeading = "%nSorts of faults:%n",
    footer = {
      "  applications    kills, freezes, isolations, restarts, and wrong clocks",
      "  replicas        kills, freezes, overload, restarts, and replacements",
      "  links           links that are cut or slow",
      "  pauses          applications pause for 2 to 5 s, with bursts of appends",
      "  stale_owners    an application is frozen until its shards have moved",
      "  outages         all replicas are killed at once",
      "  lone_replicas   a replica is cut off from the other replicas",
      "  majorities      two replicas are frozen, then the third; no hints or retries",
      "  flapping_links  short cuts of one replica; no hints or retries",
      "%nA seed that is a multiple of five uses both JIT compilers, except with --light.",
      "A history takes some 70 MB for 100,000 operations."
    },
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:nothing was found",
      "1:a history has violations, or a run has failed or has missed a scheduled step"
    })
final class RunCommand implements Callable<Integer> {
  private static final Pattern SEEDS = Pattern.compile("(\\d{1,9})(?:-(\\d{1,9}))?");

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private RunOptions options = new RunOptions();

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Decides what clients ask, and what is broken when (default: any).")
  private @Nullable Long seed;

  @Option(
      names = "--seeds",
      paramLabel = "FIRST-LAST",
      description =
          "Makes a run with each of these seeds, one after the other, and prints a table. Does not repeat runs that have a verdict already.")
  private @Nullable String seeds;

  @Option(
      names = "--planted",
      paramLabel = "BUG",
      defaultValue = "none",
      description =
          "A bug for the checker to find: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private PlantedBug planted = PlantedBug.NONE;

  @Option(
      names = "--all-planted",
      description =
          "Plants one bug after the other, and runs with each of the --seeds until the bug is found.")
  private boolean allPlanted;

  @Option(
      names = "--output",
      paramLabel = "FOLDER",
      description =
          "The folder of the history and the logs (default: dev/chaos-testing/target/runs/SEED); of a series, the folder of its runs.")
  private @Nullable Path output;

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.check(spec.commandLine());
    PrintWriter out = spec.commandLine().getOut();
    if (seeds == null && !allPlanted) {
      long chosen = seed == null ? new Random().nextInt(1_000_000) : seed;
      Path folder = output == null ? Runs.folder().resolve(Runs.name(chosen, planted)) : output;
      return Runs.run(options.settings(chosen, planted, folder), out);
    }
    if (seed != null) {
      throw new ParameterException(
          spec.commandLine(), "--seed is for a single run; give a series --seeds only");
    }
    Series series = new Series(options, output == null ? Runs.folder() : output, out);
    return allPlanted
        ? series.findBugs(Stream.of(PlantedBug.values()).skip(1).toList(), seeds())
        : series.run(planted, seeds());
  }

  private List<Long> seeds() {
    String given = seeds == null ? "1-3" : seeds;
    Matcher range = SEEDS.matcher(given);
    List<Long> all =
        range.matches()
            ? LongStream.rangeClosed(
                    Long.parseLong(range.group(1)),
                    Long.parseLong(range.group(range.group(2) == null ? 1 : 2)))
                .boxed()
                .toList()
            : List.of();
    if (all.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--seeds must be a range such as 1-10, not '%s'".formatted(given));
    }
    return all;
  }
}
