// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.compare;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.database.CassandraOptions;
import io.holdfast.benchmarks.harness.ClassPaths;
import io.holdfast.benchmarks.harness.Plan;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares Holdfast with its peer in single operations. */
@Command(
    name = "compare",
    description =
        "Single operations of Holdfast beside pekko-persistence-cassandra, in turn on one Cassandra.",
    mixinStandardHelpOptions = true)
public final class CompareCommand implements Callable<Integer> {
  @Mixin private final RunOptions options = RunOptions.withLongWindows();
  @Mixin private final CassandraOptions cassandra = new CassandraOptions();

  @Option(
      names = "--cases",
      paramLabel = "CASE",
      split = ",",
      description =
          "What to measure: any of ${COMPLETION-CANDIDATES} (default: all but those with 1000000).",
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
  public static final class CaseNames extends ArrayList<String> {
    private static final long serialVersionUID = 1;

    public CaseNames() {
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
    if (compared.isEmpty()) {
      System.err.printf(
          "Nothing to measure: none of the cases %s has one of the variants %s; leave out --only.%n",
          cases, variants);
      return ExitCode.USAGE;
    }
    Results results = compare(compared);
    options.report(
        "compare",
        results,
        Tables.blocks(results),
        Map.of(
            "cases", cases, "replicas", cassandra.replicas(), "roundTripMillis", roundTripMillis));
    return 0;
  }

  private Results compare(List<ComparedCase> compared) throws Exception {
    Plan plan = options.plan();
    try (CassandraNodes nodes = cassandra.start(Duration.ofMillis(roundTripMillis));
        Comparison comparison =
            new Comparison(
                nodes,
                plan,
                compared,
                measured(),
                baseline == null ? ClassPaths.self() : ClassPaths.jarOf(baseline),
                jvmOptions)) {
      return comparison.run();
    }
  }

  private List<ComparedCase> compared() {
    return cases.stream()
        .distinct()
        .map(ComparedCase::named)
        .filter(each -> !Collections.disjoint(each.variants(), measured()))
        .toList();
  }

  private Set<Variant> measured() {
    return variants.stream()
        .flatMap(Variant::withBaseline)
        .filter(variant -> baseline != null || !variant.isBaseline())
        .collect(Collectors.toSet());
  }
}
