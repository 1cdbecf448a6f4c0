// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets a limited number of jobs be in flight. The others wait, and begin in their order. The caller
 * decides which jobs may wait, and for how long. Thread-safe.
 *
 * <p>A job may end while it is being started, and so may the one after it, as when the driver has
 * no connection. So one thread at a time starts waiting jobs, in a loop instead of by recursion.
 */
public final class Turns<J> {
  private final int maxInFlight;
  private final Consumer<J> startAfterWait;

  @GuardedBy("this")
  private final Set<J> inFlight = new HashSet<>();

  @GuardedBy("this")
  private final Set<J> waiting = new LinkedHashSet<>();

  /** Whether a thread starts waiting jobs. No new job may overtake those. */
  @GuardedBy("this")
  private boolean isStarting;

  /**
   * @param startAfterWait is called without a lock
   */
  public Turns(int maxInFlight, Consumer<J> startAfterWait) {
    this.maxInFlight = maxInFlight;
    this.startAfterWait = startAfterWait;
  }

  /** Whether a new job would have its turn at once. */
  public synchronized boolean isFree() {
    return waiting.isEmpty() && !isStarting && inFlight.size() < maxInFlight;
  }

  /** Returns true if the job has its turn at once. Then the caller must start it. */
  public synchronized boolean add(J job) {
    boolean hasTurn = isFree();
    (hasTurn ? inFlight : waiting).add(job);
    return hasTurn;
  }

  /** Returns true if the job was waiting. Then it never starts. */
  public synchronized boolean withdraw(J job) {
    return waiting.remove(job);
  }

  /** Removes a job, whether it has a turn or waits, and starts the next ones. Can be repeated. */
  public void end(J job) {
    synchronized (this) {
      if (!(inFlight.remove(job) || waiting.remove(job)) || isStarting || waiting.isEmpty()) {
        return;
      }
      isStarting = true;
    }
    RuntimeException failure = null;
    for (J next = takeNext(); next != null; next = takeNext()) {
      try {
        startAfterWait.accept(next);
      } catch (RuntimeException e) {
        failure = e; // Nobody else would start the remaining jobs.
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private synchronized @Nullable J takeNext() {
    J next = inFlight.size() < maxInFlight ? firstWaiting() : null;
    isStarting = next != null;
    if (next != null) {
      waiting.remove(next);
      inFlight.add(next);
    }
    return next;
  }

  public synchronized @Nullable J firstWaiting() {
    return waiting.isEmpty() ? null : waiting.iterator().next();
  }

  public synchronized int waiting() {
    return waiting.size();
  }

  /** The number of jobs that wait or are in flight. */
  public synchronized int size() {
    return waiting.size() + inFlight.size();
  }
}
