// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos;

import io.holdfast.chaos.page.ReliabilityPage;
import io.holdfast.chaos.page.RunResult;
import io.holdfast.chaos.run.PlantedBug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Keeps what runs have shown, and puts it into the documentation. */
@Command(
    name = "page",
    description =
        "Keeps the results of runs in dev/chaos-testing/runs, and writes their total into docs/reliability.md.",
    mixinStandardHelpOptions = true)
final class PageCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "VERDICT",
      arity = "0..*",
      description =
          "The verdict.json of a run to keep, its folder, or the folder of a series. Replaces an earlier run with the same seed.")
  private List<Path> verdicts = List.of();

  @Option(
      names = "--runs",
      paramLabel = "FOLDER",
      defaultValue = "dev/chaos-testing/runs",
      description = "Where results are kept (default: ${DEFAULT-VALUE}).")
  private Path runs = Path.of("dev", "chaos-testing", "runs");

  @Option(
      names = "--page",
      paramLabel = "FILE",
      defaultValue = "docs/reliability.md",
      description = "The page (default: ${DEFAULT-VALUE}).")
  private Path page = Path.of("docs", "reliability.md");

  @Override
  public Integer call() throws IOException {
    for (Path given : verdicts) {
      for (Path verdict : Files.isDirectory(given) ? verdictsIn(given) : List.of(given)) {
        keep(verdict);
      }
    }
    write(runs, page);
    return 0;
  }

  private void keep(Path verdict) throws IOException {
    RunResult result = RunResult.read(verdict);
    if (result.isInconclusive()) {
      throw new ParameterException(
          spec.commandLine(),
          "%s is not kept, because its run was not checked completely; repeat the run. %s"
              .formatted(verdict, String.join(" ", result.notices())));
    }
    if (result.hidesViolationsIn(runs)) {
      throw new ParameterException(
          spec.commandLine(),
          "%s is not kept, because it would replace a result with violations; use another seed, or delete that result from %s"
              .formatted(verdict, runs));
    }
    result.keep(runs);
  }

  /** Writes the page from all results in a folder. */
  static void write(Path runs, Path page) throws IOException {
    List<RunResult> results = new ArrayList<>();
    for (Path file : filesIn(runs)) {
      results.add(RunResult.read(file));
    }
    List<String> bugs = Stream.of(PlantedBug.values()).skip(1).map(PlantedBug::name).toList();
    new ReliabilityPage(results, bugs).write(page);
  }

  private List<Path> verdictsIn(Path folder) throws IOException {
    List<Path> found =
        Stream.concat(Stream.of(folder), filesIn(folder).stream())
            .map(Runs::verdict)
            .filter(Files::exists)
            .toList();
    if (found.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "%s has no verdict.json, and neither have the folders in it; give the folder of a run or of a series"
              .formatted(folder));
    }
    return found;
  }

  private static List<Path> filesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }
}
