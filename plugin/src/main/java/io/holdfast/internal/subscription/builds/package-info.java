// SPDX-License-Identifier: Apache-2.0
/**
 * The builds of an application that have run a subscription, and the events that they select.
 *
 * <p><b>Tests.</b> In this package, start with {@code BuildTest}. In {@code dev/integration-tests},
 * see {@code it.subscription.RolloutTest}.
 */
@NullMarked
package io.holdfast.internal.subscription.builds;

import org.jspecify.annotations.NullMarked;
