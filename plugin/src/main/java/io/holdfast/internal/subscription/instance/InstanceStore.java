// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.EventHandling;
import io.holdfast.internal.subscription.store.ParkedRows;
import io.holdfast.internal.subscription.store.SubscriptionStore.Progress;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored state of one instance, for one owner. Stages complete on any thread. After a failure,
 * each operation can be retried.
 */
record InstanceStore(ParkedRows rows, EventHandling handling, int instance, UUID owner) {
  private static final Logger LOG = LoggerFactory.getLogger(InstanceStore.class);

  /**
   * Makes this owner the owner of the instance. Returns the last progress that an earlier owner
   * stored.
   */
  CompletionStage<Optional<Progress>> take() {
    return rows.store().take(rows.name(), instance, owner);
  }

  /** Reads the definition of the subscription, which tells whether it is paused or was reset. */
  CompletionStage<Subscription> read() {
    return rows.store().read(rows.name()).thenCompose(this::possible);
  }

  /**
   * Withdraws a number of instances that the handler cannot change to. The tool knows no handlers.
   */
  private CompletionStage<Subscription> possible(Subscription now) {
    Optional<String> obstacle =
        now.isRescaling()
            ? handling.obstacle(now.instances(), now.nextInstances())
            : Optional.empty();
    if (obstacle.isEmpty()) {
      return completedFuture(now);
    }
    LOG.warn(
        "Subscription '{}' keeps its {} instances: {}",
        rows.name(),
        now.instances(),
        obstacle.get());
    return rows.store().setNextInstances(rows.name(), now, 0).thenCompose(done -> read());
  }

  /** Stores the progress. Returns false if the instance has another owner by now. */
  CompletionStage<Boolean> checkpoint(Progress progress) {
    return rows.store().checkpoint(rows.name(), instance, owner, progress);
  }

  /** Stores an event that the instance sets aside. */
  CompletionStage<Void> park(ParkedEvent event) {
    return rows.park(event);
  }

  /** The parked events of a stream in a range of versions, both inclusive. */
  CompletionStage<List<ParkedEvent>> parked(String streamId, long fromVersion, long toVersion) {
    return rows.ofStream(streamId, fromVersion, toVersion);
  }

  /** The progress of another instance. */
  CompletionStage<Optional<Progress>> progressOf(int other) {
    return rows.store().progress(rows.name(), other);
  }

  /** Begins the generation with the next number of instances, unless that was done. */
  CompletionStage<Void> rescale(Subscription before, FeedOffset beginning) {
    return rows.store().rescale(rows.name(), before, beginning);
  }

  /** Fails if the instance has another owner. */
  CompletionStage<Void> requireOwner() {
    return rows.store()
        .isOwner(rows.name(), instance, owner)
        .thenAccept(
            isOwner -> {
              if (!isOwner) {
                throw new IllegalStateException("the instance was started elsewhere too");
              }
            });
  }
}
