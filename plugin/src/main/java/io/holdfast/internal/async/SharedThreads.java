// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A timer and a few workers for the whole JVM, for work that has no actor system or must outlive
 * it. They are daemon threads, and end when they are idle.
 */
public final class SharedThreads {
  private static final int MAX_WORKERS = 8;
  private static final long IDLE_SECONDS = 30;

  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(1, named("holdfast-timer-"));
  private static final ThreadPoolExecutor WORKERS =
      new ThreadPoolExecutor(
          MAX_WORKERS,
          MAX_WORKERS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          named("holdfast-worker-"));

  static {
    TIMER.setRemoveOnCancelPolicy(true);
    TIMER.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    TIMER.allowCoreThreadTimeOut(true);
    WORKERS.allowCoreThreadTimeOut(true);
  }

  private SharedThreads() {}

  /** Makes daemon threads with numbered names, which inherit no thread-local values. */
  public static ThreadFactory named(String prefix) {
    AtomicInteger count = new AtomicInteger();
    return work -> {
      Thread thread = new Thread(null, work, prefix + count.incrementAndGet(), 0, false);
      thread.setDaemon(true);
      thread.setContextClassLoader(SharedThreads.class.getClassLoader());
      return thread;
    };
  }

  /** The workers. Tasks get the context class loader of the thread that calls this method. */
  public static Executor workers() {
    return withLoaderOfCaller(WORKERS);
  }

  /** Gives the tasks of a pool the context class loader of the thread that calls this method. */
  public static Executor withLoaderOfCaller(Executor pool) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return task ->
        pool.execute(() -> {
          Thread worker = Thread.currentThread();
          worker.setContextClassLoader(loader);
          try {
            task.run();
          } finally {
            worker.setContextClassLoader(SharedThreads.class.getClassLoader());
          }
        });
  }

  /** Passes a task to an executor after a delay; to the workers if that executor has ended. */
  static Future<?> schedule(Duration delay, Runnable task, Executor executor) {
    return TIMER.schedule(
        () -> {
          try {
            executor.execute(task);
          } catch (RejectedExecutionException ended) {
            WORKERS.execute(task);
          }
        },
        TimeUnit.NANOSECONDS.convert(delay),
        TimeUnit.NANOSECONDS);
  }
}
