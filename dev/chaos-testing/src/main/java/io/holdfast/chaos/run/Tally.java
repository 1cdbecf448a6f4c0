// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the answers that clients got, to show the progress. Thread-safe. */
final class Tally {
  private final LongAdder ok = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private final LongAdder unavailable = new LongAdder();
  private final LongAdder unknown = new LongAdder();

  private final Set<Class<?>> acknowledged = ConcurrentHashMap.newKeySet();

  void count(Operation operation, Outcome outcome) {
    if (outcome instanceof Outcome.Ok) {
      acknowledged.add(operation.getClass());
    }
    LongAdder counter =
        outcome instanceof Outcome.Ok
            ? ok
            : outcome instanceof Outcome.Unavailable
                ? unavailable
                : outcome instanceof Outcome.Unknown ? unknown : refused;
    counter.increment();
  }

  long acknowledged() {
    return ok.sum();
  }

  /** Whether an operation of that kind was acknowledged. */
  boolean hasAcknowledged(Class<? extends Operation> kind) {
    return acknowledged.contains(kind);
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%,d acknowledged, %,d refused or in conflict, %,d unavailable, %,d unknown",
        ok.sum(),
        refused.sum(),
        unavailable.sum(),
        unknown.sum());
  }
}
