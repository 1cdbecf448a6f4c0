// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the callbacks of an instance one after the other. All classes of the instance are used on
 * this loop only, so they need no locks.
 */
public interface EventLoop {
  /** An action that runs later. */
  interface Timer {
    /** Prevents the action, unless it has run. Can be repeated. */
    void cancel();
  }

  /** Runs an action after those that wait already. Can be called on any thread. */
  void execute(Runnable action);

  /** Runs an action after a delay. */
  Timer after(Duration pause, Runnable action);

  /** The time of the node's clock. */
  Instant now();

  /** Passes the result of a stage, or its failure without wrapper, to a callback on this loop. */
  default <T> void whenComplete(
      CompletionStage<T> stage, BiConsumer<@Nullable T, @Nullable Throwable> callback) {
    stage.whenComplete((value, failure) ->
        execute(() -> callback.accept(value, failure == null ? null : Stages.unwrap(failure))));
  }
}
