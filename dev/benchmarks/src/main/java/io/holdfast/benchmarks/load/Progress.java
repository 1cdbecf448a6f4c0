// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the events of a workload until all are done, or until one fails. Thread-safe. */
public final class Progress {
  private static final int STALL_SECONDS = 60;

  private final int events;
  private final AtomicInteger count = new AtomicInteger();
  private final CompletableFuture<Void> end = new CompletableFuture<>();

  public Progress(int events) {
    this.events = events;
  }

  public void advance() {
    if (count.incrementAndGet() == events) {
      end.complete(null);
    }
  }

  /** Has no effect after the last event. */
  public void fail(Throwable failure) {
    end.completeExceptionally(failure);
  }

  /**
   * Returns after the last event. Throws after a failure, or after a minute without an event.
   *
   * @param done the word for a counted event, for the message
   */
  public void await(String done) throws InterruptedException {
    while (true) {
      int before = count.get();
      try {
        end.get(STALL_SECONDS, TimeUnit.SECONDS);
        return;
      } catch (ExecutionException e) {
        throw new IllegalStateException(
            "%s of %s events were %s: %s".formatted(count.get(), events, done, e.getCause()), e);
      } catch (TimeoutException e) {
        if (count.get() == before) {
          throw new IllegalStateException(
              "%s of %s events were %s, and none in the last %s s"
                  .formatted(before, events, done, STALL_SECONDS),
              e);
        }
      }
    }
  }
}
