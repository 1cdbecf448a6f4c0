// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Delays that double with each failure, from the first to the longest one. */
public record Backoff(Duration first, Duration longest) {
  /** For a write whose outcome is unknown. */
  public static final Backoff OF_WRITES = ofMillis(50, 1_000);

  public static Backoff ofMillis(long first, long longest) {
    return new Backoff(Duration.ofMillis(first), Duration.ofMillis(longest));
  }

  /**
   * The backoff before the next attempt.
   *
   * @param failures the number of consecutive failures, from 1
   */
  public Duration after(int failures) {
    Duration doubled = first.multipliedBy(1L << Math.min(failures - 1, 20));
    return doubled.compareTo(longest) > 0 ? longest : doubled;
  }

  /** A random time in the upper half of {@link #after}, so that callers do not retry together. */
  public Duration jittered(int failures) {
    long millis = after(failures).toMillis();
    return Duration.ofMillis(ThreadLocalRandom.current().nextLong(millis / 2, millis));
  }
}
