// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.compare;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.database.CassandraOptions;
import io.holdfast.benchmarks.harness.ClassPaths;
import io.holdfast.benchmarks.harness.Plan;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.job.JobCommand;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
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
  private static final String LOG_CASE = "log";

  @Mixin private final RunOptions options = RunOptions.withLongWindows();
  @Mixin private final CassandraOptions cassandra = new CassandraOptions();

  @Option(
      names = "--cases",
      paramLabel = "CASE",
      split = ",",
      description =
          "What to measure: any of ${COMPLETION-CANDIDATES}. Those after memory are retired, and run their replacement (default: all others but those with 1000000).",
      completionCandidates = CaseNames.class)
  private List<String> cases = ComparedCase.defaultNames();

  @Option(
      names = "--only",
      paramLabel = "VARIANT",
      split = ",",
      description =
          "Whom to measure: any of ${COMPLETION-CANDIDATES}. The last two are retired (default: all).")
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
      description = "The event log of the case log (default: a generated log).")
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
  public static final class CaseNames extends ArrayList<String> {
    private static final long serialVersionUID = 1;

    public CaseNames() {
      super(ComparedCase.names());
      addAll(ComparedCase.RETIRED.keySet().stream().sorted().toList());
    }
  }

  @Override
  public Integer call() throws Exception {
    if (baseline != null && (cassandra.replicas() != 1 || roundTripMillis != 0)) {
      throw new IllegalArgumentException(
          "--baseline cannot be combined with --replicas or --round-trip, because the other build may not know them");
    }
    List<ComparedCase> compared = compared();
    if (compared.isEmpty() && !cases.contains(LOG_CASE)) {
      System.err.printf(
          "Nothing to measure: none of the cases %s has one of the variants %s; leave out --only.%n",
          cases, variants);
      return ExitCode.USAGE;
    }
    Results results = compared.isEmpty() ? new Results() : compare(compared);
    if (cases.contains(LOG_CASE)) {
      results.addAll(JobCommand.inPlaceOf("The case log", logJob()));
    }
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

  private List<String> logJob() {
    List<String> job =
        new ArrayList<>(
            List.of("--cases=write", "--order=log", "--rounds=" + options.plan().rounds()));
    job.addAll(cassandra.forJob());
    if (Collections.disjoint(variants, Set.of(Variant.PEER, Variant.PEER_ENTITY))) {
      job.add(baseline == null ? "--only=holdfast" : "--only=holdfast,baseline");
    }
    if (baseline != null) {
      job.add("--baseline=" + baseline);
    }
    if (log != null) {
      job.add("--log=" + log);
    }
    if (roundTripMillis != 0) {
      System.err.println("--round-trip has no effect on the case log.");
    }
    jvmOptions.forEach(option -> job.add("--jvm-option=" + option));
    return job;
  }

  private boolean namesRetiredVariant() {
    return variants.size() < Variant.values().length
        && !Collections.disjoint(variants, Set.of(Variant.MEMORY, Variant.BARE));
  }

  /** The cases to measure, with replacements for the retired ones. */
  public List<ComparedCase> compared() {
    if (log != null && !cases.contains(LOG_CASE)) {
      System.err.println("--log has no effect without --cases log.");
    }
    if (namesRetiredVariant()) {
      System.err.println("The variants memory and bare are retired; running holdfast-neither.");
    }
    Set<ComparedCase> compared = new LinkedHashSet<>();
    for (String name : cases) {
      if (name.equals(LOG_CASE)) {
        continue;
      }
      ComparedCase current = ComparedCase.named(ComparedCase.RETIRED.getOrDefault(name, name));
      if (!current.name().equals(name)) {
        System.err.printf("The case %s is retired; running %s.%n", name, current.name());
      }
      compared.add(namesRetiredVariant() ? current.withFloor() : current);
    }
    compared.removeIf(each -> Collections.disjoint(each.variants(), measured()));
    return List.copyOf(compared);
  }

  private Set<Variant> measured() {
    return variants.stream()
        .map(Variant::current)
        .flatMap(Variant::withBaseline)
        .filter(variant -> baseline != null || !variant.isBaseline())
        .collect(Collectors.toSet());
  }
}
