// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Runs each operation when the previous one has ended, whatever its outcome was. Thread-safe. */
final class OneByOne {

  private CompletionStage<?> last = completedFuture(null);

  <T> CompletionStage<T> run(Supplier<CompletionStage<T>> operation) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    CompletionStage<?> previous;
    synchronized (this) {
      previous = last;
      last = ended;
    }
    return previous
        .thenCompose(done -> operation.get())
        .whenComplete((result, failure) -> ended.complete(null));
  }
}
