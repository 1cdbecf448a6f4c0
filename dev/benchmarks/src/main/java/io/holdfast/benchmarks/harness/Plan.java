// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import java.time.Duration;

/**
 * The scope of a measurement.
 *
 * @param rounds how often to measure each case
 * @param window how long to measure it each time
 * @param warmUp how long to run each case before the first round
 */
public record Plan(int rounds, Duration window, Duration warmUp) {
  public Plan {
    if (rounds < 1) {
      throw new IllegalArgumentException("rounds is %s; it must be at least 1".formatted(rounds));
    }
    requirePositive("the time to measure each case", window);
    requirePositive("the warm-up", warmUp);
  }

  private static void requirePositive(String what, Duration duration) {
    if (duration.isZero() || duration.isNegative()) {
      throw new IllegalArgumentException("%s is %s; it must be above 0".formatted(what, duration));
    }
  }
}
