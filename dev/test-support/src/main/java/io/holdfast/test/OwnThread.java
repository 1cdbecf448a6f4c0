// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Starts a thread for work that blocks, or that must race with other work. Java's common pool has a
 * single thread on two cores, so it would run such tasks one after the other, and hold up the
 * callbacks of Pekko's stages meanwhile.
 */
public final class OwnThread {
  public static final Executor EXECUTOR = task -> Thread.ofPlatform().daemon().start(task);

  private OwnThread() {}

  public static CompletableFuture<Void> run(Runnable work) {
    return CompletableFuture.runAsync(work, EXECUTOR);
  }

  public static <T> CompletableFuture<T> supply(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, EXECUTOR);
  }
}
