// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedStage;

import io.holdfast.internal.fence.GroupCommit;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * A read that callers share. Each caller gets the result of a read that began after its call. One
 * read is in flight at a time. Thread-safe.
 */
public final class SharedRead<T> {
  private final GroupCommit<AtomicReference<T>> rounds;

  public SharedRead(Supplier<CompletionStage<T>> read) {
    rounds =
        new GroupCommit<>(
            1,
            Integer.MAX_VALUE,
            callers ->
                completedStage(read)
                    .thenCompose(Supplier::get)
                    .thenAccept(value -> callers.forEach(caller -> caller.set(value))));
  }

  public CompletionStage<T> get() {
    AtomicReference<T> result = new AtomicReference<>();
    return rounds.join(result).thenApply(done -> requireNonNull(result.get()));
  }
}
