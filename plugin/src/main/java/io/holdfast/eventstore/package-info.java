// SPDX-License-Identifier: Apache-2.0
/**
 * The event store: a small asynchronous API over sharded streams.
 *
 * <p>To begin, start an {@link io.holdfast.eventstore.EventStore} on every node of the cluster,
 * then append and read:
 *
 * <pre>{@code
 * EventStore store = EventStore.of(system, OrderEvent.class);
 * TypedStreams<OrderEvent> orders = store.streams("Order", OrderEvent.class);
 * orders.append("17", 0, new OrderPlaced("book", 2));
 * orders.read("17").thenAccept(order -> order.payloads().forEach(event -> use(event)));
 * }</pre>
 *
 * <p>{@link io.holdfast.eventstore.EventStore} has all operations. Its inputs and results are
 * records, with a {@code with…} method for each value that a copy can replace. Options and filters
 * of reads name only the option: {@code ReadStreamOptions.all().fromVersion(5).limit(10)}.
 *
 * <p>{@link io.holdfast.eventstore.decider} is for streams with rules, where the decision on a
 * command depends on earlier events.
 *
 * <p>{@link io.holdfast.eventstore.subscription} is for consumers of the events of many streams,
 * such as read models.
 *
 * <p>{@link io.holdfast.eventstore.tracing} creates spans for the operations of a store.
 *
 * <p>{@link io.holdfast.eventstore.projection} hands the events of a store to Pekko Projection.
 *
 * <p>{@link io.holdfast.eventstore.protocol} is for actors that exchange messages with a stream
 * directly.
 */
@NullMarked
package io.holdfast.eventstore;

import org.jspecify.annotations.NullMarked;
