// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.Stages;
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

/** The process of one subject of {@link StressCommand}. */
public final class StressWorker {
  static final int REQUESTS = 1_000;
  static final int PER_SECOND = 100;
  static final String LATE = "late of 1,000";

  /** The requests of a freeze are of these kinds in turn. */
  private static final List<String> KINDS = List.of("warm", "new", "cold", "read");

  private static final int EACH = REQUESTS / KINDS.size();
  private static final int LOADED_STREAMS = 5_000;
  private static final int OVERLOAD = 3;
  private static final int ANSWER_SECONDS = 15;

  enum Step {
    /** Writes the streams for this number of mixed loads. */
    PREPARE,
    /** Sends the mixed load with this number. */
    MIXED,
    /** Finds the best rate, and then offers three times as much for this number of seconds. */
    OVERLOAD,
    /** Appends to this number of new streams at once. */
    BURST,
    /** Uses this number of ids: appends to every fifth, and reads the others, which are absent. */
    MANY_IDS
  }

  record Request(Step step, int number) {}

  private final Site site;
  private final Map<String, CompletableFuture<Void>> deliveries = new ConcurrentHashMap<>();
  private ColdNode node;

  private StressWorker(Site site) throws Exception {
    this.site = site;
    this.node = new ColdNode(site, Set.of(Use.APPEND));
  }

  /** Serves until the standard input ends. */
  public static void main(String[] arguments) throws Exception {
    WorkerMain.serve(
        Request.class,
        () -> new StressWorker(new ObjectMapper().readValue(arguments[0], Site.class))::answer);
  }

  private Latencies answer(Request request) throws Exception {
    int number = request.number();
    return switch (request.step()) {
      case PREPARE -> prepare(number);
      case MIXED -> mixed(number);
      case OVERLOAD -> overload(Duration.ofSeconds(number));
      case BURST -> offer(number, Double.MAX_VALUE, i -> append("burst-" + i));
      case MANY_IDS -> manyIds(number);
    };
  }

  private CompletionStage<?> append(String stream) {
    return node.streams(Use.APPEND).append(stream, Appends.ANY_VERSION, StreamEvent.written(1));
  }

  private Latencies prepare(int loads) throws Exception {
    Bulk.send(loads * EACH, i -> append("cold-" + i));
    node.close();
    node = new ColdNode(site, Set.of(Use.APPEND));
    Bulk.send(loads * EACH, i -> append("warm-" + i));
    Bulk.send(EACH, i -> append("read-" + i));
    node.follow(
        event -> {
          String stream = event.stream().substring(event.stream().lastIndexOf('|') + 1);
          Optional.ofNullable(deliveries.remove(stream))
              .ifPresent(awaited -> awaited.complete(null));
        },
        new Progress(Integer.MAX_VALUE));
    return new Latencies(0, Map.of());
  }

  private Latencies mixed(int load) throws Exception {
    OpenLoop late = new OpenLoop(LATE, "warm", "new", "cold", "read", "failed", "late deliveries");
    OpenLoop.send(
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
                  .whenComplete(
                      (done, failure) -> {
                        if (failure != null) {
                          late.count("failed");
                        }
                      })
                  .toCompletableFuture(),
              late.countIfLate(
                      "late deliveries",
                      delivered.orTimeout(OpenLoop.LATE_NANOS, TimeUnit.NANOSECONDS))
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

  private Latencies overload(Duration window) throws Exception {
    IntFunction<CompletionStage<?>> append = i -> append("loaded-" + i % LOADED_STREAMS);
    int appends = 4 * LOADED_STREAMS;
    double best = 0;
    for (int inFlight : List.of(500, 200, 1_000, 2_000)) {
      long began = System.nanoTime();
      Bulk.send(appends, inFlight, append);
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
        .with(Latencies.RATE, served.doubleValue() / window.toSeconds());
  }

  private static Latencies offer(
      int appends, double perSecond, IntFunction<CompletionStage<?>> append) throws Exception {
    OpenLoop outcomes = new OpenLoop("appended", "overloaded", "unavailable", "unknown");
    long began = System.nanoTime();
    OpenLoop.send(
        appends,
        perSecond,
        i ->
            append
                .apply(i)
                .whenComplete(
                    (done, failure) ->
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

  private Latencies manyIds(int ids) throws Exception {
    Use.Streams streams = node.streams(Use.APPEND);
    Bulk.send(
        ids,
        1_000,
        i ->
            i % 5 == 0
                ? streams.append("id-" + i, 0, StreamEvent.written(1))
                : streams.read("id-" + i, 0));
    return new Latencies(ids, Map.of("heap MB", UsedHeap.bytes() / 1e6));
  }
}
