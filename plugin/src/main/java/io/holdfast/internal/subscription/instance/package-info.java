// SPDX-License-Identifier: Apache-2.0
/**
 * One instance of a durable subscription. {@code InstanceMachine} and {@code WaitRule} have the
 * rules, and {@code InstanceRunner} carries them out. Only {@code InstanceActor} is an actor.
 */
@NullMarked
package io.holdfast.internal.subscription.instance;

import org.jspecify.annotations.NullMarked;
