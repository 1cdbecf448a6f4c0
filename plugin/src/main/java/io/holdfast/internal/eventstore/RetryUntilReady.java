// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static io.holdfast.internal.eventstore.Refusals.ALL_STREAMS;

import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Stages;
import io.holdfast.internal.entity.Streams;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Asks repeatedly whether streams are ready. It stops when they are, or when waiting can no longer
 * help.
 */
final class RetryUntilReady {
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final Streams streams;
  private final Clocks clocks;
  private final CompletableFuture<Void> result = new CompletableFuture<>();

  /** Why the streams were not ready the last time. */
  private volatile @Nullable Throwable reason;

  private RetryUntilReady(Streams streams, Clocks clocks) {
    this.streams = streams;
    this.clocks = clocks;
  }

  /**
   * @param timeoutPath the path of the setting with the timeout
   */
  static CompletionStage<Void> ask(
      Streams streams, Clocks clocks, Duration timeout, String timeoutPath) {
    RetryUntilReady asking = new RetryUntilReady(streams, clocks);
    asking.look();
    clocks.onTimeout(asking.result, timeout, () -> asking.giveUp(timeoutPath));
    return asking.result;
  }

  private void giveUp(String timeoutPath) {
    Throwable last = reason;
    // There may be no reason yet, for example while Cassandra is busy creating tables.
    result.completeExceptionally(
        last == null
            ? notReady("Cassandra and the cluster have not answered within " + timeoutPath, null)
            : notReady(String.valueOf(last.getMessage()), last));
  }

  private void look() {
    if (!result.isDone()) {
      streams.ready().whenComplete((done, failure) -> decide(failure));
    }
  }

  private void decide(@Nullable Throwable failure) {
    if (failure == null) {
      result.complete(null);
      return;
    }
    Throwable cause = Stages.unwrap(failure);
    if (cause instanceof IllegalStateException || streams.hasEnded()) {
      result.completeExceptionally(notReady(String.valueOf(cause.getMessage()), cause));
    } else {
      reason = cause;
      clocks.pause(PAUSE).thenRun(this::look);
    }
  }

  /** The exception for a failure that is not one of streams. */
  static Throwable notReady(Throwable failure) {
    return failure instanceof UnavailableException known
        ? known
        : notReady(String.valueOf(failure.getMessage()), failure);
  }

  private static UnavailableException notReady(String why, @Nullable Throwable cause) {
    return new UnavailableException(ALL_STREAMS, "the event store is not ready: " + why, cause);
  }
}
