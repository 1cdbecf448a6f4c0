// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedEventHandler;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Handles events as a durable subscription. Each bean of this type is started with the application,
 * before the web server. The nodes of a cluster share the work. Each event is delivered at least
 * once, so the handler must be idempotent; see {@link
 * io.holdfast.eventstore.subscription.DurableSubscription}.
 *
 * <pre>{@code
 * @Component
 * class OrderList implements EventSubscription {
 *   public String name() {
 *     return "order-list";
 *   }
 *
 *   public CompletionStage<?> handle(FeedEvent event) {
 *     return view.update(event.event());
 *   }
 * }
 * }</pre>
 *
 * <p>{@link DurableSubscriptions} gives access to its status and its parked events. A bean that
 * also implements {@link io.holdfast.eventstore.subscription.ErasureHandler} is notified of
 * erasures.
 */
public interface EventSubscription extends FeedEventHandler {
  /** The name under which the subscription stores its position, 1–200 characters. */
  String name();

  /**
   * Where the events come from; by default the application's event store. For the events of
   * persistent actors, return a store of {@link io.holdfast.eventstore.ActorEvents}.
   */
  default Optional<EventStore> eventSource() {
    return Optional.empty();
  }

  /** The events to handle; by default all. */
  default FeedFilter filter() {
    return FeedFilter.all();
  }

  /**
   * Where the subscription begins when it is started for the first time; by default the first
   * event.
   */
  default FeedOffset from() {
    return FeedOffset.beginning();
  }

  /**
   * How many instances share the work, a divisor of 1,024; by default one. After the first start,
   * only {@link io.holdfast.eventstore.subscription.DurableSubscription#rescale} changes the
   * number.
   */
  default int instances() {
    return 1;
  }

  /** The policy for a handler that keeps failing; by default {@link FailurePolicy#retryForever}. */
  default FailurePolicy onFailure() {
    return FailurePolicy.retryForever();
  }

  /**
   * Whether an erasure leaves the handler nothing to remove; by default false. On a store with
   * encryption, a bean must return true, or be an {@link
   * io.holdfast.eventstore.subscription.ErasureHandler}.
   */
  default boolean keepsNoPersonalData() {
    return false;
  }

  /**
   * Whether the handler has no personal data before its very first start; by default false. See
   * {@link io.holdfast.eventstore.subscription.DurableSubscriptionBuilder#skipEarlierErasures}.
   */
  default boolean skipsEarlierErasures() {
    return false;
  }

  /**
   * Whether an instance moves within seconds if its node is unreachable; by default false. The
   * handler may then run on two nodes at once; see {@link
   * io.holdfast.eventstore.subscription.DurableSubscriptionBuilder#allowQuickTakeover}.
   */
  default boolean allowsQuickTakeover() {
    return false;
  }

  /**
   * How many events a crash may repeat; by default {@code holdfast.subscription.checkpoint-events}.
   * See {@link io.holdfast.eventstore.subscription.DurableSubscriptionBuilder#checkpointEvents}.
   */
  default OptionalInt checkpointEvents() {
    return OptionalInt.empty();
  }

  /** The time after which a handler call counts as failed; by default there is no limit. */
  default Optional<Duration> handlerTimeout() {
    return Optional.empty();
  }
}
