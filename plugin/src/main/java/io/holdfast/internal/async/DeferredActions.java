// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets steps that run together on one thread share the work that they cause. For example, one
 * answer of Cassandra completes ten batches, and each joins a {@link GroupCommit}. The first would
 * begin a round alone. Within {@link #runAfter}, each only {@linkplain #defer defers} the round,
 * which then begins once, for all ten.
 */
public final class DeferredActions {
  private static final ThreadLocal<@Nullable Deque<Runnable>> DEFERRED = new ThreadLocal<>();

  private DeferredActions() {}

  /** Like {@link #getAndRun}, for steps without a result. */
  public static void runAfter(Runnable steps) {
    getAndRun(() -> {
      steps.run();
      return steps; // Any result will do.
    });
  }

  /**
   * Takes the steps on the calling thread, and then runs the actions that they deferred, even after
   * an exception. The latest runs first, so its requests can still join an earlier deferred flush.
   */
  public static <T> T getAndRun(Supplier<T> steps) {
    if (areCollected()) {
      return steps.get(); // A nested call: the outermost one runs the actions.
    }
    Deque<Runnable> deferred = new ArrayDeque<>(4);
    DEFERRED.set(deferred);
    try {
      try {
        return steps.get();
      } finally {
        while (!deferred.isEmpty()) {
          deferred.pop().run();
        }
      }
    } finally {
      DEFERRED.set(null);
    }
  }

  /** Whether {@link #defer} would wait on this thread. */
  public static boolean areCollected() {
    return DEFERRED.get() != null;
  }

  /**
   * Runs an action after the last of the steps that this thread takes. Runs it immediately if there
   * are none. An action that is deferred again before it runs still runs once.
   */
  public static void defer(Runnable action) {
    Deque<Runnable> deferred = DEFERRED.get();
    if (deferred == null) {
      action.run();
    } else if (!deferred.contains(action)) {
      deferred.push(action);
    }
  }
}
