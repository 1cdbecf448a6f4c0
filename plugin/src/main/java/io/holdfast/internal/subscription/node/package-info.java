// SPDX-License-Identifier: Apache-2.0
/**
 * The state and the settings that the parts of a subscription share on one node.
 *
 * <p><b>Tests.</b> In this package, start with {@code SubscriptionSettingsTest}. Elsewhere in this
 * module, see {@code internal.subscription.control.SubscriptionSimulationTest}. In {@code
 * dev/integration-tests}, see {@code it.subscription.IdleSubscriptionsTest}.
 */
@NullMarked
package io.holdfast.internal.subscription.node;

import org.jspecify.annotations.NullMarked;
