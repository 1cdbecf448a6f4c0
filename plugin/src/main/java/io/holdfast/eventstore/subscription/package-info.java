// SPDX-License-Identifier: Apache-2.0
/**
 * Durable subscriptions: named consumers of the feed of all events. The nodes of the cluster share
 * the work of a subscription, and its position is stored in Cassandra. Begin with {@link
 * io.holdfast.eventstore.subscription.DurableSubscription#named}, on every node of the cluster:
 *
 * <pre>{@code
 * DurableSubscription orders =
 *     DurableSubscription.named("order-list")
 *         .filter(FeedFilter.all().entityType("Order"))
 *         .instances(4)
 *         .start(store, event -> view.update(event));
 * }</pre>
 */
@NullMarked
package io.holdfast.eventstore.subscription;

import org.jspecify.annotations.NullMarked;
