// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.orders;

import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The time in which an order must be paid. It is the only event of a stream beside that of the
 * order. An order that comes from an imported log has no term, and so stays as the log has it.
 */
record PaymentTerm(int seconds) {
  /** The entity type of the streams. The id of an entity is that of its order. */
  static final String STREAMS = OrderExpiry.NAME + ".term";

  static String streamId(String orderId) {
    return STREAMS + "|" + orderId;
  }

  Duration duration() {
    return Duration.ofSeconds(seconds);
  }

  /** When the term in this event ends; empty for any other event. */
  static Optional<Instant> end(StreamDomainEvent<?> event) {
    return event.payload() instanceof PaymentTerm term
        ? Optional.of(event.recordedAt().plus(term.duration()))
        : Optional.empty();
  }

  /** An id gets one term. The deadline of a deleted order would end a second one too early. */
  static final class Once implements StreamDecider<PaymentTerm, Boolean, PaymentTerm> {
    @Override
    public Boolean initialState() {
      return false;
    }

    @Override
    public StatePolicy<Boolean> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<PaymentTerm> decide(PaymentTerm term, Boolean isSet) {
      if (isSet) {
        throw new OrderRefusedException("an earlier order had this id; choose another one");
      }
      return List.of(term);
    }

    @Override
    public Boolean evolve(Boolean isSet, PaymentTerm term) {
      return true;
    }
  }
}
