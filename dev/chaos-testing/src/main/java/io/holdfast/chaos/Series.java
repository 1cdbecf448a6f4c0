// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos;

import io.holdfast.chaos.page.RunResult;
import io.holdfast.chaos.run.PlantedBug;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Makes one run after the other, whatever they find, and prints a table of them. A run that has a
 * verdict already is not repeated, so a series that was interrupted can be started again.
 */
final class Series {
  private static final int FINE = 0;
  private static final int FAILED = 1;
  private static final String RUN_ROW = "%-8s %12s %9s %7s  %s%n";
  private static final String BUG_ROW = "%-27s %6s %12s  %s%n";

  private final RunOptions options;
  private final Path folder;
  private final PrintWriter out;

  /**
   * Prepares a series.
   *
   * @param folder where each run has its own folder
   */
  Series(RunOptions options, Path folder, PrintWriter out) {
    this.options = options;
    this.folder = folder;
    this.out = out;
  }

  /** Runs with each seed. Returns the exit code. */
  int run(PlantedBug planted, List<Long> seeds) throws IOException, InterruptedException {
    List<RunSummary> runs = new ArrayList<>();
    for (long seed : seeds) {
      runs.add(make(seed, planted));
    }
    out.println();
    out.printf(Locale.ROOT, RUN_ROW, "seed", "acknowledged", "a second", "faults", "");
    for (RunSummary run : runs) {
      out.printf(
          Locale.ROOT,
          RUN_ROW,
          run.seed(),
          String.format(Locale.ROOT, "%,d", run.acknowledged()),
          String.format(Locale.ROOT, "%,d", run.acknowledged() / Math.max(1, run.seconds())),
          run.faults(),
          run.found());
    }
    long fine = runs.stream().filter(RunSummary::isFine).count();
    out.printf(
        Locale.ROOT,
        "%,d operations acknowledged; nothing found in %d of %d runs%n",
        runs.stream().mapToLong(RunSummary::acknowledged).sum(),
        fine,
        runs.size());
    out.flush();
    return fine == runs.size() ? FINE : FAILED;
  }

  /** Runs with each bug until it is found, or the seeds are used up. Returns the exit code. */
  int findBugs(List<PlantedBug> bugs, List<Long> seeds) throws IOException, InterruptedException {
    Map<PlantedBug, RunSummary> lastRuns = new EnumMap<>(PlantedBug.class);
    for (PlantedBug bug : bugs) {
      for (long seed : seeds) {
        RunSummary run = make(seed, bug);
        lastRuns.put(bug, run);
        if (run.hasViolations()) {
          break;
        }
      }
    }
    out.println();
    out.printf(Locale.ROOT, BUG_ROW, "planted bug", "seed", "shown after", "");
    lastRuns.forEach((bug, run) ->
        out.printf(
            Locale.ROOT,
            BUG_ROW,
            bug.name().toLowerCase(Locale.ROOT),
            run.hasViolations() ? run.seed() : "",
            run.hasViolations() ? run.shownAfterSeconds() + " s" : "never",
            run.found()));
    long found = lastRuns.values().stream().filter(RunSummary::hasViolations).count();
    out.printf("%s of %s planted bugs found%n", found, bugs.size());
    out.flush();
    return found == bugs.size() ? FINE : FAILED;
  }

  /** Makes the run if it has no verdict yet. */
  private RunSummary make(long seed, PlantedBug planted) throws IOException, InterruptedException {
    String name = Runs.name(seed, planted);
    Path own = Files.createDirectories(folder.resolve(name));
    Path log = own.resolve("run.log");
    Path verdict = Runs.verdict(own);
    RunSummary run;
    try {
      if (!Files.exists(verdict)) {
        out.printf("%nRun %s, in %s%n", name, own);
        try (PrintWriter progress =
            new PrintWriter(
                new BothWriters(out, Files.newBufferedWriter(log, StandardCharsets.UTF_8)))) {
          Runs.run(options.settings(seed, planted, own), progress);
        }
      }
      run =
          Files.exists(verdict)
              ? RunSummary.of(RunResult.read(verdict))
              : RunSummary.failed(seed, "the history could not be checked; see " + log);
    } catch (IOException | RuntimeException e) {
      run = RunSummary.failed(seed, "the run has failed: %s; see %s".formatted(e, log));
    }
    out.printf(
        Locale.ROOT, "Run %s: %,d acknowledged; %s%n", name, run.acknowledged(), run.found());
    out.flush();
    return run;
  }
}
