// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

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
 * no connection. So the outermost call on a thread starts the waiting jobs, in a loop instead of by
 * recursion.
 *
 * <p>A caller {@linkplain #add adds} each job, and {@linkplain #end ends} it. With a limit of 2,
 * jobs A and B have their turn at once, and C waits. The thread that ends A starts C.
 */
public final class Turns<J> {
  private final int maxInFlight;
  private final boolean startsInOrder;
  private final Consumer<J> startAfterWait;

  @GuardedBy("this")
  private final Set<J> inFlight = new HashSet<>();

  @GuardedBy("this")
  private final Set<J> waiting = new LinkedHashSet<>();

  @GuardedBy("this")
  private final Set<Thread> startingThreads = new HashSet<>();

  /**
   * Begins without jobs.
   *
   * @param startsInOrder whether no job may overtake one that has waited and is being started
   * @param startAfterWait is called without a lock
   */
  public Turns(int maxInFlight, boolean startsInOrder, Consumer<J> startAfterWait) {
    this.maxInFlight = maxInFlight;
    this.startsInOrder = startsInOrder;
    this.startAfterWait = startAfterWait;
  }

  /** Whether a new job would have its turn at once. */
  public synchronized boolean isFree() {
    return waiting.isEmpty() && !wouldOvertake() && inFlight.size() < maxInFlight;
  }

  private synchronized boolean wouldOvertake() {
    return startsInOrder && !startingThreads.isEmpty();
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
      boolean hasEnded = inFlight.remove(job) || waiting.remove(job);
      // A thread that is in the loop below goes on to the next jobs by itself.
      boolean isNestedCall = startingThreads.contains(Thread.currentThread());
      if (!hasEnded || waiting.isEmpty() || wouldOvertake() || isNestedCall) {
        return;
      }
      startingThreads.add(Thread.currentThread());
    }
    try {
      for (J next = takeNext(); next != null; next = takeNext()) {
        startAfterWait.accept(next);
      }
    } finally {
      endStarting();
    }
  }

  private synchronized void endStarting() {
    startingThreads.remove(Thread.currentThread());
  }

  private synchronized @Nullable J takeNext() {
    J next = inFlight.size() < maxInFlight ? firstWaiting() : null;
    if (next == null) {
      endStarting(); // Under this lock, or a job could wait for a starter that has left.
    } else {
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
