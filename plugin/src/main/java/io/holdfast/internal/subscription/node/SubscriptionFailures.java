// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.FailureKind;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;

/** Converts failures of operations on a subscription to the exceptions of the event store. */
public final class SubscriptionFailures {
  /** Replaces the stream id in exceptions. */
  public static final String ALL_STREAMS = "*";

  private SubscriptionFailures() {}

  public static UnavailableException notStarted(String subscription, Throwable cause) {
    return new UnavailableException(
        ALL_STREAMS,
        "subscription '%s' is not started yet: Cassandra cannot be reached, as the log says"
            .formatted(subscription),
        cause);
  }

  /** Only an operation that writes, a change, can have an unknown outcome. */
  public static EventStoreException of(String subscription, Throwable cause, boolean isChange) {
    if (cause instanceof EventStoreException known) {
      return known;
    }

    String message = "subscription '%s': %s".formatted(subscription, cause);
    return switch (FailureKind.of(cause)) {
      case INVALID_INPUT ->
          new RejectedException(
              ALL_STREAMS,
              "subscription '%s': %s".formatted(subscription, cause.getMessage()),
              cause);
      case DAMAGE ->
          new DamagedDataException(
              DamageException.in(cause).flatMap(DamageException::persistenceId).orElse(ALL_STREAMS),
              message,
              cause);
      case OVERLOAD -> new OverloadedException(ALL_STREAMS, message);
      case OUTAGE, SETUP, INVALID_STATE ->
          isChange && SubscriptionStore.mayHaveTakenEffect(cause)
              ? new UnknownOutcomeException(ALL_STREAMS, message, cause)
              : new UnavailableException(ALL_STREAMS, message, cause);
    };
  }
}
