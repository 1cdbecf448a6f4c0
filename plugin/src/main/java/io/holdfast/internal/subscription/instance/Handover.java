// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.EventLoop;
import io.holdfast.internal.subscription.InstanceHandler;
import io.holdfast.internal.subscription.OffsetText;
import io.holdfast.internal.subscription.Retry;
import io.holdfast.internal.subscription.store.SubscriptionStore.Progress;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * The part of one instance in a change of the number of instances. It handles no event meanwhile.
 *
 * <ol>
 *   <li>Each instance stores its final offset, in the state {@link Progress#HANDED_OVER}. If the
 *       handler stores the offset, it is sealed there first, so that no late transaction commits.
 *   <li>Instance 0 waits for all these offsets, and divides them among the new instances. If the
 *       handler stores offsets, it stores the new ones there.
 *   <li>Instance 0 begins the next generation, with the new number.
 * </ol>
 *
 * <p>Once requested, the change cannot be undone, and each step can be retried. So after a crash
 * the next owner of the instance continues it. No new instance begins before all old ones have
 * ended.
 */
final class Handover implements Retry.Operation<Handover.Step> {
  /**
   * The result of one look.
   *
   * @param isOwner false if the instance has another owner
   */
  record Step(Subscription definition, boolean isOwner) {}

  private final InstanceEnvironment environment;
  private final Subscription old;
  private final FeedOffset offset;
  private final Consumer<Optional<Subscription>> onEnd;

  /** The final offsets of the first instances. One attempt follows the other. */
  private final List<FeedOffset> offsets = new ArrayList<>();

  private volatile boolean isStored;
  private Retry<Step> step;
  private EventLoop.@Nullable Timer pause;

  /**
   * @param old the definition that asks for the change
   * @param last the last progress of the instance
   * @param onEnd gets the next definition; or nothing after {@link #stop}, or if the instance has
   *     another owner
   */
  Handover(
      InstanceEnvironment environment,
      Subscription old,
      Optional<Progress> last,
      Consumer<Optional<Subscription>> onEnd) {
    this.environment = environment;
    this.old = old;
    this.offset = old.offsetOf(environment.instance(), last);
    this.isStored = last.filter(this::isFinal).isPresent();
    this.onEnd = onEnd;
    this.step = environment.retry(this);
  }

  private boolean isFinal(Progress progress) {
    return progress.generation().equals(old.generation())
        && progress.state().equals(Progress.HANDED_OVER);
  }

  private boolean isOld(Subscription definition) {
    return definition.generation().equals(old.generation()) && definition.isRescaling();
  }

  @Override
  public CompletionStage<Step> attempt() {
    return environment
        .store()
        .read()
        .thenCompose(now -> isOld(now) ? goOn() : completedFuture(new Step(now, true)));
  }

  private CompletionStage<Step> goOn() {
    return (isStored ? completedFuture(true) : storeFinalOffset())
        .thenCompose(
            isOwner ->
                isOwner && environment.instance() == 0
                    ? collect()
                    : completedFuture(new Step(old, isOwner)));
  }

  private CompletionStage<Boolean> storeFinalOffset() {
    InstanceHandler handler = environment.handler();
    FeedOffset otherwise =
        handler.storesOffset() ? old.beginningOf(environment.instance()) : offset;
    return handler
        .seal(this::requireOld)
        .thenCompose(
            last ->
                environment
                    .store()
                    .checkpoint(
                        new Progress(
                            old.generation(),
                            last.orElse(otherwise),
                            Progress.HANDED_OVER,
                            0,
                            null,
                            environment.loop().now())))
        .thenApply(
            isOwner -> {
              isStored = isOwner;
              return isOwner;
            });
  }

  private CompletionStage<Void> requireOld() {
    return environment
        .store()
        .read()
        .thenAccept(
            now -> {
              if (!isOld(now)) {
                throw new OffsetText.RescaledException();
              }
            });
  }

  private CompletionStage<Step> collect() {
    CompletionStage<Boolean> isComplete = completedFuture(true);
    for (int i = offsets.size(); i < old.instances(); i++) {
      isComplete = isComplete.thenCompose(soFar -> soFar ? collectNext() : completedFuture(false));
    }
    return isComplete
        .thenCompose(all -> all ? beginNext() : completedFuture(old))
        .thenApply(now -> new Step(now, true));
  }

  private CompletionStage<Boolean> collectNext() {
    return environment
        .store()
        .progressOf(offsets.size())
        .thenApply(
            found ->
                found.filter(this::isFinal).isPresent()
                    && offsets.add(found.orElseThrow().offset()));
  }

  private CompletionStage<Subscription> beginNext() {
    FeedOffset all = InstanceSlices.ofInstances(offsets);
    InstanceHandler handler = environment.handler();
    int instances = old.nextInstances();
    CompletionStage<Done> assigned = completedFuture(Done.getInstance());
    for (int i = 0; i < instances; i++) {
      int instance = i;
      FeedOffset first = InstanceSlices.within(all, InstanceSlices.slicesOf(instance, instances));
      assigned =
          assigned.thenCompose(
              done -> handler.assign(instance, instances, first, this::requireOld));
    }
    // A handler whose offsets are deleted rebuilds its data, from where the subscription began.
    FeedOffset beginning = handler.storesOffset() ? old.beginning() : all;
    return assigned
        .thenCompose(done -> environment.store().rescale(old, beginning))
        .thenCompose(done -> environment.store().read());
  }

  @Override
  public void succeeded(Step result) {
    if (step.isStopped() || !result.isOwner()) {
      onEnd.accept(Optional.empty());
    } else if (isOld(result.definition())) {
      pause = environment.loop().after(environment.settings().pollInterval(), this::lookAgain);
    } else {
      onEnd.accept(Optional.of(result.definition()));
    }
  }

  private void lookAgain() {
    pause = null;
    step = environment.retry(this);
  }

  @Override
  public boolean failed(int attempts, Throwable failure) {
    environment.warnOfRetry("hand its slices over", failure);
    return true;
  }

  @Override
  public void stopped(Throwable failure) {
    onEnd.accept(Optional.empty());
  }

  /** Ends when the attempt in progress has completed. */
  void stop() {
    if (pause != null) {
      pause.cancel();
      onEnd.accept(Optional.empty());
    } else if (!step.stop()) {
      onEnd.accept(Optional.empty());
    }
  }
}
