// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.serialization.WithheldFailures;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A failure of the application's handler, with its {@link Blame} and a text that is safe to use.
 * The original text may quote personal data ({@link #at}), and reading it may throw. A {@code
 * CompletableFuture} reads the text when it wraps an exception, and would then never complete.
 */
@SuppressWarnings("OverrideThrowableToString") // Its message is already the text of another one.
public final class HandlerException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int MAX_CAUSES = 20;

  /** The reason of a failure. It says whether the attempt counts towards parking the event. */
  public enum Blame {
    /** Perhaps an event. The attempt counts. */
    EVENT,
    /** An event, and the handler says that another attempt would fail, too. */
    HOPELESS,
    /** No event. The attempt does not count. */
    OUTAGE
  }

  private final Blame blame;
  private final @Nullable Integer failedIndex;

  private HandlerException(String text, @Nullable Throwable cause, Blame blame) {
    this(text, cause, blame, null);
  }

  private HandlerException(
      String text, @Nullable Throwable cause, Blame blame, @Nullable Integer failedIndex) {
    super(text, cause, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.blame = blame;
    this.failedIndex = failedIndex;
  }

  public static HandlerException of(Throwable failure) {
    Throwable cause = Stages.unwrap(failure);
    if (cause instanceof HandlerException known) {
      return known;
    } else if (cause instanceof FailedEventException failed) {
      HandlerException reason = of(requireNonNull(failed.getCause()));
      return new HandlerException(reason.toString(), reason.getCause(), reason.blame, failed.index);
    }
    try {
      // A ledger's message is written for the status, and needs no class name.
      String text = isOfLedger(cause) ? cause.getMessage() : cause.toString();
      return new HandlerException(String.valueOf(text), cause, blame(cause));
    } catch (RuntimeException | StackOverflowError e) {
      return new HandlerException(
          cause.getClass().getName() + ", whose message cannot be had: " + e.getClass().getName(),
          null,
          Blame.EVENT);
    }
  }

  private static Blame blame(Throwable failure) {
    Throwable next = failure;
    for (int i = 0; next != null && i < MAX_CAUSES; i++, next = next.getCause()) {
      if (next instanceof ParkEventException) {
        return Blame.HOPELESS;
      }
    }
    return isOfLedger(failure) ? Blame.OUTAGE : Blame.EVENT;
  }

  private static boolean isOfLedger(@Nullable Throwable failure) {
    return failure instanceof LedgerStore.OutageException
        || failure instanceof LedgerStore.EarlierEventParkedException;
  }

  /** A failure at events. Its text is withheld if one of them has a subject: personal data. */
  public static HandlerException at(List<FeedEvent> events, Throwable failure) {
    return events.stream().allMatch(event -> event.event().subject() == null)
        ? of(failure)
        : withheld(failure);
  }

  /** Drops messages that may quote personal data, which no erasure could remove from logs. */
  public static HandlerException withheld(Throwable failure) {
    HandlerException whole = of(failure);
    Throwable thrown = whole.getCause();
    if (thrown == null || hasOnlyHoldfastsText(thrown)) {
      return whole;
    }
    return new HandlerException(
        WithheldFailures.describe(thrown), null, whole.blame, whole.failedIndex);
  }

  private static boolean hasOnlyHoldfastsText(Throwable thrown) {
    return thrown instanceof HandlerCalls.GivenUpException
        || (isOfLedger(thrown) && thrown.getCause() == null);
  }

  /** The failure of a transaction after which the offset could not be read. */
  public HandlerException followedBy(HandlerException reading) {
    String both = "%s; and the handler cannot read its offset: %s".formatted(this, reading);
    boolean isSameText = toString().equals(reading.toString());
    return new HandlerException(isSameText ? toString() : both, reading, Blame.OUTAGE);
  }

  /** The blame for this failure, or the given one if the call has timed out or was interrupted. */
  public Blame blameOr(Blame ifGivenUp) {
    return getCause() instanceof HandlerCalls.GivenUpException ? ifGivenUp : blame;
  }

  /** The position in the batch that a {@link FailedEventException} has named. */
  public Optional<Integer> failedIndex() {
    return Optional.ofNullable(failedIndex);
  }

  public Optional<LedgerStore.EarlierEventParkedException> earlierParked() {
    return getCause() instanceof LedgerStore.EarlierEventParkedException first
        ? Optional.of(first)
        : Optional.empty();
  }

  /** The text of the handler's exception alone. */
  @Override
  public String toString() {
    return String.valueOf(getMessage());
  }
}
