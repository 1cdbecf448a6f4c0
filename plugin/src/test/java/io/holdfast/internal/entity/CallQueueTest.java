// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Clocks;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallQueueTest {
  private final List<CompletableFuture<Void>> pauses = new ArrayList<>();
  private final Map<String, CompletableFuture<Object>> begun = new LinkedHashMap<>();
  private final AtomicInteger refusals = new AtomicInteger();
  private final AtomicLong nanos = new AtomicLong();

  private CallQueue queue(int concurrent, int queued, long bytes) {
    return queue(new NodeLimits("store", 1, concurrent, queued, Duration.ZERO, bytes));
  }

  private CallQueue queue(NodeLimits limits) {
    Clocks clocks =
        new Clocks(
            InstantSource.system(),
            nanos::get,
            time -> {
              pauses.add(new CompletableFuture<>());
              return pauses.get(pauses.size() - 1);
            });
    return new CallQueue(limits, Duration.ZERO, clocks, refusals::incrementAndGet);
  }

  private CompletionStage<Object> call(CallQueue queue, String name, long bytes) {
    return queue.run(
        bytes,
        Duration.ZERO,
        () -> begun.computeIfAbsent(name, first -> new CompletableFuture<>()),
        refusal -> refusal);
  }

  @Test
  void beginsCallsInOrderAndNeverOneThatWasRefused() {
    CallQueue queue = queue(1, 3, Long.MAX_VALUE);
    List<CompletionStage<Object>> calls =
        Stream.of("a", "b", "expired", "c", "over").map(name -> call(queue, name, 0)).toList();
    pauses.get(1).complete(null);
    requireNonNull(begun.get("a")).completeExceptionally(new IllegalStateException());
    pauses.get(0).complete(null); // b has begun by now
    requireNonNull(begun.get("b")).complete("stored");

    assertThat(begun.keySet()).containsExactly("a", "b", "c");
    assertThat(calls.get(1)).isCompletedWithValue("stored");
    assertThat(calls.get(2))
        .isCompletedWithValueMatching(StreamReply.Unavailable.class::isInstance);
    assertThat(calls.get(4)).isCompletedWithValueMatching(StreamReply.Overloaded.class::isInstance);
    assertThat(refusals).hasValue(2);
  }

  @Test
  void byDefaultAdmitsABurstButNoLastingOverload() {
    CallQueue queue = queue(EventStoreSettings.of(ConfigFactory.load()).node());
    for (int i = 0; i < 60_000; i++) {
      call(queue, "burst", 0);
    }
    nanos.set(Duration.ofMillis(4_999).toNanos());
    assertThat(call(queue, "in time", 0)).isNotDone();
    assertThat(refusals).hasValue(0);

    nanos.set(Duration.ofSeconds(5).toNanos());
    assertThat(call(queue, "late", 0))
        .isCompletedWithValueMatching(reply -> reply.toString().contains("max-queued-calls"));
  }

  @Test
  void limitsBytesButNotThoseOfALoneCall() {
    CallQueue queue = queue(10, 10, 100_000);
    call(queue, "large", 200_000);
    assertThat(call(queue, "over", 1))
        .isCompletedWithValueMatching(reply -> reply.toString().contains("store.max-call-bytes"));
    requireNonNull(begun.get("large")).complete("stored");
    call(queue, "next", 1);

    assertThat(begun.keySet()).containsExactly("large", "next");
  }

  @Test
  void answersALongQueueOfCallsThatEndAtOnce() {
    CallQueue queue = queue(1, 50_000, Long.MAX_VALUE);
    call(queue, "same", 0);
    List<CompletionStage<Object>> calls =
        Stream.generate(() -> call(queue, "same", 0)).limit(50_000).toList();
    requireNonNull(begun.get("same")).complete("ended");

    assertThat(calls).allMatch(call -> call.toCompletableFuture().isDone());
  }
}
