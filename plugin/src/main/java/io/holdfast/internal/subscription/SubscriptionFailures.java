// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.internal.subscription.store.SubscriptionStore;

/** Converts failures of operations on a subscription to the exceptions of the event store. */
public final class SubscriptionFailures {
  /** Replaces the stream id in exceptions. */
  public static final String ALL_STREAMS = "*";

  private SubscriptionFailures() {}

  static RejectedException rejected(String subscription, IllegalArgumentException wrong) {
    return new RejectedException(
        ALL_STREAMS, "subscription '%s': %s".formatted(subscription, wrong.getMessage()), wrong);
  }

  public static UnavailableException notStarted(String subscription, Throwable cause) {
    return new UnavailableException(
        ALL_STREAMS,
        "subscription '%s' is not started yet: Cassandra cannot be reached, as the log says"
            .formatted(subscription),
        cause);
  }

  /**
   * Converts the failure of an operation.
   *
   * @param isChange whether the operation writes, so that it may have taken effect
   */
  public static EventStoreException of(String subscription, Throwable cause, boolean isChange) {
    if (cause instanceof EventStoreException known) {
      return known;
    }
    if (cause instanceof IllegalArgumentException wrong) {
      return rejected(subscription, wrong);
    }
    String message = "subscription '%s': %s".formatted(subscription, cause);
    return isChange && SubscriptionStore.mayHaveTakenEffect(cause)
        ? new UnknownOutcomeException(ALL_STREAMS, message, cause)
        : new UnavailableException(ALL_STREAMS, message, cause);
  }
}
