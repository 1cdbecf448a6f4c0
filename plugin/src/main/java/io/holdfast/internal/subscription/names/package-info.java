// SPDX-License-Identifier: Apache-2.0
/**
 * Deletes and renames subscriptions.
 *
 * <p><b>Tests.</b> In {@code dev/integration-tests}, see {@code it.readmodel.ReadModelNamesTest}
 * and {@code it.subscription.SubscriptionLifeTest}.
 */
@NullMarked
package io.holdfast.internal.subscription.names;

import org.jspecify.annotations.NullMarked;
