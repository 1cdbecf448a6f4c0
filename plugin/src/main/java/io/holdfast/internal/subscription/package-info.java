// SPDX-License-Identifier: Apache-2.0
/**
 * The implementation of durable subscriptions. {@link
 * io.holdfast.internal.subscription.SubscriptionControl} starts a subscription and carries out its
 * operations. The instances that run on this node are actors. An {@link
 * io.holdfast.internal.subscription.InstanceActor} runs the callbacks of these classes, which need
 * neither locks nor Cassandra:
 *
 * <ul>
 *   <li>{@code SubscriptionInstance} takes over the instance, and notices pause, resume and reset;
 *   <li>{@code EventProcessor} connects the next three;
 *   <li>{@code FeedSession} reads the feed, and reads it again after a failure;
 *   <li>{@code EventAttempts} passes events to the handler, or parks an event;
 *   <li>{@code Checkpoint} stores the offset;
 *   <li>{@code Handover} leaves the slices to another number of instances;
 *   <li>{@code HandledQuestions} tells callers which events are handled.
 * </ul>
 *
 * <p>On the side of these callers, {@code HandledCalls} and {@code WaitingCalls} carry out {@code
 * awaitHandled}.
 */
@NullMarked
package io.holdfast.internal.subscription;

import org.jspecify.annotations.NullMarked;
