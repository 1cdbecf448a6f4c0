// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.jdbc.Transaction.Failure;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Adapts how long each instance waits for the database's answer, so that even a very slow statement
 * succeeds. A node cannot tell a slow statement from a server that has vanished, so it gives up,
 * and waits twice as long in the next attempt. The usual limit returns when a transaction is
 * committed within it. Thread-safe.
 */
final class AnswerLimits {
  /** In place of an instance, for replays and rebuilds. */
  static final int ALL_INSTANCES = -1;

  private final Map<Integer, Duration> raisedByInstance = new ConcurrentHashMap<>();

  /** Runs a transaction once, with the instance's present limit. Empty if it is committed. */
  Optional<Failure> attempt(
      int instance, WaitLimits usual, Function<WaitLimits, Optional<Failure>> transaction) {
    WaitLimits limits =
        usual.withAnswerOfAtLeast(raisedByInstance.getOrDefault(instance, Duration.ZERO));
    long began = System.nanoTime();
    Optional<Failure> failure = transaction.apply(limits);
    if (failure.isPresent() && mayNeedMoreTime(failure.get())) {
      raisedByInstance.put(instance, limits.answer().multipliedBy(2));
    } else if (failure.isEmpty() && System.nanoTime() - began < usual.answer().toNanos()) {
      raisedByInstance.remove(instance);
    }
    return failure;
  }

  /** The application's statements run only after the transaction has locked its offset. */
  private static boolean mayNeedMoreTime(Failure failure) {
    return failure.hasOffset() && SqlFailures.isUnanswered(failure.cause());
  }
}
