// SPDX-License-Identifier: Apache-2.0
/**
 * Durable subscriptions: named readers of the feed whose progress is stored.
 *
 * <p><b>The problem.</b> A handler must get each event, with each stream in order, while nodes die,
 * deployments change the filter, and single events keep failing.
 *
 * <p><b>The idea.</b> The slices of the streams are divided among <em>instances</em>. Each runs on
 * one node, and takes one step at a time. It stores a checkpoint, its offset, only after all events
 * before it were handled or <em>parked</em>, that is, stored for a later replay. So a crash repeats
 * events and skips none, which keeps {@link io.holdfast.internal.errors.Invariant#WHOLE_FEED}.
 * Under the policy {@code parkEvent}, later events of its stream overtake a parked one. A handler
 * with transactions stores the offset together with its effects.
 *
 * <p><b>An example.</b> An instance has reported event 100, has handled 130, and dies. Another node
 * takes the instance's row, and goes on from event 101. If the first node was only frozen, its next
 * report finds another owner in the row, and it stops.
 *
 * <p><b>Terms.</b>
 *
 * <ul>
 *   <li>The definition is the subscription's row. Each reset and each change of the number of
 *       instances (a <em>handover</em>) begins a new <em>generation</em> in it.
 *   <li>A <em>report</em> is the checkpoint and status that an instance writes to its own row.
 *   <li>An event is <em>passed</em> once it is handled or parked. It is <em>set aside</em> if it
 *       has a row like a parked one, but is still retried without an operator.
 *   <li>An upcaster may split a stored event into <em>parts</em>.
 *   <li>A <em>ledger</em> is the bookkeeping of a read model in SQL; see {@code LedgerStore}.
 * </ul>
 *
 * <p>{@code control} decides who runs an instance, and {@code instance} runs it. This package has
 * the registry, and the messages between nodes. The names of {@code LoopActor.Message} and of the
 * serializer of {@code HandledMessage} must stay, because the first one crosses the network and
 * configuration names the second.
 *
 * <p><b>Tests.</b> In this package, start with {@code HandledMessageSerializerTest}. Elsewhere in
 * this module, see {@code internal.subscription.control.SubscriptionSimulationTest}. In {@code
 * dev/integration-tests}, see {@code it.subscription}.
 */
@NullMarked
package io.holdfast.internal.subscription;

import org.jspecify.annotations.NullMarked;
