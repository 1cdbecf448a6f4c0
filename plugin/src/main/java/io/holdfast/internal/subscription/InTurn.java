// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Runs several asynchronous steps. */
public final class InTurn {
  private InTurn() {}

  /** Runs one step after the other, until one fails. */
  public static <T> CompletionStage<Void> each(
      Collection<T> items, Function<T, CompletionStage<?>> step) {
    CompletionStage<?> all = completedFuture(null);
    for (T item : items) {
      all = all.thenCompose(before -> step.apply(item));
    }
    return all.thenAccept(done -> {});
  }

  /** Runs the steps from 0 at the same time. The results are in the order of their numbers. */
  public static <T> CompletionStage<List<T>> together(
      int count, IntFunction<CompletionStage<T>> step) {
    List<CompletableFuture<T>> begun =
        IntStream.range(0, count)
            .mapToObj(number -> step.apply(number).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(begun.toArray(CompletableFuture[]::new))
        .thenApply(done -> begun.stream().map(CompletableFuture::join).toList());
  }
}
