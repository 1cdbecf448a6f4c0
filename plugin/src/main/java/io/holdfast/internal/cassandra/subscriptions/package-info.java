// SPDX-License-Identifier: Apache-2.0
/**
 * The tables of durable subscriptions, their instances and their parked events.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code
 * it.subscription.DurableSubscriptionTest}.
 */
@NullMarked
package io.holdfast.internal.cassandra.subscriptions;

import org.jspecify.annotations.NullMarked;
