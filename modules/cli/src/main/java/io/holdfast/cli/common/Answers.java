// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for asynchronous answers. */
public final class Answers {
  /** For a read of any length, in which each request has its own timeout. */
  public static final Duration NO_TIMEOUT = Duration.ofDays(365);

  /** Longer than any request to Cassandra takes, with its retries. */
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private Answers() {}

  /**
   * The answer of a stage that takes a few requests to Cassandra.
   *
   * @throws RuntimeException the failure of the stage; a {@link StorageException} with a {@link
   *     TimeoutException} as its cause if there is no answer
   */
  public static <T> T get(CompletionStage<T> stage) {
    return get(stage, PATIENCE);
  }

  /** The same as {@link #get(CompletionStage)}, with another timeout. */
  public static <T> T get(CompletionStage<T> stage, Duration timeout) {
    try {
      return stage.toCompletableFuture().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : Stages.unwrap(e.getCause());
      throw cause instanceof RuntimeException failure ? failure : new IllegalStateException(cause);
    } catch (TimeoutException e) {
      throw new StorageException(
          String.format(Locale.ROOT, "Cassandra gave no answer within %,d s", timeout.toSeconds()),
          Effect.UNKNOWN,
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted");
    }
  }
}
