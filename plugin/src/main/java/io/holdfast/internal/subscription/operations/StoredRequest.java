// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.subscription.handler.FailureText;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Request} in its own row of {@code subscription_instances}. The {@link RequestSender} and
 * a node's {@link RequestReceiver} take turns to write it, each on the condition that it is
 * unchanged.
 *
 * <p>A stored command could run long after its operator has given up: when a rollout replaces nodes
 * that ignore it, or when a restore brings it back. So no row alone starts any work. A node makes
 * an offer with a new id, which it remembers only in memory, and works only if the sender accepts
 * that offer. A sender accepts at most one. So a request runs at most once, and never if its sender
 * has accepted none. No clock is involved.
 *
 * @param id tells the request from another one that has had the same row
 * @param answer the result, or the message of the failure
 */
public record StoredRequest(
    UUID id, Request request, Step step, @Nullable UUID offer, @Nullable Object answer) {
  static final Backoff PAUSES = Backoff.ofMillis(50, 250);

  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  enum Step {
    ASKED,
    OFFERED,
    ACCEPTED,
    DONE,
    REJECTED,
    UNAVAILABLE,
    UNKNOWN
  }

  /** Empty for a request that only a later release knows. */
  static Optional<StoredRequest> in(SubscriptionStore.RequestRow row) {
    try {
      return Optional.of(JSON.readValue(row.text(), StoredRequest.class));
    } catch (JsonProcessingException unknown) {
      return Optional.empty();
    }
  }

  SubscriptionStore.RequestRow toRow(UUID token) {
    return new SubscriptionStore.RequestRow(token, JSON.valueToTree(this).toString());
  }

  StoredRequest offered(UUID newOffer) {
    return new StoredRequest(id, request, Step.OFFERED, newOffer, null);
  }

  StoredRequest accepted() {
    return new StoredRequest(id, request, Step.ACCEPTED, offer, null);
  }

  StoredRequest done(@Nullable Object result) {
    return new StoredRequest(id, request, Step.DONE, offer, result);
  }

  StoredRequest failed(EventStoreException failure) {
    Step kind =
        failure instanceof RejectedException
            ? Step.REJECTED
            : failure instanceof UnavailableException ? Step.UNAVAILABLE : Step.UNKNOWN;
    return new StoredRequest(
        id, request, kind, offer, FailureText.of(String.valueOf(failure.getMessage())));
  }

  /** Returns the node's result, or throws its failure. */
  <T> T result(Class<T> type) {
    String message = String.valueOf(answer);
    return switch (step) {
      case DONE -> JSON.convertValue(answer, type);
      case REJECTED -> throw new RejectedException(SubscriptionFailures.ALL_STREAMS, message);
      case UNAVAILABLE -> throw new UnavailableException(SubscriptionFailures.ALL_STREAMS, message);
      default -> throw new UnknownOutcomeException(SubscriptionFailures.ALL_STREAMS, message);
    };
  }
}
