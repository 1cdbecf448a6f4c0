// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.internal.subscription.EventLoop;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscription.reading.Delivery;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Parks the event that holds an instance up, for an operator. The next offer of that event ends as
 * if the policy had given it up, so the usual rules of parking apply. A skip is about one event and
 * one offer, and can never hit a later event. Use it on the instance's event loop only.
 */
final class OperatorSkips {
  private record Wanted(Delivery event, CompletableFuture<Delivery> result) {}

  private final LocalSubscription local;
  private final EventLoop loop;
  private final int instance;

  /** The last failure of the next event, if that has failed alone. */
  private InstanceInput.@Nullable Refused lastFailure;

  private @Nullable Wanted wanted;
  private boolean isOffered;
  private boolean hasInterrupted;

  OperatorSkips(LocalSubscription local, EventLoop loop, int instance) {
    this.local = local;
    this.loop = loop;
    this.instance = instance;
  }

  /** Begins a skip, or fails the result with the reason why there can be none. */
  void begin(InstanceState state, CompletableFuture<Delivery> result) {
    List<Delivery> hanging = InstanceMachine.hangingEvents(state);
    List<Delivery> blocking =
        hanging.isEmpty() && lastFailure != null ? lastFailure.events() : hanging;
    if (wanted != null) {
      refuse(result, "is already skipping an event");
    } else if (blocking.isEmpty()) {
      String error = state.progress().error();
      refuse(
          result,
          "is not held up by an event, so there is nothing to skip"
              + (error == null ? "" : ". Its status is: " + error));
    } else if (!Backlog.isSingle(blocking)) {
      refuse(
          result,
          "hangs at a batch of several events. Interrupt it until its status names a single event");
    } else {
      wanted = new Wanted(blocking.get(0), result);
      isOffered = false;
      hasInterrupted = false;
    }
  }

  private void refuse(CompletableFuture<Delivery> result, String reason) {
    result.completeExceptionally(
        new IllegalArgumentException("instance %s %s".formatted(instance, reason)));
  }

  /** Whether a skip waits for the next offer, so that the backoff should end. */
  boolean awaitsOffer() {
    return wanted != null && !isOffered;
  }

  /**
   * Must be called for each offer. Returns the last failure of the event, if it is to be skipped.
   */
  Optional<InstanceInput.Refused> atOffer() {
    isOffered = true;
    return wanted == null ? Optional.empty() : Optional.ofNullable(lastFailure);
  }

  /** Must be called for each input, before its effects. */
  void saw(InstanceInput input, InstanceState after) {
    if (!(after.reading() instanceof InstanceState.Following)) {
      close();
    } else if (input instanceof InstanceInput.Passed passed) {
      lastFailure = null;
      if (wanted != null && passed.isParked()) {
        wanted.result().complete(wanted.event());
      } else if (wanted != null) {
        refuse(wanted.result(), "has handled the event meanwhile, so there is nothing to skip");
      }
      wanted = null;
    } else if (input instanceof InstanceInput.Refused refused) {
      lastFailure = Backlog.isSingle(refused.events()) ? refused : null;
      if (isOffered || lastFailure == null) {
        fail(refused.error());
      }
    } else if (awaitsOffer()
        && !hasInterrupted
        && !InstanceMachine.hangingEvents(after).isEmpty()) {
      hasInterrupted = true; // As after interrupt(), other calls get a poll interval to complete.
      loop.after(
          local.settings().pollInterval(),
          local.handling().calls().interruption("an operator has interrupted the handler"));
    }
  }

  /** The instance has closed its feed, and may go on at another event. */
  void close() {
    lastFailure = null;
    fail(
        "the instance has stopped, or reads its offset again. Look at its status and the parked events");
  }

  private void fail(String reason) {
    if (wanted != null) {
      wanted
          .result()
          .completeExceptionally(
              new UnknownOutcomeException(
                  SubscriptionFailures.ALL_STREAMS,
                  "subscription '%s': the skip of %s has not completed: %s"
                      .formatted(local.name(), Backlog.describe(List.of(wanted.event())), reason)));
      wanted = null;
    }
  }
}
