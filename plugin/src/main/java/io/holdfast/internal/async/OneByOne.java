// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Runs each operation when the previous one has ended, whatever its outcome was. Thread-safe. */
public final class OneByOne {

  @GuardedBy("this")
  private CompletionStage<?> last = completedFuture(null);

  public <T> CompletionStage<T> run(Supplier<CompletionStage<T>> operation) {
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
