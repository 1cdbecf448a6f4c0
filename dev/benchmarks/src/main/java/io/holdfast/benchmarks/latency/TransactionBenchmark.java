// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import static java.util.Objects.requireNonNull;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.subject.DatabaseMeter;
import io.holdfast.benchmarks.subject.JobSubject;
import io.holdfast.benchmarks.subject.Site;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;

/** Measures the cases with transactions. */
record TransactionBenchmark(JobSubject subject, WarmWorker.Calls worker, DatabaseMeter meter)
    implements LatencyBenchmark {
  private static final int RIVAL_STREAMS = 8;

  /**
   * @param orders the size of the burst in send-64
   */
  record Start(Site site, int orders) implements Worker<WarmWorker.Calls> {
    @Override
    public WarmWorker.Calls start() throws Exception {
      return site.subject().isPeer()
          ? new SqlTransactions(requireNonNull(site.postgresql()))
          : new HoldfastTransactions(site.keyspace(), orders);
    }
  }

  /** The peer on Cassandra has no transactions, and another build may have no shared commits. */
  static List<LatencyCase> casesOf(JobSubject subject, List<LatencyCase> cases) {
    return switch (subject) {
      case HOLDFAST -> cases;
      case PEER_CASSANDRA -> List.of();
      case BASELINE, PEER_JDBC ->
          cases.stream()
              .filter(load -> load != LatencyCase.SHARED_SALE_64 && load != LatencyCase.SEND_64)
              .toList();
    };
  }

  /** The streams of a client's next request. A sign-up has an account and its unique key. */
  static List<String> streamsOf(LatencyCase load, int client) {
    return switch (load) {
      case COMMAND_1 -> List.of("a");
      case TRANSFER_1 -> List.of("a", "b");
      case FIVE_STREAMS_1 -> List.of("a", "b", "c", "d", "e");
      case SIGN_UP_1, ENCRYPTED_SIGN_UP_1 ->
          List.of(UUID.randomUUID().toString(), UUID.randomUUID() + "@example.com");
      case TRANSFER_16 ->
          ThreadLocalRandom.current()
              .ints(0, RIVAL_STREAMS)
              .distinct()
              .limit(2)
              .mapToObj(i -> "rival-" + i)
              .toList();
      default -> List.of("item", "order-" + client);
    };
  }

  /**
   * Runs the clients of a case. A request may wait for longer than the window, so those that end
   * after it count, too.
   */
  static Figures run(LatencyCase load, Duration window, ClosedLoop.Requests requests)
      throws Exception {
    Measurement.Recorder all = new Measurement.Recorder();
    ClosedLoop.measure(
        load.clients,
        new Measurement.Recorder(window, List.of()),
        client -> {
          long sent = System.nanoTime();
          return requests.send(client).thenRun(() -> all.record(System.nanoTime() - sent));
        });
    Measurement measured = all.close();
    return Figures.inMillis(measured.count(), measured, Figures.REQUEST_RATE);
  }

  @Override
  public void warmUp(List<LatencyCase> cases, Duration time) throws Exception {
    for (LatencyCase load : casesOf(subject, cases)) {
      worker.measure(load, time.dividedBy(cases.size()));
    }
  }

  @Override
  public void measure(
      List<LatencyCase> cases, Duration window, BiConsumer<LatencyCase, Figures> results)
      throws Exception {
    for (LatencyCase load : casesOf(subject, cases)) {
      results.accept(load, meter.withCosts(subject, () -> worker.measure(load, window)));
    }
  }
}
