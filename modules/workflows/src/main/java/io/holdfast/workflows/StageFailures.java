// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.ParkEventException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Classifies the failures of a workflow's asynchronous calls. {@link Workflows} retries an outage
 * itself. It passes other failures to the manager's subscription, which may <em>park</em> the
 * event: store it for an operator to replay.
 */
final class StageFailures {
  private StageFailures() {}

  static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  /** Whether the store or other writers are to blame, and not the input. */
  static boolean isOutage(Throwable failure) {
    Throwable cause = unwrap(failure);
    return cause instanceof UnavailableException
        || cause instanceof UnknownOutcomeException
        || cause instanceof ConcurrencyException;
  }

  /** Bad input is parked at once, because the same input would be rejected again. */
  static Throwable forSubscription(Throwable failure) {
    Throwable cause = unwrap(failure);
    return cause instanceof RejectedException || cause instanceof IllegalArgumentException
        ? new ParkEventException(cause.toString(), cause)
        : cause;
  }

  /** Turns what a call throws into the failure of its stage. */
  static CompletableFuture<Object> caught(Supplier<CompletionStage<?>> call) {
    return completedFuture(call)
        .thenCompose(supplier -> supplier.get().<Object>thenApply(result -> result));
  }

  /**
   * The same stage, but its failure cannot quote personal data in logs or parked events. The
   * store's own exceptions pass unchanged, and bad input stays an {@link IllegalArgumentException},
   * so that {@link #isOutage} and {@link #forSubscription} still recognize them.
   */
  static CompletionStage<?> withheld(CompletionStage<?> stage) {
    return caught(() -> stage)
        .exceptionallyCompose(
            failure -> {
              Throwable cause = unwrap(failure);
              if (cause instanceof EventStoreException) {
                return failedFuture(cause);
              }
              String text =
                  cause.getClass().getName()
                      + ", whose text is withheld because the message is personal";
              RuntimeException plain =
                  cause instanceof IllegalArgumentException
                      ? new IllegalArgumentException(text)
                      : new IllegalStateException(text);
              plain.setStackTrace(cause.getStackTrace());
              return failedFuture(plain);
            });
  }
}
