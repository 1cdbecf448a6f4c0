// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.memory.ReadAhead;
import io.holdfast.internal.journal.ReplayBackpressure.Replay;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.persistence.PersistentRepr;

/**
 * Deserializes stored events, and passes them to their actor page by page. Thread-safe.
 *
 * @param executor runs the serializers and the actors' event adapters
 */
public record EventReplay(EventMapper mapper, Measurements measurements, Executor executor) {
  /**
   * Replays events.
   *
   * @param max the most events
   * @param consumer receives the events, in order
   * @param running waits for the actor after each page
   * @return fails with the exception of the first event that cannot be deserialized, after the
   *     events before it
   */
  public CompletionStage<Void> run(
      ReadAhead<EventRow> pages, long max, Consumer<PersistentRepr> consumer, Replay running) {
    return next(pages, max, consumer, running)
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                pages.close();
              }
            });
  }

  /**
   * Holds each page until the actor has taken it. The replay does not wait for the actor to take
   * the last page.
   */
  private CompletionStage<Void> next(
      ReadAhead<EventRow> pages, long max, Consumer<PersistentRepr> consumer, Replay running) {
    return pages
        .next()
        .thenComposeAsync(
            page -> {
              if (page.isEmpty()) {
                pages.close();
                return CompletableFuture.completedFuture(null);
              }
              List<EventRow> rows = page.get();
              List<CompletableFuture<PersistentRepr>> events =
                  rows.stream().limit(max).map(mapper::toRepr).toList();
              measurements.add(Quantity.REPLAYED_EVENTS, events.size());
              return Stages.all(events)
                  .handle((done, failure) -> readable(events))
                  .thenComposeAsync(
                      readable -> {
                        CompletionStage<Void> taken =
                            running.send(() -> pass(rows, events.subList(0, readable), consumer));
                        if (readable < events.size()) {
                          return taken.thenCompose(
                              done -> events.get(readable).<Void>thenApply(never -> null));
                        }
                        if (pages.hasNext()) {
                          return taken.thenCompose(
                              done -> next(pages, max - rows.size(), consumer, running));
                        }
                        taken.whenComplete((last, stopped) -> pages.close());
                        return CompletableFuture.completedFuture(null);
                      },
                      executor);
            },
            executor);
  }

  /** The number of events before the first one that could not be deserialized. */
  private static int readable(List<CompletableFuture<PersistentRepr>> events) {
    int readable = 0;
    while (readable < events.size() && !events.get(readable).isCompletedExceptionally()) {
      readable++;
    }
    return readable;
  }

  /** Passes events to the consumer, which runs the actor's event adapter. */
  private static void pass(
      List<EventRow> rows,
      List<CompletableFuture<PersistentRepr>> events,
      Consumer<PersistentRepr> consumer) {
    for (int i = 0; i < events.size(); i++) {
      rows.get(i).named(events.get(i).thenAccept(consumer)).join();
    }
  }
}
