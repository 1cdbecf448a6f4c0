// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.Clocks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Wakes the readers of an actor system when there may be more to read. Many readers are woken less
 * often, so that each of them takes several rows at a time. Thread-safe.
 */
final class Listeners {
  /** Up to this many readers are always woken immediately. */
  private static final int FEW = 10;

  private static final Duration PAUSE_PER_READER = Duration.ofNanos(250_000);
  private static final int MAX_COUNTED = 200;

  private final Clocks clocks;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  @GuardedBy("this")
  private boolean isPausing;

  @GuardedBy("this")
  private boolean isDue;

  Listeners(Clocks clocks) {
    this.clocks = clocks;
  }

  void add(Runnable listener) {
    listeners.add(listener);
  }

  void remove(Runnable listener) {
    listeners.remove(listener);
  }

  int size() {
    return listeners.size();
  }

  /** Calls all listeners now, or at the end of the pause after the last call. */
  void wake() {
    int readers = listeners.size();
    synchronized (this) {
      isDue = isPausing;
      if (isPausing) {
        return;
      }
      isPausing = readers > FEW;
    }
    if (readers > FEW) {
      clocks
          .pause(PAUSE_PER_READER.multipliedBy(Math.min(readers, MAX_COUNTED)))
          .whenComplete((passed, failure) -> paused());
    }
    listeners.forEach(Runnable::run);
  }

  private void paused() {
    synchronized (this) {
      isPausing = false;
      if (!isDue) {
        return;
      }
    }
    wake();
  }
}
