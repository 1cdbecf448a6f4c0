// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.instance.InstanceInput.Signal;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out one instance's share of rescaling a subscription, that is, changing its number of
 * instances. Each old instance has its own offset, and these must be redistributed without losing
 * an event. No events are handled meanwhile.
 *
 * <ol>
 *   <li>Each instance freezes its offset, so that no delayed transaction can change it, and stores
 *       it with the state {@link Progress#HANDED_OVER}.
 *   <li>Instance 0 waits for all these offsets, and divides them among the new instances.
 *   <li>Instance 0 stores the new number, which begins the subscription's next <em>generation</em>.
 * </ol>
 *
 * <p>Unless the handler's database refuses the new number, the change cannot be undone. Each step
 * can be retried, so after a crash the next owner of the instance continues. No new instance begins
 * before all old ones have ended.
 */
record Handover(LocalSubscription local, int instance, UUID owner) {
  private static final Logger LOG = LoggerFactory.getLogger(Handover.class);

  /**
   * Proceeds until it must wait.
   *
   * <p>Until step 3, the stored definition has the old generation and the old number of instances,
   * and names the new number in {@code nextInstances}. The other methods call it {@code old}.
   *
   * @param known that definition as the instance last saw it. It is read again, because the
   *     handover may have ended since
   * @param reported the instance's own offset
   */
  CompletionStage<InstanceInput> next(Subscription known, FeedOffset reported) {
    return local
        .read()
        .thenCompose(stored -> stored.isHandoverOf(known) ? goOn(stored, reported) : end());
  }

  /** The handover is complete or withdrawn. The read refreshes this node's cached definition. */
  private CompletionStage<InstanceInput> end() {
    return local.read().thenApply(stored -> Signal.HANDED_OVER);
  }

  private CompletionStage<InstanceInput> goOn(Subscription old, FeedOffset reported) {
    // The command-line tool cannot ask the handler, so it may ask for any number.
    Optional<String> obstacle = local.progress().obstacle(old.instances(), old.nextInstances());
    if (obstacle.isPresent()) {
      int kept = old.instances();
      LOG.warn("Subscription '{}' keeps its {} instances: {}", local.name(), kept, obstacle.get());
      // The number 0 withdraws the request.
      return local.store().setNextInstances(local.name(), old, 0).thenCompose(done -> end());
    }
    return local
        .finalOffset(old, instance)
        .thenCompose(own -> own.isPresent() ? finishIfAllReady(old) : freeze(old, reported));
  }

  private CompletionStage<InstanceInput> freeze(Subscription old, FeedOffset reported) {
    return local
        .progress()
        .freeze(old, instance, reported) // empty if the handover is already over
        .thenCompose(frozen -> frozen.isEmpty() ? end() : reportFinal(old, frozen.get()));
  }

  private CompletionStage<InstanceInput> reportFinal(Subscription old, FeedOffset offset) {
    Instant now = local.clocks().wall().instant();
    String state = Progress.HANDED_OVER;
    Progress last =
        new Progress(old.generation(), offset, state, /* attempts= */ 0, /* error= */ null, now);
    return local
        .store()
        .checkpoint(local.name(), instance, owner, last) // stores the report
        .thenCompose(
            isOwner -> isOwner ? finishIfAllReady(old) : completedFuture(Signal.SUPERSEDED));
  }

  private CompletionStage<InstanceInput> finishIfAllReady(Subscription old) {
    if (instance != 0) {
      return completedFuture(Signal.STILL_HANDING_OVER);
    }
    return Stages.results(old.instances(), other -> local.finalOffset(old, other))
        .thenCompose(all ->
            all.contains(Optional.<FeedOffset>empty())
                ? completedFuture(Signal.STILL_HANDING_OVER)
                : beginNext(old, all.stream().map(Optional::orElseThrow).toList()));
  }

  private CompletionStage<InstanceInput> beginNext(Subscription old, List<FeedOffset> finals) {
    return local
        .progress()
        .assign(old, finals) // empty if the handover is already over
        .thenCompose(beginning ->
            beginning.isEmpty()
                ? completedFuture(null)
                : local.store().rescale(local.name(), old, beginning.get()))
        .thenCompose(done -> end());
  }
}
