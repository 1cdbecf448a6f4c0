// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Wakes the readers of an actor system when there may be more to read. Many readers are woken less
 * often, so that each of them takes several rows at a time. Thread-safe.
 */
final class Listeners {
  /** Up to this many readers are always woken immediately. */
  private static final int FEW_READERS = 10;

  private static final Duration PAUSE_PER_READER = Duration.ofNanos(250_000);
  private static final int READERS_AT_LONGEST_PAUSE = 200;

  private final Clocks clocks;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  @GuardedBy("this")
  private boolean isPausing;

  @GuardedBy("this")
  private boolean wakesAfterPause;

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
      wakesAfterPause = isPausing;
      if (isPausing) {
        return;
      }
      isPausing = readers > FEW_READERS;
    }
    if (readers > FEW_READERS) {
      clocks
          .pause(PAUSE_PER_READER.multipliedBy(Math.min(readers, READERS_AT_LONGEST_PAUSE)))
          .whenComplete((passed, failure) -> endPause());
    }
    listeners.forEach(Runnable::run);
  }

  private void endPause() {
    synchronized (this) {
      isPausing = false;
      if (!wakesAfterPause) {
        return;
      }
    }
    wake();
  }
}
