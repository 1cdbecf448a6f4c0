// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Polling;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.memory.ReadAhead;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fence.SettledReads;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.writerlog.LogEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** The reads of single streams for a search. Thread-safe. */
record StreamRows(CassandraStorage storage) {
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

  /** Waits until it is known whether the events up to {@code to} stay in the stream. */
  CompletionStage<SettledStream> settled(String id, long to) {
    Clocks clocks = Clocks.system();
    Predicate<SettledStream> isKnown = stream -> stream.complete() || stream.sequenceNr() >= to;
    return new Polling(clocks, Backoff.ofMillis(100, 1_000), SETTLE_TIMEOUT, Runnable::run)
        .until(clocks.now(), () -> new SettledReads(storage).readBeforeLogs(id), isKnown)
        .thenApply(stream -> {
          if (isKnown.test(stream)) {
            return stream;
          }
          stream.requireNoSuspectedLoss();
          throw new StorageException(
              "a node is taking '%s' over, or died while it did; try again, and if that does not help, read the stream in the service once"
                  .formatted(id),
              StorageException.Effect.NONE);
        });
  }

  /** Passes pages of settled events to a visitor. Completes with false if that returns false. */
  CompletionStage<Boolean> visit(String id, long from, long to, Predicate<List<EventRow>> visitor) {
    if (from > to) {
      return completedFuture(true);
    }
    var range =
        new EventPages.Range(from, to, Long.MAX_VALUE, storage.pageSize(), /* reverse= */ false);
    return storage
        .readEvents(id, range, Use.byNode())
        .thenCompose(pages -> visit(pages, visitor).whenComplete((done, failure) -> pages.close()));
  }

  private static CompletionStage<Boolean> visit(
      ReadAhead<EventRow> pages, Predicate<List<EventRow>> visitor) {
    return pages
        .next()
        .thenCompose(page ->
            page.isPresent() && visitor.test(page.get())
                ? visit(pages, visitor)
                : completedFuture(page.isEmpty()));
  }

  /** The events of a settled batch that are not deleted. */
  CompletionStage<List<EventRow>> read(LogEntry batch) {
    List<EventRow> rows = new ArrayList<>();
    Predicate<List<EventRow>> collect =
        page -> {
          rows.addAll(page);
          return true;
        };
    return storage
        .readOwnership(batch.persistenceId())
        .thenApply(row ->
            Math.max(batch.firstSequenceNr(), row.map(StreamOwnership::deletedTo).orElse(0L) + 1))
        .thenCompose(from -> visit(batch.persistenceId(), from, batch.lastSequenceNr(), collect))
        .thenApply(done -> rows);
  }
}
