// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import static io.holdfast.it.fixtures.Stages.get;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * A started subscription, and the conditions to wait for. They depend on no expected result, so a
 * wrong one fails at once.
 */
record Subscriber(
    Node node,
    EventStore store,
    FeedFilter filter,
    ReadModel model,
    DurableSubscription subscription) {
  static Subscriber start(
      Node node, EventStore store, Program program, String name, ReadModel model) {
    FeedFilter filter = program.selection().filter(name);
    DurableSubscriptionBuilder named =
        DurableSubscription.named(name)
            .filter(filter)
            .instances(program.instances())
            .onFailure(FailurePolicy.parkEvent());
    if (model.followsErasures && model.counts.isPresent()) {
      named.onErasedInTransaction(
          (subject, offset) -> model.onErased(subject, Optional.of(offset)));
    } else if (model.followsErasures) {
      named.onErased(subject -> model.onErased(subject, Optional.empty()));
    } else {
      named.keepsNoPersonalData();
    }
    DurableSubscription subscription =
        switch (program.handler()) {
          case SINGLE_EVENTS -> named.start(store, event -> model.update(List.of(event)));
          case BATCHES -> named.startInBatches(store, 3, model::update);
          case TRANSACTIONS -> named.startInTransactions(store, 3, model);
        };
    return new Subscriber(node, store, filter, model, get(subscription.started()));
  }

  void awaitPaused() {
    until(() -> all(instance -> instance.state() == State.PAUSED));
  }

  void awaitCaughtUp() {
    until(() -> all(this::isCaughtUp));
  }

  /**
   * A transactional handler's offset is in the status as soon as it is committed. The row of a
   * parked event that the transaction has handled is removed only afterwards.
   */
  void awaitUnparked() {
    if (model.counts.isPresent()) {
      until(() ->
          get(subscription.parked()).stream()
              .map(ExpectedModel.Parked::of)
              .noneMatch(row -> model.effects().stream().anyMatch(row::covers)));
    }
  }

  /** Also ends if the obstacle is left out. */
  void awaitObstacle() {
    until(() ->
        model.hasMetObstacle
            ? all(one -> one.state() == State.RUNNING || one.state() == State.RETRYING)
            : all(this::isCaughtUp));
  }

  private void until(Callable<Boolean> condition) {
    await().pollInSameThread().pollDelay(Duration.ZERO).pollInterval(node.pace()).until(condition);
  }

  private boolean all(Predicate<InstanceStatus> condition) {
    return get(subscription.status()).instances().stream().allMatch(condition);
  }

  private boolean isCaughtUp(InstanceStatus instance) {
    return instance.state() == State.RUNNING
        && instance.lag().events() == 0
        && (model.counts.isEmpty() || isUpToDate(instance));
  }

  /** The status has only a copy of a transactional handler's offset, perhaps of a deleted one. */
  private boolean isUpToDate(InstanceStatus instance) {
    Optional<String> stored = get(model.offset(instance.instance()));
    if (stored.isPresent()) {
      return stored.get().endsWith(instance.offset().toString());
    }
    FeedFilter own = filter.slices(instance.slices().min(), instance.slices().max());
    return get(store
            .readAll(own, FeedOffset.beginning())
            .runWith(Sink.<FeedEvent>headOption(), node.system()))
        .isEmpty();
  }
}
