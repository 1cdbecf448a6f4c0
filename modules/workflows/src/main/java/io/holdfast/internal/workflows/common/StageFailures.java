// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.common;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.ParkEventException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Classifies the failures of a workflow's asynchronous calls. {@link Host} retries an outage
 * itself. It passes other failures to the manager's subscription, which may <em>park</em> the
 * event: store it for an operator to replay.
 */
public final class StageFailures {
  private static final int MAX_TEXT = 500;

  private StageFailures() {}

  public static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  /** Whether the store or other writers are to blame, and not the input. */
  public static boolean isOutage(Throwable failure) {
    Throwable cause = unwrap(failure);
    return (cause instanceof UnavailableException && !isPermanent(cause))
        || cause instanceof UnknownOutcomeException
        || cause instanceof ConcurrencyException;
  }

  /** Whether the store would fail the same call again, until an operator acts. */
  public static boolean isPermanent(Throwable failure) {
    Throwable cause = unwrap(failure);
    return cause instanceof RejectedException || cause instanceof DamagedDataException;
  }

  /** A closed stream refuses everything for ever, so a retry would be of no use. */
  public static CompletionStage<Boolean> ignoringClosed(CompletionStage<?> call) {
    return call.thenApply(done -> true)
        .exceptionallyCompose(failure ->
            unwrap(failure) instanceof StreamClosedException
                ? completedFuture(true)
                : failedFuture(failure));
  }

  /** For the public API, whose stages fail with the exception itself. */
  public static <T> CompletionStage<T> unwrapped(Supplier<CompletionStage<T>> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    var _ =
        StageFailures.<T>caught(call)
            .handle((value, failure) ->
                failure == null
                    ? result.complete(value)
                    : result.completeExceptionally(unwrap(failure)));
    return result;
  }

  /** Bad input and damage are parked at once, because a retry would fail in the same way. */
  public static Throwable forSubscription(Throwable failure) {
    Throwable cause = unwrap(failure);
    return isPermanent(cause) || cause instanceof IllegalArgumentException
        ? new ParkEventException(cause.toString(), cause)
        : cause;
  }

  /** Turns what a call throws into the failure of its stage. */
  public static <T> CompletableFuture<T> caught(
      Supplier<? extends CompletionStage<? extends T>> call) {
    return completedFuture(call)
        .thenCompose(supplier -> supplier.get().<T>thenApply(result -> result));
  }

  /**
   * Makes a call whose failure cannot quote personal data in logs or parked events. The store's own
   * exceptions pass unchanged, and bad input stays an {@link IllegalArgumentException}, so that
   * {@link #isOutage} and {@link #forSubscription} still recognize them.
   */
  public static <T> CompletionStage<T> withheld(Supplier<CompletionStage<T>> call) {
    return StageFailures.<T>caught(call)
        .exceptionallyCompose(failure -> {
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

  /** The text of a failure. If the store has personal data, only its class and its origin. */
  public static String storableText(Throwable failure, EventStore store) {
    Throwable cause = unwrap(failure);
    String text =
        mayQuote(cause, store)
            ? cause.toString()
            : cause.getClass().getName()
                + Stream.of(cause.getStackTrace())
                    .findFirst()
                    .map(origin -> " at " + origin)
                    .orElse("");
    return new String(
        text.substring(0, Math.min(text.length(), MAX_TEXT)).getBytes(StandardCharsets.UTF_8),
        StandardCharsets.UTF_8);
  }

  /** The {@link #storableText} of a failure that is also logged. */
  public static String besideLog(Throwable failure, EventStore store) {
    String text = storableText(failure, store);
    return mayQuote(unwrap(failure), store)
        ? text
        : text + ". Its message is withheld, because it may have personal data; see the node's log";
  }

  private static boolean mayQuote(Throwable cause, EventStore store) {
    return cause instanceof EventStoreException || !hasSubjects(store);
  }

  private static boolean hasSubjects(EventStore store) {
    try {
      var _ = store.subjects();
      return true;
    } catch (IllegalStateException none) {
      return false;
    }
  }
}
