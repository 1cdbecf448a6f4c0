// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A {@link GroupCommit} of reads. Each caller gets the result of a read that began after its call.
 * One read is in flight at a time. Thread-safe.
 */
public final class SharedRead<T> {
  private final GroupCommit<CompletableFuture<T>> rounds;

  public SharedRead(Supplier<CompletionStage<T>> read) {
    this.rounds =
        new GroupCommit<>(
            /* maxOverlapping= */ 1,
            /* maxEntries= */ Integer.MAX_VALUE,
            callers ->
                completedStage(read) // Turns a throw of the supplier into a failed stage.
                    .thenCompose(Supplier::get)
                    .thenAccept(value -> callers.forEach(caller -> caller.complete(value))));
  }

  public CompletionStage<T> get() {
    CompletableFuture<T> result = new CompletableFuture<>();
    return rounds.join(result).thenCompose(done -> result);
  }
}
