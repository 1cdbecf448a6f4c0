// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import static java.util.Objects.requireNonNull;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.database.SyncShim;
import io.holdfast.benchmarks.database.ZonedPostgres;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Plan;
import io.holdfast.benchmarks.harness.Rounds;
import io.holdfast.benchmarks.harness.Workers;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.subject.JobSubject;
import io.holdfast.benchmarks.subject.Site;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures one node whose database spans three zones. Only one subject has a node at a time, so
 * each turn is a deployment.
 *
 * <p>Scarce CPU time inflates the latencies. So the last round repeats each case with a longer
 * round trip. The added latency, divided by the added delay, is the number of trips between zones
 * that a request makes in a row.
 *
 * @param requests the most that one client sends in a measurement
 */
record ZoneBenchmark(
    CassandraNodes nodes,
    @Nullable ZonedPostgres postgres,
    @Nullable SyncShim shim,
    Duration roundTrip,
    Duration syncDelay,
    Plan plan,
    int requests) {
  interface Calls {
    void startNode(ZoneSubject subject, Site site) throws Exception;

    /** Writes the streams that later nodes take over. */
    void writeColdStreams(int count) throws Exception;

    /** Ends after the requests or after the window, whichever comes first. */
    Figures measure(ZoneCase load, int requests, Duration window) throws Exception;

    void stopNode();
  }

  /** Far above the noise. With much more, Cassandra's speculative reads and hedges would begin. */
  private static final int ADDED_MILLIS = 40;

  private static final int TRIP_REQUESTS = 9;
  private static final String TRIPS = "trips";

  Results run(Set<JobSubject> products, @Nullable Path baseline, List<String> jvmOptions)
      throws Exception {
    List<ZoneSubject> subjects =
        Stream.of(ZoneSubject.values()).filter(one -> products.contains(one.product)).toList();
    List<String> options =
        Stream.of(ColdBenchmark.QUICK_RESTARTS, nodes.jvmOptions(), jvmOptions)
            .flatMap(List::stream)
            .toList();
    Results results = new Results();
    try (Workers workers = new Workers(options)) {
      Map<JobSubject, Calls> started = new EnumMap<>(JobSubject.class);
      for (JobSubject product : products) {
        Calls worker =
            workers
                .start(
                    product.toString(),
                    product.classPath(baseline),
                    Calls.class,
                    new ZoneWorker.Start(product))
                .remote();
        warmUp(subjects.stream().filter(one -> one.product == product).toList(), worker);
        started.put(product, worker);
      }
      Rounds.run(
          plan.rounds(),
          round -> {
            for (ZoneSubject subject : round.inTurn(subjects)) {
              Calls worker = requireNonNull(started.get(subject.product));
              takeTurn(subject, worker, round.number() == plan.rounds(), results);
            }
          });
    }
    return results;
  }

  private void warmUp(List<ZoneSubject> ofProduct, Calls worker) throws Exception {
    ZoneSubject subject = ofProduct.get(0);
    System.err.println("Warm-up of " + subject);
    worker.startNode(subject, site(subject));
    worker.writeColdStreams(
        ofProduct.size() * (plan.rounds() * (requests + 1) + TRIP_REQUESTS + 1));
    List<ZoneCase> cases =
        subject.cases().stream()
            .filter(load -> load != ZoneCase.DEPLOYED && subject.countsTrips(load))
            .toList();
    Duration half = plan.warmUp().dividedBy(2);
    worker.measure(ZoneCase.CLIENTS_64, requests, half);
    Rounds.warmUp(
        half,
        round -> {
          for (ZoneCase load : cases) {
            worker.measure(load, requests, half.dividedBy(cases.size()));
          }
        });
    worker.stopNode();
  }

  private void takeTurn(ZoneSubject subject, Calls worker, boolean countsTrips, Results results)
      throws Exception {
    worker.startNode(subject, site(subject));
    delay(roundTrip, syncDelay);
    // Otherwise the first case alone would pay for the node's start and the previous turn's load.
    Rounds.warmUp(
        plan.window(),
        round ->
            System.err.printf(
                "  warm-up of the node, %s: %s%n",
                subject, worker.measure(ZoneCase.APPEND, requests, plan.window())));
    Map<ZoneCase, Figures> measured = new EnumMap<>(ZoneCase.class);
    for (ZoneCase load : subject.cases()) {
      Figures figures = worker.measure(load, requests, plan.window());
      figures.report(results, load.label, subject.toString());
      measured.put(load, figures);
    }
    if (countsTrips) {
      delay(roundTrip.plusMillis(ADDED_MILLIS), syncDelay);
      // After a load that took all CPU time, the choice of coordinators needs a moment to settle.
      worker.measure(ZoneCase.APPEND, TRIP_REQUESTS, plan.window());
      for (ZoneCase load : subject.cases().stream().filter(subject::countsTrips).toList()) {
        double added =
            mean(worker.measure(load, TRIP_REQUESTS, Duration.ofMinutes(1)))
                - mean(requireNonNull(measured.get(load)));
        new Figures(Map.of(TRIPS, Math.max(0, added / ADDED_MILLIS)))
            .report(results, load.label, subject.toString());
      }
    }
    delay(Duration.ZERO, Duration.ZERO);
    worker.stopNode();
  }

  /** A random coordinator costs one trip or two. The median would show only one of these. */
  private static double mean(Figures figures) {
    return requireNonNull(figures.values().get(Figures.MEAN_MILLIS));
  }

  private void delay(Duration ofRoundTrips, Duration ofSyncs) {
    nodes.delay(ofRoundTrips);
    if (shim != null) {
      shim.delay(ofSyncs);
    }
  }

  private Site site(ZoneSubject subject) {
    return new Site(
        subject.product,
        nodes.keyspace("zones_" + subject.product.name().toLowerCase(Locale.ROOT)),
        postgres == null ? null : postgres.url(subject == ZoneSubject.PEER_JDBC_NEAR));
  }

  /** One table of all cases and subjects. */
  static String markdown(Results results) {
    List<String> subjects = LatencyPage.subjects(results.scenarios());
    StringBuilder text = LatencyPage.header("median ms [min–max] (trips between zones)", subjects);
    results
        .scenarios()
        .forEach((label, measured) ->
            text.append(
                LatencyPage.row(
                    label, LatencyPage.columns(subjects, measured), ZoneBenchmark::cell)));
    return text.toString();
  }

  private static String cell(Map<String, List<Double>> figures) {
    List<Double> trips = figures.get(TRIPS);
    return LatencyPage.medianAndRange(figures, Figures.P50_MILLIS)
        + (trips == null ? "" : String.format(Locale.ROOT, " (%.1f)", trips.get(0)));
  }
}
