// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.internal.Stages;
import io.holdfast.internal.serialization.WithheldFailures;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The application's handler has failed. The text of its exception can be anything, and reading it
 * can fail. {@link java.util.concurrent.CompletableFuture} reads the text when it wraps an
 * exception, and would then never complete. The text of this exception can always be read.
 */
@SuppressWarnings("OverrideThrowableToString") // Its message is already the text of another one.
public final class HandlerException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean demandsParking;
  private final boolean isOfDatabase;

  private HandlerException(
      String text, @Nullable Throwable cause, boolean demandsParking, boolean isOfDatabase) {
    super(text, cause, false, false);
    this.demandsParking = demandsParking;
    this.isOfDatabase = isOfDatabase;
  }

  public static HandlerException of(Throwable failure) {
    Throwable cause = Stages.unwrap(failure);
    if (cause instanceof HandlerException known) {
      return known;
    }
    try {
      return new HandlerException(
          String.valueOf(cause.toString()),
          cause,
          cause instanceof ParkEventException,
          cause instanceof LedgerHandler.DatabaseException);
    } catch (RuntimeException | StackOverflowError e) {
      return new HandlerException(
          cause.getClass().getName() + ", whose message cannot be had: " + e.getClass().getName(),
          null,
          false,
          false);
    }
  }

  /** A failure at events. If one of them has a subject, it has neither message nor cause. */
  static HandlerException at(List<FeedEvent> events, Throwable failure) {
    HandlerException whole = of(failure);
    if (isGivenUp(whole) || events.stream().allMatch(event -> event.event().subject() == null)) {
      return whole;
    }
    Throwable thrown = whole.getCause();
    return new HandlerException(
        WithheldFailures.describe(thrown == null ? whole : thrown),
        null,
        whole.demandsParking,
        whole.isOfDatabase);
  }

  /** Whether the call has timed out or was interrupted. */
  public static boolean isGivenUp(Throwable failure) {
    return failure.getCause() instanceof HandlerCalls.GivenUpException;
  }

  /** Whether the handler's database has failed, which says nothing about the events. */
  public static boolean isOfDatabase(Throwable failure) {
    return failure instanceof HandlerException known && known.isOfDatabase;
  }

  /** Whether the handler has said that another attempt would fail, too. */
  public static boolean demandsParking(Throwable failure) {
    return failure instanceof HandlerException known && known.demandsParking;
  }

  /** The text of the handler's exception alone. */
  @Override
  public String toString() {
    return String.valueOf(getMessage());
  }
}
