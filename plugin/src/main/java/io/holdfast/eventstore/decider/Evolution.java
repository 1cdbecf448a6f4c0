// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnreadableEventException;
import java.util.function.BiFunction;
import java.util.function.LongFunction;

/**
 * The application's functions of a single {@link DecisionModel}. The last two may throw a {@link
 * NotAcceptedException}.
 *
 * @param afterDeletion the state before a stream's first version
 */
record Evolution<S, P>(
    Class<P> payloadType,
    BiFunction<S, P, S> evolve,
    BiFunction<S, String, S> evolveErased,
    LongFunction<HeldState<S>> afterDeletion) {

  /** Ends a fold, because the state cannot do without an erased event. */
  static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final RuntimeException reason;

    private Refusal(RuntimeException reason) {
      super(reason);
      this.reason = reason;
    }
  }

  S after(S state, StreamDomainEvent<?> event) {
    if (!(event.payload() instanceof ErasedPayload)) {
      return evolve.apply(state, event.payloadAs(payloadType));
    }
    try {
      return evolveErased.apply(state, event.type());
    } catch (CommandRefusedException refused) {
      throw new Refusal(refused);
    } catch (NotAcceptedException byDefault) {
      throw new Refusal(
          new UnreadableEventException(
              event.streamId(), event.version(), event.type(), /* offset= */ null, byDefault));
    }
  }

  Evolution<S, P> afterDeletionAt(HeldState<S> state) {
    return new Evolution<>(payloadType, evolve, evolveErased, _ -> state);
  }
}
