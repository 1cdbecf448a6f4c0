// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.compare;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.harness.ClassPaths;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Plan;
import io.holdfast.benchmarks.harness.Rounds;
import io.holdfast.benchmarks.harness.Workers;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.subject.DatabaseMeter;
import io.holdfast.benchmarks.subject.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Measures cases with all their variants in interleaved rounds. Each variant runs in its own
 * process. Use an instance for one run only.
 */
final class Comparison implements AutoCloseable {
  /**
   * The warm-up of the first case of a process takes this many times as long, because its JIT
   * compiler has done nothing yet.
   */
  private static final int FRESH_WARM_UPS = 3;

  /** The minimum number of warm-ups of all cases together, which Cassandra's JIT compiler needs. */
  private static final int WARM_UPS = 24;

  private record Measured(ComparedCase compared, Variant variant) {}

  /**
   * Cassandra's CPU time for events, until it was idle again. It is summed over the rounds, because
   * a compaction merges the events of several rounds.
   */
  private record ServerWork(double events, double micros) {
    ServerWork plus(ServerWork more) {
      return new ServerWork(events + more.events, micros + more.micros);
    }

    double microsPerEvent() {
      return micros / events;
    }
  }

  private final Contact cassandra;
  private final DatabaseMeter meter;
  private final Plan plan;
  private final List<ComparedCase> cases;
  private final Set<Variant> variants;
  private final Path baseline;
  private final Workers workers;
  private final Map<Variant, Subject> processes = new EnumMap<>(Variant.class);
  private final Results results = new Results();
  private final Map<Measured, ServerWork> serverWork = new LinkedHashMap<>();

  /**
   * @param variants to measure, in the cases that have them
   * @param baseline the jar of the build that runs the baselines
   * @param jvmOptions of their processes, as {@link Workers} takes them
   */
  Comparison(
      CassandraNodes nodes,
      Plan plan,
      List<ComparedCase> cases,
      Set<Variant> variants,
      Path baseline,
      List<String> jvmOptions) {
    this.cassandra = nodes.contact();
    this.meter = new DatabaseMeter(nodes.direct(), null);
    this.plan = plan;
    this.cases = List.copyOf(cases);
    this.variants = variants;
    this.baseline = baseline;
    this.workers =
        new Workers(Stream.concat(nodes.jvmOptions().stream(), jvmOptions.stream()).toList());
  }

  /** Compares the journal with a variant that lacks the fence or the feed's log. */
  static Results ofSwitches(Plan plan, Variant without) throws Exception {
    List<ComparedCase> cases =
        List.of(
            ComparedCase.named("fence-feed-100"),
            ComparedCase.named("fence-feed-1000"),
            ComparedCase.named("fence-feed-1"));
    try (CassandraNodes nodes = new CassandraNodes(1, Duration.ZERO, Map.of());
        Comparison comparison =
            new Comparison(
                nodes,
                plan,
                cases,
                Set.of(Variant.HOLDFAST, without),
                ClassPaths.self(),
                List.of())) {
      return comparison.run();
    }
  }

  Results run() throws Exception {
    Rounds.warmUp(
        plan.warmUp().multipliedBy(WARM_UPS),
        round -> {
          for (ComparedCase each : cases) {
            for (Variant variant : variantsOf(each)) {
              warmUp(each, variant);
            }
          }
        });
    meter.settle(lateWritesPause(variants));
    Rounds.run(
        plan.rounds(),
        round -> {
          for (ComparedCase each : cases) {
            for (Variant variant : round.inTurn(variantsOf(each))) {
              measure(each, variant);
            }
          }
        });
    serverWork.forEach((measured, work) ->
        results.add(
            measured.compared().name(),
            Figures.SERVER_UNTIL_IDLE,
            measured.variant().toString(),
            work.microsPerEvent()));
    return results;
  }

  private void warmUp(ComparedCase compared, Variant variant) throws Exception {
    System.err.printf("warm-up: %s, %s%n", compared.name(), variant);
    boolean fresh = !processes.containsKey(variant);
    Subject process = process(variant);
    process.prepare(compared.load());
    process.measure(
        compared.load(), fresh ? plan.warmUp().multipliedBy(FRESH_WARM_UPS) : plan.warmUp());
  }

  private List<Variant> variantsOf(ComparedCase compared) {
    return compared.variants().stream().filter(variants::contains).toList();
  }

  private static Duration lateWritesPause(Collection<Variant> variants) {
    return variants.stream()
        .map(Variant::lateWritesPause)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** Begins and ends with an idle Cassandra, so that each variant pays for its own work only. */
  private void measure(ComparedCase compared, Variant variant) throws Exception {
    Figures figures =
        meter.untilIdle(
            process(variant),
            compared.load(),
            plan.window(),
            lateWritesPause(variantsOf(compared)));
    Map<String, Double> values = new LinkedHashMap<>(figures.values());
    Double untilIdle = values.remove(Figures.SERVER_UNTIL_IDLE);
    if (untilIdle != null) {
      double events = values.getOrDefault(Figures.RATE, 0.0) * plan.window().toNanos() / 1e9;
      serverWork.merge(
          new Measured(compared, variant),
          new ServerWork(events, events * untilIdle),
          ServerWork::plus);
    }
    new Figures(values).report(results, compared.name(), variant.toString());
  }

  private Subject process(Variant variant) throws IOException {
    Subject process = processes.get(variant);
    if (process == null) {
      Path jar = variant.isBaseline() ? baseline : ClassPaths.self();
      String keyspace = variant.toString().replace('-', '_');
      String classPath = ClassPaths.of(jar, variant.libraries());
      Variant.Start start = new Variant.Start(variant.inItsBuild(), cassandra, keyspace);
      process = workers.start(variant.toString(), classPath, Subject.class, start).remote();
      processes.put(variant, process);
    }
    return process;
  }

  @Override
  public void close() {
    workers.close();
    meter.close();
  }
}
