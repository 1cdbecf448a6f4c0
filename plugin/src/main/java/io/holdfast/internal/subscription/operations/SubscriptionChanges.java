// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Polling;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.builds.BuildHistory;
import io.holdfast.internal.subscription.handler.EventConsumer;
import io.holdfast.internal.subscription.node.Resolutions;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Checks and stores the changes to one subscription. The Java API calls it directly, and the tool
 * and the console through {@link SubscriptionOperations}. The checks use only what is stored, so
 * they are the same for all. A refusal is an {@link IllegalArgumentException}. Thread-safe.
 */
public record SubscriptionChanges(SubscriptionStore store, Clocks clocks, String name) {
  private static final Backoff PAUSES = Backoff.ofMillis(100, 100);

  /** The read fails if a renaming has begun meanwhile, which may have missed the change. */
  public CompletionStage<Subscription> setPaused(boolean paused) {
    return store.setPaused(name, paused).thenCompose(done -> store.read(name));
  }

  public CompletionStage<Void> interrupt() {
    return store.interrupt(name);
  }

  public CompletionStage<Void> acceptRollback() {
    return BuildHistory.acceptRollback(store, name);
  }

  /** Completes with the new definition. */
  public CompletionStage<Subscription> reset(Subscription before, FeedOffset to, boolean isForced) {
    if (handlerStoresOffsets(before)) {
      throw noReset();
    }
    return moveBeginning(before, to, isForced);
  }

  /** A reset without regard to offsets that the handler stores. These take precedence. */
  CompletionStage<Subscription> moveBeginning(
      Subscription before, FeedOffset to, boolean isForced) {
    boolean maySkip = !to.equals(FeedOffset.beginning()) && !to.equals(FeedOffset.streamsFirst());
    if (maySkip
        && !isForced
        && Build.Stored.in(before).filter(Build.Stored::refusesSkipping).isPresent()) {
      throw new IllegalArgumentException(
          "it must get every event, as that of a process manager does, and a reset to '%s' might skip some. Reset it to the beginning or to streams-first. To skip on purpose, use forceReset or --force"
              .formatted(to));
    }
    return store.reset(name, to).thenCompose(done -> store.read(name));
  }

  static boolean isReadModel(Subscription definition) {
    return Build.Stored.in(definition).filter(Build.Stored::hasLedger).isPresent();
  }

  static boolean handlerStoresOffsets(Subscription definition) {
    return isReadModel(definition)
        || Build.Stored.in(definition).map(Build.Stored::storesOffsets).orElse(false);
  }

  public static IllegalArgumentException noReset() {
    return new IllegalArgumentException(
        "its handler stores the offset, so it cannot be reset here. Call rebuild if it is a JdbcReadModel, or run holdfast subscriptions rebuild. Otherwise pause it, change the offset together with the data of the handler, and resume it");
  }

  /** The checks of a rebuild on request, beside those of each rebuild. */
  public static void checkRebuild(Subscription definition) {
    if (!isReadModel(definition)) {
      throw new IllegalArgumentException(
          "only a JdbcReadModel can be rebuilt. Pause this subscription, delete its data, %s, and resume it"
              .formatted(
                  handlerStoresOffsets(definition)
                      ? "and with it the offsets that its handler stores"
                      : "reset it to the beginning"));
    }
  }

  public CompletionStage<Void> requestInstances(Subscription before, int instances) {
    if (instances < 1 || FeedFilter.NUMBER_OF_SLICES % instances != 0) {
      throw new IllegalArgumentException(
          "%s instances: must be positive and a divisor of %s"
              .formatted(instances, FeedFilter.NUMBER_OF_SLICES));
    }
    Build.Stored.in(before)
        .map(stored -> stored.build().slices())
        .ifPresent(slices ->
            EventConsumer.requireSlices(
                name, FeedFilter.all().slices(slices.min(), slices.max()), instances));
    return store.requestInstances(name, instances);
  }

  /** The handover removes the requested number from the definition, and so does a refusal. */
  public CompletionStage<Void> awaitInstances(
      Subscription before, int instances, Duration timeout, BooleanSupplier givesUp) {
    Supplier<CompletionStage<Optional<Subscription>>> ifOver =
        () ->
            store
                .read(name)
                .handle((row, failure) ->
                    Optional.ofNullable(row).filter(now -> now.nextInstances() != instances));
    return new Polling(clocks, PAUSES, timeout, Runnable::run)
        .until(clocks.now(), ifOver, over -> over.isPresent() || givesUp.getAsBoolean())
        .thenAccept(over -> {
          if (over.isEmpty()) {
            throw new UnknownOutcomeException(
                SubscriptionFailures.ALL_STREAMS,
                "subscription '%s' has not changed to %s instances yet. It does so when each instance has finished its current event; see status() or holdfast subscriptions list"
                    .formatted(name, instances),
                new TimeoutException());
          } else if (instances != before.instances()
              && over.get().generation().equals(before.generation())) {
            throw new IllegalArgumentException(
                "its handler does not allow %s instances, so it keeps %s. The log of its nodes says why"
                    .formatted(instances, before.instances()));
          }
        });
  }

  /** Goes backwards through a listing, because nodes replay the events behind a discarded one. */
  public static CompletionStage<Void> discard(
      ParkedRows rows, List<ParkedEvent> events, DiscardMeaning meaning) {
    List<ParkedEvent> backwards = new ArrayList<>(events);
    backwards.sort(
        Comparator.comparingLong(ParkedEvent::version)
            .thenComparingInt(event -> event.part().orElse(-1))
            .reversed());
    return Stages.oneByOne(backwards, event -> new Resolutions(rows).discard(event, meaning));
  }
}
