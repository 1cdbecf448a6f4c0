// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The two clocks of a machine. Where safety depends on elapsed time, measure it with both clocks
 * ({@link #hasPassed}): each of them can stand still or be set while the other one continues.
 *
 * @param wall the time of day
 * @param nanoTime nanoseconds since an arbitrary moment, never set back
 * @param pauses returns a stage that completes when the given time has passed
 */
public record Clocks(
    InstantSource wall, LongSupplier nanoTime, Function<Duration, CompletionStage<Void>> pauses) {
  /** A moment on both clocks. */
  public record Moment(Instant wall, long nanoTime) {
    /** By the monotonic clock. */
    public boolean isAfter(Moment other) {
      return nanoTime - other.nanoTime > 0;
    }
  }

  public Clocks {
    requireNonNull(wall, "wall");
    requireNonNull(nanoTime, "nanoTime");
    requireNonNull(pauses, "pauses");
  }

  /** The clocks of this machine. Pauses end on one of the {@link SharedThreads}. */
  public static Clocks system() {
    return of(InstantSource.system());
  }

  /** Combines a wall clock with this machine's monotonic clock. */
  public static Clocks of(InstantSource wall) {
    return of(wall, SharedThreads.workers());
  }

  /** Like {@link #of(InstantSource)}, with pauses that end on the executor. */
  public static Clocks of(InstantSource wall, Executor executor) {
    return new Clocks(wall, System::nanoTime, pause -> Stages.after(pause, executor));
  }

  public Moment now() {
    return new Moment(wall.instant(), nanoTime.getAsLong());
  }

  public CompletionStage<Void> pause(Duration time) {
    return pauses.apply(time);
  }

  /** Runs an action when the time has passed, unless the stage is done by then. */
  public void onTimeout(CompletionStage<?> stage, Duration time, Runnable action) {
    CompletableFuture<?> awaited = stage.toCompletableFuture();
    if (awaited.isDone()) {
      return;
    }
    CompletionStage<Void> passed = pause(time);
    passed.thenRun(() -> {
      if (!awaited.isDone()) {
        action.run();
      }
    });
    // This ends the timer. A cancellation would cost an exception for each call.
    stage.handle((result, failure) -> passed.toCompletableFuture().complete(null));
  }

  /** The time since the moment, by the monotonic clock. */
  public long nanosSince(Moment moment) {
    return nanoTime.getAsLong() - moment.nanoTime();
  }

  /** The rest of a time that began at the moment, by the monotonic clock; zero if it is over. */
  public Duration remaining(Duration time, Moment since) {
    return Duration.ofNanos(Math.max(0, time.toNanos() - nanosSince(since)));
  }

  /** Whether more than the given time has passed, by at least one of the clocks. */
  public boolean hasPassed(Duration time, Moment since) {
    return nanosSince(since) > time.toNanos()
        || wall.millis() - since.wall().toEpochMilli() > time.toMillis();
  }
}
