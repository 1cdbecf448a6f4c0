// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.pekko.Done;

/** Says what consumers are given, and knows when it is recorded. Thread-safe. */
final class Deliveries {
  private final Consumer<Reply> output;
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, CompletableFuture<Done>> waiting = new ConcurrentHashMap<>();

  Deliveries(Consumer<Reply> output) {
    this.output = output;
  }

  /** Completes when it is recorded: only then a consumer may go on, and keep its place. */
  CompletionStage<Done> deliver(String consumer, List<Reply.Item> items, String offset) {
    long number = numbers.incrementAndGet();
    CompletableFuture<Done> recorded = new CompletableFuture<>();
    waiting.put(number, recorded);
    output.accept(new Reply.Delivery(number, consumer, items, offset));
    return recorded;
  }

  void expired(String consumer) {
    output.accept(new Reply.Expired(consumer));
  }

  void recorded(long number) {
    CompletableFuture<Done> recorded = waiting.remove(number);
    if (recorded != null) {
      recorded.complete(Done.getInstance());
    }
  }
}
