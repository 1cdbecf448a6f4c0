// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * A clock that stands still until a test moves it. Use it for {@code EventStoreBuilder.clock},
 * which reads it in milliseconds, and for your own code. Thread-safe.
 */
public final class TestClock implements InstantSource {
  @GuardedBy("this")
  private Instant now;

  private TestClock(Instant now) {
    this.now = requireNonNull(now, "now");
  }

  /** A clock that shows this time. */
  public static TestClock at(Instant now) {
    return new TestClock(now);
  }

  @Override
  public synchronized Instant instant() {
    return now;
  }

  /** Sets the clock to another time, later or earlier. */
  public synchronized void set(Instant instant) {
    now = requireNonNull(instant, "instant");
  }

  /**
   * Moves the clock forward, or back if the duration is negative.
   *
   * @return the new time
   */
  public synchronized Instant advance(Duration duration) {
    now = now.plus(duration);
    return now;
  }

  @Override
  public String toString() {
    return "TestClock at " + instant();
  }
}
