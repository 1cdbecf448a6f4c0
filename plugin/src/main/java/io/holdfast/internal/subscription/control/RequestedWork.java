// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.UnavailableException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.node.InstanceControl;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscription.operations.Request;
import io.holdfast.internal.subscription.operations.RequestReceiver;
import io.holdfast.internal.subscription.operations.Skipped;
import io.holdfast.internal.subscription.operations.SubscriptionChanges;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Carries out an operator's requests, with the code that the Java API uses.
 *
 * @param hasInterrupted whether this node has carried out a definition's last interrupt
 */
record RequestedWork(LocalSubscription local, Predicate<Subscription> hasInterrupted)
    implements RequestReceiver.Work {
  @Override
  public boolean canDo(Request request) {
    if (request instanceof Request.Skip skip) {
      return local.controls().containsKey(skip.instance());
    } else if (request instanceof Request.Acknowledge asked) {
      return !upToDate(asked).isEmpty();
    }
    return true;
  }

  @Override
  public CompletionStage<?> carryOut(Request request) {
    return switch (request) {
      case Request.Replay replay ->
          local
              .read()
              .thenCompose(definition -> replay.events().read(local.parked(definition)))
              .thenCompose(new ParkedEvents(local)::replay);
      case Request.Skip skip -> skip(skip.instance());
      case Request.Rebuild rebuild -> rebuild(rebuild);
      case Request.Acknowledge asked -> completedFuture(upToDate(asked));
      default -> local.progress().beforeResume();
    };
  }

  /** The definition has announced the request, so it includes the sender's earlier change. */
  private List<Integer> upToDate(Request.Acknowledge asked) {
    return !hasInterrupted.test(local.definition())
        ? List.of()
        : asked.instances().stream()
            .filter(number -> control(number).filter(InstanceControl::isUpToDate).isPresent())
            .toList();
  }

  private Optional<InstanceControl> control(int instance) {
    return Optional.ofNullable(local.controls().get(instance));
  }

  private CompletionStage<Skipped> skip(int instance) {
    return control(instance)
        .orElseThrow(() ->
            new UnavailableException(
                SubscriptionFailures.ALL_STREAMS,
                "subscription '%s': instance %s is moving to another node; try again"
                    .formatted(local.name(), instance)))
        .skip()
        .thenApply(event -> new Skipped(instance, event.streamId(), event.version()));
  }

  private CompletionStage<Void> rebuild(Request.Rebuild request) {
    Optional<FeedOffset> from = Optional.ofNullable(request.from()).map(FeedOffset::parse);
    return local
        .read()
        .thenCompose(definition -> {
          SubscriptionChanges.checkRebuild(definition);
          return local.progress().rebuild(from, request.emptied());
        });
  }
}
