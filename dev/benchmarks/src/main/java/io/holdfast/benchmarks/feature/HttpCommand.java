// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.harness.Plan;
import io.holdfast.benchmarks.harness.Rounds;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures nodes that run already. */
@Command(
    name = "http",
    description = "How many events nodes take through the HTTP API, such as those of ./demo serve.",
    mixinStandardHelpOptions = true)
public final class HttpCommand implements Callable<Integer> {
  @Mixin private final RunOptions options = new RunOptions();

  @Parameters(
      arity = "1..*",
      paramLabel = "ADDRESS",
      description = "The HTTP address of a node, such as http://localhost:8080.")
  private List<URI> nodes = List.of();

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "64",
      description =
          "Clients, each with a connection, that wait for every answer (default: ${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--streams",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Streams that get the events in turn (default: ${DEFAULT-VALUE}).")
  private int streams;

  @Override
  public Integer call() throws Exception {
    if (clients < 1 || streams < 1) {
      throw new IllegalArgumentException(
          "--clients is %s and --streams is %s; both must be at least 1"
              .formatted(clients, streams));
    }
    Plan plan = options.plan();
    HttpAppends appends = new HttpAppends(nodes, streams);
    appends.measure(clients, plan.warmUp());
    Results results = new Results();
    String scenario = String.format(Locale.ROOT, "%,d clients", clients);
    Rounds.run(
        plan.rounds(),
        round -> {
          Measurement measured = appends.measure(clients, plan.window());
          results.add(scenario, Figures.RATE, "http", measured.perSecond());
          measured.addLatencies(results, scenario, "http");
        });
    options.report(
        "http", results, Tables.blocks(results), Map.of("clients", clients, "streams", streams));
    return 0;
  }
}
