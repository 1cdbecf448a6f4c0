// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.compare.ComparedCase;
import io.holdfast.benchmarks.job.JobRound;
import io.holdfast.benchmarks.latency.LatencyPage;
import io.holdfast.benchmarks.report.GeneratedPart;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes results into the documentation. */
@Command(
    name = "page",
    description = "Replaces the tables of results in docs/benchmarks.md, or in another page.",
    mixinStandardHelpOptions = true)
final class PageCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "FILE",
      arity = "1..*",
      description =
          "The JSON of one benchmark or more; of a case that several have, the last one's figures.")
  private List<Path> files = List.of();

  @Option(
      names = "--page",
      paramLabel = "FILE",
      defaultValue = "docs/benchmarks.md",
      description = "The page (default: ${DEFAULT-VALUE}).")
  private Path page = Path.of("docs", "benchmarks.md");

  @Override
  public Integer call() throws Exception {
    Results results = Results.readJson(files);
    StringBuilder text = new StringBuilder(LatencyPage.markdown(results));
    results
        .scenarios()
        .forEach((name, variants) -> {
          // Only tuning needs the CPU times of the whole job.
          if (!LatencyPage.shows(name) && !name.contains(JobRound.CPU)) {
            text.append("### " + title(name) + "\n\n" + Tables.markdown(variants) + "\n");
          }
        });
    // Some cases have their own parts, so that a run of only these keeps the other figures.
    boolean hasBusy = writeOrAppend(GeneratedPart.BUSY, LatencyPage.busyMarkdown(results), text);
    boolean hasTransactions =
        writeOrAppend(GeneratedPart.TRANSACTIONS, LatencyPage.transactionsMarkdown(results), text);
    if (!text.isEmpty() || !(hasBusy || hasTransactions)) {
      GeneratedPart.FIGURES.replace(page, text.toString());
    }
    System.out.println("Written: " + page);
    return 0;
  }

  /** Returns whether the table went into its own part. A page may lack that part. */
  private boolean writeOrAppend(GeneratedPart part, String table, StringBuilder main)
      throws IOException {
    if (table.isEmpty() || !part.isIn(page)) {
      main.append(table);
      return false;
    }
    part.replace(page, table);
    return true;
  }

  /** The name and the description of a case. Scenarios of other benchmarks describe themselves. */
  private static String title(String scenario) {
    return ComparedCase.find(scenario)
        .map(found -> "`" + scenario + "`: " + found.description())
        .orElse(scenario);
  }
}
