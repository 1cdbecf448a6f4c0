// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Consistency;
import io.holdfast.chaos.history.Expected;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The calls around one pause, chosen so that a late attempt leaves a trace if it takes effect. They
 * go to new streams of the paused application, and are never retried. Not thread-safe.
 *
 * <ul>
 *   <li>Some append to streams that keep one event. The event of a retry is deleted there before
 *       the first attempt arrives.
 *   <li>Some expect an event in an empty stream. After the conflict, they append that event, so the
 *       first attempt finds its expectation met.
 *   <li>A burst of appends follows, which delays all later messages to the paused application.
 * </ul>
 */
final class PauseClients {
  private static final int LIMITED_STREAMS = 3;
  private static final int CLIENTS_OF_EACH = 3;
  private static final int REFUSED_APPENDS = 8;
  private static final int BURST_STREAMS = 16;
  private static final int SMALLEST_BURST = 1_000;
  private static final int LARGEST_BURST = 2_000;

  private final String name;
  private final Workload workload;
  private final AppProcess caller;
  private final Supplier<String> newStreams;
  private final String neverClosed;
  private final AtomicLong numbers = new AtomicLong();
  private final List<CompletableFuture<?>> clients = new ArrayList<>();
  private volatile boolean ended;

  PauseClients(String name, Workload workload, AppProcess caller, Supplier<String> newStreams) {
    this.name = name;
    this.workload = workload;
    this.caller = caller;
    this.newStreams = newStreams;
    this.neverClosed = newStreams.get();
  }

  /** Starts the clients of the streams that keep one event. */
  void beforePause() {
    List<String> limited = Stream.generate(newStreams).limit(LIMITED_STREAMS).toList();
    for (String stream : limited) {
      String client = nextName();
      clients.add(
          call(client, append(stream, Expected.any()))
              .thenCompose(appended -> call(client, new Operation.SetMaxCount(stream, 1))));
    }
    clients.forEach(CompletableFuture::join);
    for (String stream : limited) {
      for (int i = 0; i < CLIENTS_OF_EACH; i++) {
        clients.add(keepAppending(nextName(), stream));
      }
    }
  }

  /** Sends the calls that must be refused, and the burst. Does not wait for answers. */
  void duringPause(Random random) {
    for (int i = 0; i < REFUSED_APPENDS; i++) {
      callTooEarly(append(newStreams.get(), Expected.streamExists()));
    }
    callTooEarly(new Operation.Delete(newStreams.get(), Expected.exactly(1)));
    callTooEarly(new Operation.Close(neverClosed, Expected.exactly(1)));
    List<String> others = Stream.generate(newStreams).limit(BURST_STREAMS).toList();
    int burst = random.nextInt(SMALLEST_BURST, LARGEST_BURST + 1);
    for (int i = 0; i < burst; i++) {
      clients.add(call(nextName(), append(others.get(i % BURST_STREAMS), Expected.any())));
    }
  }

  /** Returns when each call has its answer or has timed out. */
  void end() {
    ended = true;
    clients.forEach(CompletableFuture::join);
    // The last read does not show whether a stream is closed.
    call(nextName(), new Operation.GetInfo(neverClosed, Consistency.LINEARIZABLE)).join();
  }

  private CompletableFuture<Outcome> keepAppending(String client, String stream) {
    return call(client, append(stream, Expected.any()))
        .thenCompose(outcome ->
            outcome instanceof Outcome.Ok && !ended
                ? keepAppending(client, stream)
                : CompletableFuture.completedFuture(outcome));
  }

  private void callTooEarly(Operation operation) {
    String client = nextName();
    clients.add(
        call(client, operation)
            .thenCompose(answer -> call(client, append(operation.stream(), Expected.any()))));
  }

  /** The store draws every second id, and knows then that no other call has it. */
  private Operation append(String stream, Expected expected) {
    long number = numbers.incrementAndGet();
    String id = name + (number % 2 == 0 ? "-drawn-" : "-event-") + number;
    return new Operation.Append(stream, List.of(id), expected);
  }

  private String nextName() {
    return name + "-" + clients.size();
  }

  private CompletableFuture<Outcome> call(String client, Operation operation) {
    return Client.begin(workload, client, caller, operation);
  }
}
