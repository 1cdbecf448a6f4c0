// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.node.LocalSubscription;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The parked events of a subscription: lists them, and passes them to the handler again. An event
 * is replayed only with the {@link ReplayLease}, if its instance has passed it, and if it is still
 * parked just before.
 */
record ParkedEvents(LocalSubscription local) {

  CompletionStage<List<ParkedEvent>> read() {
    return local.read().thenCompose(definition -> local.parked(definition).all());
  }

  CompletionStage<ReplayedEvents> replay() {
    return read().thenCompose(this::replay);
  }

  CompletionStage<ReplayedEvents> replay(List<ParkedEvent> events) {
    return replayWithLease(events, /* retries= */ false);
  }

  /** Replays for an instance. Under {@code parkStream}, each event gets all its attempts. */
  CompletionStage<ReplayedEvents> replayDue(List<ParkedEvent> events) {
    FailurePolicy policy = local.handling().policy();
    return replayWithLease(events, policy.keepsOrder() && policy.maxParked() > 0);
  }

  private CompletionStage<ReplayedEvents> replayWithLease(
      List<ParkedEvent> events, boolean retries) {
    return events.isEmpty()
        ? completedFuture(Replay.NONE)
        : ReplayLease.during(
            local,
            lease ->
                local
                    .read()
                    .thenCompose(
                        definition -> new Replay(local, definition, lease, retries).of(events)));
  }
}
