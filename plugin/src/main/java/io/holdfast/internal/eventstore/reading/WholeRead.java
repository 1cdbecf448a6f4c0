// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.query.StreamReader.Page;
import io.holdfast.internal.query.StreamReader.Range;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BiFunction;

/**
 * Adds pages to a result until its range is complete or its limit is reached. A result that does
 * not fit into memory fails, because a caller could take a shorter one for the whole range.
 *
 * @param limit the most stored events
 * @param pages reads at most a number of events of a range
 */
record WholeRead(
    DecodedRange result,
    int limit,
    ResultMemory.Share memory,
    BiFunction<Range, Integer, CompletionStage<Page>> pages) {
  /** Reads the pages after the first one, which the result has already. */
  CompletionStage<Void> after(Page first) {
    if (isComplete()) {
      return completedFuture(null); // A single page always fits.
    }
    memory.count(first);
    return completedFuture(null)
        .thenCompose(_ -> readOn())
        .whenComplete((_, _) -> memory.release());
  }

  private boolean isComplete() {
    return result.storedEvents() >= limit || result.unread().isEmpty();
  }

  /** Loops while pages arrive at once, as they do in memory: a recursion would fill the stack. */
  private CompletionStage<Void> readOn() {
    while (!isComplete()) {
      memory.hold();
      CompletableFuture<Void> added =
          pages
              .apply(result.unread().orElseThrow(), limit - result.storedEvents())
              .thenCompose(this::add)
              .toCompletableFuture();
      if (added.state() != Future.State.SUCCESS) {
        return added.thenCompose(_ -> readOn());
      }
    }
    return completedFuture(null);
  }

  private CompletionStage<Void> add(Page page) {
    memory.count(page);
    return result.add(page);
  }
}
