// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * Notices that an instance makes no progress although it has something to do. With the default
 * settings, an event is handled or parked within a minute, unless its handler never completes. Used
 * on the event loop only.
 */
final class Standstill {
  private static final Duration MAX = Duration.ofMinutes(5);

  private final InstanceEnvironment environment;

  /** The progress when an event was passed last, or when there was nothing to do. */
  private InstanceProgress lastMove;

  private Instant lastMoveAt;
  private boolean isLogged;

  Standstill(InstanceEnvironment environment, InstanceProgress start) {
    this.environment = environment;
    this.lastMove = start;
    this.lastMoveAt = environment.loop().now();
  }

  /**
   * Reports if the instance has made no progress for too long. Must be called every few seconds.
   *
   * @param obstacle says why, or at which event
   */
  void look(InstanceProgress progress, boolean isIdle, Supplier<String> obstacle) {
    Instant now = environment.loop().now();
    if (isIdle || !progress.isAtSameEvent(lastMove)) {
      lastMove = progress;
      lastMoveAt = now;
      isLogged = false;
      return;
    }
    Duration time = Duration.between(lastMoveAt, now);
    if (time.compareTo(MAX) >= 0) {
      String problem =
          "has made no progress for %s minutes: %s".formatted(time.toMinutes(), obstacle.get());
      environment.reportStuck(problem);
      if (!isLogged) {
        environment.warn(problem);
      }
      isLogged = true;
    }
  }
}
