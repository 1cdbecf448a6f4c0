// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.holdfast.internal.Stages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A read that callers share. Each caller gets the result of a read that began after its call. One
 * read is in flight at a time. Thread-safe.
 */
public final class SharedRead<T> {
  private final Supplier<CompletionStage<T>> read;
  private boolean isReading;
  private @Nullable CompletableFuture<T> next;

  public SharedRead(Supplier<CompletionStage<T>> read) {
    this.read = read;
  }

  public CompletionStage<T> get() {
    CompletableFuture<T> result;
    synchronized (this) {
      if (next == null) {
        next = new CompletableFuture<>();
      }
      result = next;
    }
    begin();
    return result;
  }

  private void begin() {
    CompletableFuture<T> result;
    synchronized (this) {
      if (isReading || next == null) {
        return;
      }
      result = next;
      next = null;
      isReading = true;
    }
    completedStage(read)
        .thenCompose(Supplier::get)
        .whenComplete(
            (value, failure) -> {
              synchronized (this) {
                isReading = false;
              }
              Stages.complete(result, value, failure);
              begin();
            });
  }
}
