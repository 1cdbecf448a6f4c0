// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.common;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Collection;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/** Asynchronous loops. The stack does not grow, even if each step completes at once. */
public final class Loop {
  private Loop() {}

  /** Repeats a step until it completes with false, or fails. */
  public static CompletionStage<Void> whileTrue(Supplier<CompletionStage<Boolean>> step) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    run(step, end);
    return end;
  }

  /** Tests one item after the other, and stops at the first that does not pass. */
  public static <T> CompletionStage<Boolean> allPass(
      Iterable<T> items, Function<T, CompletionStage<Boolean>> test) {
    Iterator<T> rest = items.iterator();
    AtomicBoolean haveAllPassed = new AtomicBoolean();
    return whileTrue(
            () -> {
              haveAllPassed.set(!rest.hasNext());
              return rest.hasNext() ? test.apply(rest.next()) : completedFuture(false);
            })
        .thenApply(done -> haveAllPassed.get());
  }

  public static <T> CompletionStage<?> each(
      Iterable<T> items, Function<T, CompletionStage<?>> action) {
    return allPass(items, item -> action.apply(item).thenApply(done -> true));
  }

  /** Runs the action for all items at once, and waits for all, even after a failure. */
  public static <T> CompletionStage<Void> together(
      Collection<T> items, Function<T, CompletionStage<?>> action) {
    return CompletableFuture.allOf(
        items.stream()
            .map(item -> StageFailures.<Object>caught(() -> action.apply(item)))
            .toArray(CompletableFuture<?>[]::new));
  }

  private static void run(Supplier<CompletionStage<Boolean>> step, CompletableFuture<Void> end) {
    CompletableFuture<Boolean> last;
    do {
      last = StageFailures.caught(step);
    } while (last.isDone() && !last.isCompletedExceptionally() && last.getNow(false));
    var _ =
        last.whenComplete((goesOn, failure) -> {
          if (failure != null) {
            end.completeExceptionally(failure);
          } else if (goesOn) {
            run(step, end);
          } else {
            end.complete(null);
          }
        });
  }
}
