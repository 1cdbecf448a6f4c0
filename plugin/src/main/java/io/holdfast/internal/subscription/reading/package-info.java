// SPDX-License-Identifier: Apache-2.0
/**
 * The feed, as a subscription reads it.
 *
 * <p><b>Tests.</b> In this package, start with {@code BurstsTest}. In {@code
 * dev/integration-tests}, see {@code it.subscription.DurableSubscriptionTest}.
 */
@NullMarked
package io.holdfast.internal.subscription.reading;

import org.jspecify.annotations.NullMarked;
