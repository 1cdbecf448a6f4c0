// SPDX-License-Identifier: Apache-2.0
/**
 * The application's side of a durable subscription. {@code SubscriptionControl} starts it and
 * carries out its operations. {@code HostingRule} decides where it runs. {@code HandledCalls} and
 * {@code WaitingCalls} carry out {@code awaitHandled}.
 *
 * <p><b>Tests.</b> In this package, start with {@code SubscriptionSimulationTest}, {@code
 * PlacementTest} and {@code WaitingCallsTest}. In {@code dev/integration-tests}, see {@code
 * it.subscription.DurableSubscriptionTest}.
 */
@NullMarked
package io.holdfast.internal.subscription.control;

import org.jspecify.annotations.NullMarked;
