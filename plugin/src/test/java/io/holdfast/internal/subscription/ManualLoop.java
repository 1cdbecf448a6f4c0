// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.internal.async.Clocks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** An event loop on the test's thread. Time passes only when the test says so. */
public final class ManualLoop implements EventLoop {
  private record Alarm(Instant at, long number, Runnable action) {}

  private final Queue<Runnable> actions = new ArrayDeque<>();
  private final PriorityQueue<Alarm> alarms =
      new PriorityQueue<>(Comparator.comparing(Alarm::at).thenComparingLong(Alarm::number));
  private Instant now = Instant.EPOCH;
  private Duration lateness = Duration.ZERO;
  private long number;
  private boolean hasEnded;

  @Override
  public void execute(Runnable action) {
    actions.add(action);
  }

  @Override
  public Timer after(Duration pause, Runnable action) {
    Alarm alarm = new Alarm(now.plus(pause).plus(lateness), number++, action);
    alarms.add(alarm);
    return () -> alarms.remove(alarm);
  }

  @Override
  public Instant now() {
    return now;
  }

  /** Clocks whose pauses end on this loop. */
  public Clocks clocks() {
    return new Clocks(
        this::now,
        () -> Duration.between(Instant.EPOCH, now).toNanos(),
        pause -> {
          CompletableFuture<Void> passed = new CompletableFuture<>();
          after(pause, () -> passed.complete(null));
          return passed;
        });
  }

  /** Each timer that is set from now on is late by this time. */
  public void delayTimers(Duration time) {
    lateness = time;
  }

  /** Runs everything that is ready. */
  public void run() {
    while (!hasEnded && !actions.isEmpty()) {
      actions.remove().run();
    }
  }

  /** Lets time pass, and runs everything that becomes ready. */
  public void pass(Duration time) {
    Instant end = now.plus(time);
    run();
    while (!hasEnded && !alarms.isEmpty() && !alarms.peek().at().isAfter(end)) {
      Alarm next = alarms.remove();
      now = next.at();
      next.action().run();
      run();
    }
    now = end;
  }

  /** Runs nothing any more, like an actor that has stopped. */
  public void end() {
    hasEnded = true;
  }

  public boolean hasEnded() {
    return hasEnded;
  }
}
