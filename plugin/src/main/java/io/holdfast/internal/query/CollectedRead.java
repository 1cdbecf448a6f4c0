// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.memory.PageCursor;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Reservation;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.query.StreamReader.Page;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Collects the events for one page of a read's result, within the node's memory budget for reads.
 * Their sizes are unknown in advance, so the memory reservation grows with the result.
 *
 * <p>If it cannot grow, the read must not wait while it holds memory, because reads could then
 * deadlock. It drops what it has, waits for a larger reservation, and starts over. With 1 MB
 * collected, it waits for about 4 MB.
 *
 * @param open opens a cursor at the first row
 * @param builders makes an empty result
 * @param fullBytes the approximate memory of a full result
 * @param executor decodes the rows
 */
record CollectedRead(
    ReadBudget budget,
    Supplier<CompletionStage<EventPages>> open,
    RowEvents events,
    Supplier<PageBuilder> builders,
    long fullBytes,
    Executor executor) {
  private static final int GROWTH = 4;

  CompletionStage<Page> read() {
    return open.get()
        .thenCompose(pages -> {
          if (!pages.hasNext()) {
            return CompletableFuture.supplyAsync(() -> builders.get().build(), executor);
          }
          PageCursor.Request<EventRow> unsent = pages.next(); // Does not move the cursor.
          return budget.with(
              Use.byNode(),
              unsent.operation(),
              unsent.need(),
              reservation -> readOn(pages, builders.get(), reservation, /* heldBefore= */ 0));
        });
  }

  private CompletionStage<Page> readOn(
      EventPages pages, PageBuilder result, Reservation reservation, long heldBefore) {
    return pages
        .read(reservation.bytes() - heldBefore)
        .thenComposeAsync(
            page -> {
              // Adds rows until the result is full.
              boolean wantsMore = page.rows().stream().allMatch(row -> result.add(events.of(row)));
              return wantsMore && pages.hasNext()
                  ? growOrRestart(pages, result, reservation, heldBefore + page.heldBytes())
                  : completedFuture(result.build(pages.foundDeletedTo())); // the last deleted event
            },
            executor);
  }

  private CompletionStage<Page> growOrRestart(
      EventPages pages, PageBuilder result, Reservation reservation, long held) {
    long forOneRow = pages.size().rowBytes();
    long wanted = Math.max(reservation.bytes(), held + pages.next().need().most());
    if (reservation.resize(new Need(held + forOneRow, wanted))) {
      return readOn(pages, result, reservation, held);
    }
    // Release all and wait for more: up to a full result, but at least 1.5 times as much.
    long grown = Math.max(held + held / 2, Math.min(GROWTH * held, fullBytes));
    return reservation
        .reserve(Need.of(forOneRow + grown))
        .thenCompose(admitted -> open.get())
        .thenCompose(again -> readOn(again, builders.get(), reservation, /* heldBefore= */ 0));
  }
}
