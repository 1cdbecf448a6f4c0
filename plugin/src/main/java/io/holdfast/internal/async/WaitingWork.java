// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import java.util.Iterator;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Work that a thread does after it has run callbacks of the application. If a callback blocks in
 * {@code Blocking.await} or on a {@link ReplyFuture}, it may wait for just that work, so another
 * thread takes the work over.
 */
public final class WaitingWork {
  private static final ThreadLocal<@Nullable WaitingWork> CURRENT = new ThreadLocal<>();
  private static final ThreadFactory THREADS = SharedThreads.named("holdfast-reply-");

  private final @Nullable WaitingWork outer = CURRENT.get();
  private final Runnable handOver;
  private boolean isHandedOver;

  private WaitingWork(Runnable handOver) {
    this.handOver = handOver;
  }

  /**
   * Runs callbacks, and returns whether the work behind them is still the caller's.
   *
   * @param handOver starts that work on another thread; called at most once
   */
  public static boolean remainsAfter(Runnable callbacks, Runnable handOver) {
    WaitingWork work = new WaitingWork(handOver);
    CURRENT.set(work);
    try {
      callbacks.run();
    } finally {
      CURRENT.set(work.outer);
    }
    return !work.isHandedOver;
  }

  /**
   * Runs callbacks, and then the last step. If one blocks, a new thread runs the rest, which could
   * otherwise block a whole pool.
   */
  public static void runInOrder(Iterator<Runnable> callbacks, Runnable last) {
    Runnable handOver =
        () ->
            SharedThreads.withLoaderOfCaller(rest -> THREADS.newThread(rest).start())
                .execute(() -> runInOrder(callbacks, last));
    while (callbacks.hasNext()) {
      if (!remainsAfter(callbacks.next(), handOver)) {
        return;
      }
    }
    last.run();
  }

  /** Must be called before this thread waits for a future. */
  public static void handOverFor(Future<?> awaited) {
    if (awaited.isDone()) {
      return;
    }
    for (WaitingWork work = CURRENT.get(); work != null; work = work.outer) {
      if (!work.isHandedOver) {
        work.isHandedOver = true;
        work.handOver.run();
      }
    }
  }
}
