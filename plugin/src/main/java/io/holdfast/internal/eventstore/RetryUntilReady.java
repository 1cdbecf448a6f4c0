// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static io.holdfast.internal.eventstore.calls.Refusals.ALL_STREAMS;

import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Retrying;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.errors.FailureKind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks repeatedly whether streams are ready. It stops when they are, or when waiting can no longer
 * help.
 */
final class RetryUntilReady {
  private static final Backoff PAUSES = Backoff.ofMillis(200, 200);

  private RetryUntilReady() {}

  /**
   * @param timeoutPath the path of the setting with the timeout
   */
  static CompletionStage<Void> ask(
      Streams streams, Clocks clocks, Duration timeout, String timeoutPath) {
    AtomicReference<Throwable> lastFailure =
        new AtomicReference<>(
            notReady("Cassandra and the cluster have not answered within " + timeoutPath, null));
    Retrying.Rule whileWaitingHelps =
        (failures, failure) -> {
          lastFailure.set(failure);
          FailureKind kind = FailureKind.of(failure);
          return !kind.isFinal() && kind != FailureKind.SETUP && !streams.hasEnded();
        };
    CompletableFuture<Void> ready =
        new Retrying(clocks, PAUSES).run(streams::ready, whileWaitingHelps);
    clocks.onTimeout(
        ready,
        timeout,
        () -> {
          // The first completion wins: while the start makes progress, the last failure is stale.
          streams.unfinishedStart().ifPresent(ready::completeExceptionally);
          ready.completeExceptionally(lastFailure.get());
        });
    return Stages.translated(ready, RetryUntilReady::notReady);
  }

  /** Repeats each failed attempt during which this node has created tables. */
  static CompletionStage<Void> throughSetup(
      Streams streams, Supplier<CompletionStage<Void>> attempt) {
    long before = streams.schemaChanges();
    return Stages.unwrapped(
        attempt
            .get()
            .exceptionallyCompose(failure ->
                streams.schemaChanges() > before
                    ? throughSetup(streams, attempt)
                    : CompletableFuture.failedFuture(failure)));
  }

  /** The exception for a failure of the start. */
  static Throwable notReady(Throwable failure) {
    return failure instanceof UnavailableException known
        ? known
        : notReady(String.valueOf(failure.getMessage()), failure);
  }

  private static UnavailableException notReady(String why, @Nullable Throwable cause) {
    return new UnavailableException(ALL_STREAMS, "the event store is not ready: " + why, cause);
  }
}
