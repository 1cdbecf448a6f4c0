// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares Holdfast with its peer, with Pekko's journal in memory and with the bare driver. */
@Command(
    name = "compare",
    description =
        "Holdfast beside pekko-persistence-cassandra, Pekko's journal in memory and the bare driver, in turn on one Cassandra.",
    mixinStandardHelpOptions = true)
final class CompareCommand implements Callable<Integer> {
  @Mixin private final RunOptions options = RunOptions.withLongWindows();
  @Mixin private final CassandraOptions cassandra = new CassandraOptions();

  @Option(
      names = "--cases",
      paramLabel = "CASE",
      split = ",",
      description =
          "What to measure: any of ${COMPLETION-CANDIDATES} (default: all but take-over and those with 1000000).",
      completionCandidates = CaseNames.class)
  private List<String> cases = ComparedCase.defaultNames();

  @Option(
      names = "--only",
      paramLabel = "VARIANT",
      split = ",",
      description = "Whom to measure: any of ${COMPLETION-CANDIDATES} (default: all).")
  private Set<Variant> variants = EnumSet.allOf(Variant.class);

  @Option(
      names = "--baseline",
      paramLabel = "FOLDER",
      description =
          "Another clone of this project, in which a benchmark has run: its Holdfast is measured beside this one.")
  private @Nullable Path baseline;

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description =
          "The event log for the case log, with a CloudEvent in JSON on each line, perhaps compressed as .gz (default: a generated log).")
  private @Nullable Path log;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description =
          "One more option for the JVM of each variant, such as a profiler's; %%v stands for the variant's name.")
  private List<String> jvmOptions = List.of();

  @Option(
      names = "--round-trip",
      paramLabel = "MILLISECONDS",
      defaultValue = "0",
      description =
          "The time that the network adds to a request and its answer, to Cassandra and between its nodes (default: ${DEFAULT-VALUE}).")
  private int roundTripMillis;

  /** Provides the names for the help text. */
  static final class CaseNames extends ArrayList<String> {
    private static final long serialVersionUID = 1;

    CaseNames() {
      super(ComparedCase.names());
    }
  }

  @Override
  public Integer call() throws Exception {
    if (baseline != null && (cassandra.replicas() != 1 || roundTripMillis != 0)) {
      throw new IllegalArgumentException(
          "--baseline cannot be combined with --replicas or --round-trip, because the other build may not know them");
    }
    List<ComparedCase> compared = compared();
    Plan plan = options.plan();
    try (CassandraNodes nodes = cassandra.start(Duration.ofMillis(roundTripMillis));
        Comparison comparison =
            new Comparison(
                nodes,
                plan,
                compared,
                measured(),
                baseline == null ? WorkerProcess.self() : jar(baseline),
                jvmOptions)) {
      Results results = comparison.run();
      options.report(
          "compare",
          results,
          Tables.blocks(results),
          Map.of(
              "cases",
              cases,
              "log",
              log == null ? "generated" : String.valueOf(log.getFileName()),
              "replicas",
              cassandra.replicas(),
              "roundTripMillis",
              roundTripMillis));
    }
    return 0;
  }

  private List<ComparedCase> compared() throws IOException {
    Stream<ComparedCase> named = cases.stream().map(ComparedCase::named);
    if (log == null) {
      return named.toList();
    }
    // Refuses an unsuitable file now, and not after the first processes have started.
    EventLog.read(log);
    return named.map(each -> each.withLog(log)).toList();
  }

  private Set<Variant> measured() {
    return variants.stream()
        .flatMap(Variant::withBaseline)
        .filter(variant -> baseline != null || !variant.isBaseline())
        .collect(Collectors.toSet());
  }

  private static Path jar(Path clone) throws IOException {
    Path target = clone.resolve("benchmarks/target");
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(target, "holdfast-benchmarks-*.jar")) {
      for (Path jar : jars) {
        return jar.toAbsolutePath();
      }
    } catch (NoSuchFileException e) {
      // Answered below, like a folder without the jar.
    }
    throw new IllegalArgumentException(
        "there is no holdfast-benchmarks-*.jar in %s; run ./benchmark --help in that clone first"
            .formatted(target));
  }
}
