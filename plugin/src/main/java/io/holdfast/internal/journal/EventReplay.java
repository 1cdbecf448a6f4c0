// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.memory.ReadAhead;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.persistence.PersistentRepr;

/**
 * Deserializes stored events, and passes them to their actor page by page. Thread-safe.
 *
 * @param executor runs the serializers and the actors' event adapters
 */
public record EventReplay(EventMapper mapper, Measurements measurements, Executor executor) {
  /**
   * Takes the events of a replay.
   *
   * @param whenTaken completes when the actor has taken all events so far, so that only one page
   *     waits
   */
  record Receiver(Consumer<PersistentRepr> consumer, Supplier<CompletionStage<Void>> whenTaken) {}

  /**
   * Passes at most {@code max} events to the receiver, in order. No page may begin after these.
   *
   * @return fails with the exception of the first event that cannot be deserialized, after the
   *     events before it
   */
  CompletionStage<Void> run(ReadAhead<EventRow> pages, long max, Receiver receiver) {
    return nextPage(new Run(pages, receiver), max)
        .whenComplete((done, failure) -> {
          if (failure != null) {
            pages.close();
          }
        });
  }

  private record Run(ReadAhead<EventRow> pages, Receiver receiver) {}

  private CompletionStage<Void> nextPage(Run run, long remaining) {
    return run.pages().next().thenComposeAsync(page -> deserialize(run, page, remaining), executor);
  }

  private CompletionStage<Void> deserialize(
      Run run, Optional<List<EventRow>> page, long remaining) {
    if (page.isEmpty()) {
      run.pages().close();
      return completedFuture(null);
    }
    List<EventRow> rows = page.get();
    List<CompletableFuture<PersistentRepr>> events =
        rows.stream().limit(remaining).map(mapper::toRepr).toList();
    measurements.add(Quantity.REPLAYED_EVENTS, events.size());
    return Stages.all(events)
        .exceptionally(failure -> null) // The events before the failed one are still delivered.
        .thenComposeAsync(done -> deliver(run, rows, events, remaining), executor);
  }

  /** Goes on when the actor has taken the page. After the last page, only the closing waits. */
  private CompletionStage<Void> deliver(
      Run run,
      List<EventRow> rows,
      List<CompletableFuture<PersistentRepr>> events,
      long remaining) {
    int readable = countUntilFailed(events);
    callConsumer(rows, events.subList(0, readable), run.receiver().consumer());
    CompletionStage<Void> taken = run.receiver().whenTaken().get();
    if (readable < events.size()) {
      CompletableFuture<PersistentRepr> failed = events.get(readable);
      return taken.thenCompose(done -> failed.<Void>thenApply(never -> null)); // Rethrows.
    }
    if (run.pages().hasNext()) {
      return taken.thenCompose(done -> nextPage(run, remaining - rows.size()));
    }
    taken.whenComplete((done, failure) -> run.pages().close());
    return completedFuture(null);
  }

  private static int countUntilFailed(List<CompletableFuture<PersistentRepr>> events) {
    int readable = 0;
    while (readable < events.size() && !events.get(readable).isCompletedExceptionally()) {
      readable++;
    }
    return readable;
  }

  /** The consumer runs the event adapter, which may throw: {@code named} adds id and number. */
  private static void callConsumer(
      List<EventRow> rows,
      List<CompletableFuture<PersistentRepr>> events,
      Consumer<PersistentRepr> consumer) {
    for (int i = 0; i < events.size(); i++) {
      rows.get(i).named(events.get(i).thenAccept(consumer)).join();
    }
  }
}
