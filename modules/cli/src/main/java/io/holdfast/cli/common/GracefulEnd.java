// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Lets a long task stop gracefully when the process shuts down, for example after Ctrl-C. */
public final class GracefulEnd {
  private static final long PATIENCE_SECONDS = 30;

  private GracefulEnd() {}

  /**
   * Runs a task, and returns its result. If the process shuts down, it first waits some time for
   * the task to end.
   *
   * @param stop asks the task to end early; runs on another thread
   */
  public static <T> T run(Runnable stop, Supplier<T> task) {
    CountDownLatch ended = new CountDownLatch(1);
    Thread hook =
        new Thread(() -> {
          stop.run();
          try {
            ended.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      return task.get();
    } finally {
      ended.countDown();
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException e) {
        // The process is ending.
      }
    }
  }
}
