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
 * Lists the parked events of a subscription, and gives them to the handler again. A replay holds
 * the {@link ReplayLease}, and takes only events that are still parked, and that lie before their
 * instance's offset.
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

  /** The automatic replay of an instance. Under {@code parkStream}, a failed event is retried. */
  CompletionStage<ReplayedEvents> replayDue(List<ParkedEvent> events) {
    FailurePolicy policy = local.handling().policy();
    boolean isParkStream = policy.keepsOrder() && policy.maxParked() > 0;
    return replayWithLease(events, /* retries= */ isParkStream);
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
