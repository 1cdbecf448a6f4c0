// SPDX-License-Identifier: Apache-2.0
/**
 * The stored progress of durable subscriptions, and the retention of the logs that depends on it.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code
 * it.subscription.DurableSubscriptionTest} and {@code it.subscription.LogRetentionTest}.
 */
@NullMarked
package io.holdfast.internal.subscriptionstore;

import org.jspecify.annotations.NullMarked;
