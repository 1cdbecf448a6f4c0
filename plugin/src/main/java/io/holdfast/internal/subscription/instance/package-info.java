// SPDX-License-Identifier: Apache-2.0
/**
 * One instance of a durable subscription. {@code InstanceMachine} and {@code WaitRule} have the
 * rules, and {@code InstanceRunner} carries them out. Only {@code InstanceActor} is an actor.
 *
 * <p><b>Tests.</b> In this package, start with {@code SubscriptionInstanceTest} and {@code
 * TransactionalInstanceTest}. Elsewhere in this module, see {@code
 * internal.subscription.control.SubscriptionSimulationTest}. In {@code dev/integration-tests}, see
 * {@code it.subscription.PoisonEventTest}.
 */
@NullMarked
package io.holdfast.internal.subscription.instance;

import org.jspecify.annotations.NullMarked;
