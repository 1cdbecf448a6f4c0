// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.jdbc.Transaction.Failure;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Lets statements of any length succeed. A node cannot tell a slow statement from a server that has
 * vanished, so it gives up, and waits twice as long in the next attempt. The usual limit returns
 * when a transaction is committed within it. Thread-safe.
 */
final class AnswerLimits {
  /** In place of an instance, for replays and rebuilds. */
  static final int ALL_INSTANCES = -1;

  private final Map<Integer, Duration> raised = new ConcurrentHashMap<>();

  Optional<Failure> attempt(
      int instance, WaitLimits usual, Function<WaitLimits, Optional<Failure>> transaction) {
    WaitLimits limits = usual.withAnswerOfAtLeast(raised.getOrDefault(instance, Duration.ZERO));
    long began = System.nanoTime();
    Optional<Failure> failure = transaction.apply(limits);
    if (failure.isPresent()
        && failure.get().hasOffset()
        && SqlFailures.isUnanswered(failure.get().cause())) {
      raised.put(instance, limits.answer().multipliedBy(2));
    } else if (failure.isEmpty() && System.nanoTime() - began < usual.answer().toNanos()) {
      raised.remove(instance);
    }
    return failure;
  }
}
