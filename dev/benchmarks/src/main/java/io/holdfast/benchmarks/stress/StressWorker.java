// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.stress;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.UsedHeap;
import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.OpenLoop;
import io.holdfast.benchmarks.load.Progress;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.Use;
import io.holdfast.benchmarks.subject.ColdNode;
import io.holdfast.benchmarks.subject.Site;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** The worker of one subject of {@link StressCommand}. */
final class StressWorker implements StressCommand.Calls {
  static final int REQUESTS = 1_000;
  static final int PER_SECOND = 100;
  static final String LATE = "late of 1,000";

  /** The requests of a freeze are of these kinds in turn. */
  private static final List<String> KINDS = List.of("warm", "new", "cold", "read");

  private static final int EACH = REQUESTS / KINDS.size();
  private static final int LOADED_STREAMS = 5_000;
  private static final int OVERLOAD = 3;
  private static final int ANSWER_SECONDS = 15;

  record Start(Site site) implements Worker<StressCommand.Calls> {
    @Override
    public StressCommand.Calls start() throws Exception {
      return new StressWorker(site);
    }
  }

  private final Site site;
  private final Map<String, CompletableFuture<Void>> deliveries = new ConcurrentHashMap<>();
  private ColdNode node;

  private StressWorker(Site site) throws Exception {
    this.site = site;
    this.node = new ColdNode(site, Set.of(Use.APPEND));
  }

  @Override
  public Figures burst(int streams) throws Exception {
    return offer(streams, Double.MAX_VALUE, i -> append("burst-" + i));
  }

  private CompletionStage<?> append(String stream) {
    return node.streams(Use.APPEND).append(stream, Appends.ANY_VERSION, StreamEvent.written(1));
  }

  @Override
  public void prepare(int loads) throws Exception {
    ClosedLoop.send(loads * EACH, i -> append("cold-" + i));
    node.close();
    node = new ColdNode(site, Set.of(Use.APPEND));
    ClosedLoop.send(loads * EACH, i -> append("warm-" + i));
    ClosedLoop.send(EACH, i -> append("read-" + i));
    node.follow(
        event -> {
          String stream = event.stream().substring(event.stream().lastIndexOf('|') + 1);
          Optional.ofNullable(deliveries.remove(stream))
              .ifPresent(awaited -> awaited.complete(null));
        },
        new Progress(Integer.MAX_VALUE));
  }

  @Override
  public Figures mixed(int load) throws Exception {
    Outcomes late = new Outcomes(LATE, "warm", "new", "cold", "read", "failed", "late deliveries");
    OpenLoop.evenly(
        REQUESTS,
        PER_SECOND,
        i -> {
          String kind = KINDS.get(i % KINDS.size());
          int number = i / KINDS.size();
          CompletableFuture<Void> delivered = new CompletableFuture<>();
          CompletionStage<?> answer;
          if (kind.equals("read")) {
            delivered.complete(null);
            answer = node.streams(Use.APPEND).verify("read-" + number, 1);
          } else {
            String stream = kind + "-" + (load * EACH + number);
            deliveries.put(stream, delivered);
            answer = append(stream);
          }
          return CompletableFuture.allOf(
              late.countIfLate(LATE, late.countIfLate(kind, within(ANSWER_SECONDS, answer)))
                  .whenComplete((done, failure) -> {
                    if (failure != null) {
                      late.count("failed");
                    }
                  })
                  .toCompletableFuture(),
              late.countIfLate(
                      "late deliveries",
                      delivered.orTimeout(Outcomes.LATE_NANOS, TimeUnit.NANOSECONDS))
                  .toCompletableFuture());
        });
    awaitRecovery();
    return late.figures(REQUESTS);
  }

  /** An entity of the peer gives no answer if its write fails. */
  private static CompletableFuture<?> within(int seconds, CompletionStage<?> answer) {
    return answer.toCompletableFuture().copy().orTimeout(seconds, TimeUnit.SECONDS);
  }

  /** An open circuit breaker must not count against the next load. */
  private void awaitRecovery() throws Exception {
    for (int tries = 0; tries < 120; tries++) {
      try {
        within(1, append("probe-" + UUID.randomUUID())).get();
        return;
      } catch (ExecutionException notYet) {
        TimeUnit.MILLISECONDS.sleep(500);
      }
    }
    throw new IllegalStateException(site.subject() + " stores nothing, although all replicas run");
  }

  @Override
  public Figures overload(Duration window) throws Exception {
    IntFunction<CompletionStage<?>> append = i -> append("loaded-" + i % LOADED_STREAMS);
    int appends = 4 * LOADED_STREAMS;
    double best = 0;
    for (int inFlight : List.of(500, 200, 1_000, 2_000)) {
      long began = System.nanoTime();
      ClosedLoop.send(appends, inFlight, append);
      best = Math.max(best, appends * 1e9 / (System.nanoTime() - began));
    }
    LongAdder sent = new LongAdder();
    LongAdder served = new LongAdder();
    long end = System.nanoTime() + window.toNanos();
    Consumer<LongAdder> inWindow = count -> count.add(System.nanoTime() - end < 0 ? 1 : 0);
    double offered = OVERLOAD * best;
    return offer(
            (int) (offered * window.toSeconds()),
            offered,
            i -> {
              inWindow.accept(sent);
              return append.apply(i).thenRun(() -> inWindow.accept(served));
            })
        .with("best appends/s", best)
        .with("offered/s", sent.doubleValue() / window.toSeconds())
        .with(Figures.APPEND_RATE, served.doubleValue() / window.toSeconds());
  }

  private static Figures offer(
      int appends, double perSecond, IntFunction<CompletionStage<?>> append) throws Exception {
    Outcomes outcomes = new Outcomes("appended", "overloaded", "unavailable", "unknown");
    long began = System.nanoTime();
    OpenLoop.evenly(
        appends,
        perSecond,
        i ->
            append
                .apply(i)
                .whenComplete((done, failure) ->
                    outcomes.count(failure == null ? "appended" : Refusal.of(failure))));
    return outcomes.figures(appends).with("seconds", (System.nanoTime() - began) / 1e9);
  }

  /** A class of its own, because the peer's process does not have Holdfast. */
  private static final class Refusal {
    static String of(Throwable failure) {
      Throwable cause = Stages.unwrap(failure);
      if (cause instanceof OverloadedException) {
        return "overloaded";
      }
      return cause instanceof UnavailableException ? "unavailable" : "unknown";
    }
  }

  @Override
  public Figures manyIds(int ids) throws Exception {
    Use.Streams streams = node.streams(Use.APPEND);
    ClosedLoop.send(
        ids,
        1_000,
        i ->
            i % 5 == 0
                ? streams.append("id-" + i, 0, StreamEvent.written(1))
                : streams.read("id-" + i, 0));
    return new Figures(ids, Map.of("heap MB", UsedHeap.bytes() / 1e6));
  }
}
