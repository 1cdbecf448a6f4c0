// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.common;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Limits how many asynchronous calls with the same key run at a time. Thread-safe. */
public final class Lanes {
  private static final class Lane {
    final Queue<Runnable> waiting = new ArrayDeque<>();
    int running;
  }

  private final int width;
  private final Executor executor;

  @GuardedBy("this")
  private final Map<String, Lane> lanes = new HashMap<>();

  /**
   * Lets {@code width} calls run per key.
   *
   * @param executor starts the calls that had to wait, so that the stack does not grow with a lane
   */
  public Lanes(int width, Executor executor) {
    this.width = width;
    this.executor = executor;
  }

  /** Calls begin in the order of their arrival. */
  public <T> CompletionStage<T> run(String key, Supplier<CompletionStage<T>> call) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    if (enter(key, () -> turn.complete(null))) {
      turn.complete(null);
    }
    return turn.thenCompose(free -> call.get())
        .whenComplete((result, failure) -> leave(key).ifPresent(executor::execute));
  }

  private synchronized boolean enter(String key, Runnable later) {
    Lane lane = lanes.computeIfAbsent(key, added -> new Lane());
    if (lane.running == width) {
      lane.waiting.add(later);
      return false;
    }
    lane.running++;
    return true;
  }

  private synchronized Optional<Runnable> leave(String key) {
    Lane lane = requireNonNull(lanes.get(key));
    if (lane.waiting.isEmpty() && --lane.running == 0) {
      lanes.remove(key);
    }
    return Optional.ofNullable(lane.waiting.poll());
  }
}
