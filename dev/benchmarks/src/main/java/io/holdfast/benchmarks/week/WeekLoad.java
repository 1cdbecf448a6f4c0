// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.week.WeekEntry.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The load of one process of {@code ./benchmark week}. It retries no call, and writes each into a
 * file at once, so that a killed process leaves its record.
 */
final class WeekLoad implements WeekCaller {
  /** The steady load repeats its kinds of calls after this time. */
  private static final long CYCLE_MILLIS = 2_000;

  /** A call without an answer counts as failed after this time. */
  private static final long LIMIT_SECONDS = 60;

  /**
   * The argument of a process.
   *
   * @param port of its actor system in the cluster
   * @param seeds the ports of the nodes through which it joins
   */
  record Start(String name, Contact cassandra, String folder, int port, List<Integer> seeds) {}

  /** A call that was sent, and the events that it stores. */
  record Sent(CompletionStage<?> answer, List<String> events) {
    Sent(CompletionStage<?> answer, String... events) {
      this(answer, List.of(events));
    }
  }

  private final ObjectMapper json = new ObjectMapper();
  private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
  private final Map<Kind, IntFunction<Sent>> calls = new EnumMap<>(Kind.class);
  private final Map<Kind, Integer> counts = new ConcurrentHashMap<>();
  private final List<Kind> cycle = new ArrayList<>();
  private final Queue<CompletableFuture<?>> inFlight = new ConcurrentLinkedQueue<>();
  private final AtomicLong events = new AtomicLong();
  private final String node;
  private final Writer file;
  private @Nullable Future<?> steady;

  WeekLoad(Start start) throws IOException {
    node = start.name();
    file = Files.newBufferedWriter(Path.of(start.folder(), node + ".jsonl"));
  }

  /**
   * Adds a kind of calls, before the first one is sent.
   *
   * @param call takes the number of the call among those of its kind
   */
  void add(Kind kind, int perCycle, IntFunction<Sent> call) {
    calls.put(kind, call);
    for (int i = 0; i < perCycle; i++) {
      // Spreads the kind evenly among the others.
      cycle.add(i * cycle.size() / perCycle, kind);
    }
  }

  /** The name of a new event, which is also its payload. */
  String event(String stream) {
    return "%s/%s-%s".formatted(stream, node, events.incrementAndGet());
  }

  @Override
  public void burst(List<Kind> kinds, int callers, long millis) {
    long now = System.currentTimeMillis();
    for (int i = 0; i < callers; i++) {
      Kind kind = kinds.get(i % kinds.size());
      sender.execute(() -> sendUntil(kind, now, now + millis));
    }
  }

  @Override
  public void steady(boolean on) throws Exception {
    if (on) {
      long period = CYCLE_MILLIS / cycle.size();
      long began = System.currentTimeMillis();
      AtomicLong ticks = new AtomicLong();
      Runnable tick =
          () -> {
            long number = ticks.getAndIncrement();
            var _ = send(cycle.get((int) (number % cycle.size())), began + number * period);
          };
      steady = sender.scheduleAtFixedRate(tick, 0, period, TimeUnit.MILLISECONDS);
    } else {
      if (steady != null && !steady.cancel(false)) {
        steady.get(); // Throws what has ended the load early.
      }
      awaitCalls();
    }
  }

  @Override
  public void awaitCalls() throws Exception {
    sender.submit(() -> {}).get();
    CompletableFuture.allOf(inFlight.toArray(CompletableFuture<?>[]::new)).get();
  }

  /** Makes the calls of some cycles, each after the answer to the last one. */
  void oneByOne(int cycles) {
    for (int i = 0; i < cycles * cycle.size(); i++) {
      send(cycle.get(i % cycle.size()), System.currentTimeMillis()).join();
    }
  }

  private void sendUntil(Kind kind, long due, long end) {
    var _ =
        send(kind, due)
            .thenRun(() -> {
              long now = System.currentTimeMillis();
              if (now < end) {
                sender.execute(() -> sendUntil(kind, now, end));
              }
            });
  }

  private CompletableFuture<Boolean> send(Kind kind, long due) {
    Sent sent;
    try {
      sent = requireNonNull(calls.get(kind)).apply(counts.merge(kind, 1, Integer::sum));
    } catch (RuntimeException e) {
      sent = new Sent(CompletableFuture.failedFuture(e));
    }
    CompletableFuture<Boolean> recorded = record(kind, due, sent);
    // A call that could not be recorded stays, and fails the end of the load.
    inFlight.removeIf(call -> call.isDone() && !call.isCompletedExceptionally());
    inFlight.add(recorded);
    return recorded;
  }

  /** Completes when the call is in the file, with whether it has succeeded. */
  CompletableFuture<Boolean> record(Kind kind, long due, Sent sent) {
    return sent.answer()
        .toCompletableFuture()
        .copy()
        .orTimeout(LIMIT_SECONDS, TimeUnit.SECONDS)
        .handle((answer, failure) -> {
          write(kind, due, failure == null ? null : describe(failure), sent.events());
          return failure == null;
        });
  }

  void write(Kind kind, long at, @Nullable String failure, List<String> names) {
    write(kind, at, System.currentTimeMillis(), failure, names);
  }

  synchronized void write(
      Kind kind, long at, long end, @Nullable String failure, List<String> names) {
    long millis = end - at;
    try {
      file.write(json.writeValueAsString(new WeekEntry(at, node, kind, millis, failure, names)));
      file.write('\n');
      file.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A failure and its causes, on one line. */
  static String describe(Throwable failure) {
    List<String> causes = new ArrayList<>();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (!(cause instanceof CompletionException)) {
        causes.add(cause.getClass().getSimpleName() + ": " + cause.getMessage());
      }
    }
    return String.join("; caused by ", causes).replace('\n', ' ');
  }
}
