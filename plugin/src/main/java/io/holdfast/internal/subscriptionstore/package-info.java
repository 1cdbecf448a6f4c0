// SPDX-License-Identifier: Apache-2.0
/**
 * The stored progress of durable subscriptions, and the retention of the logs that depends on it.
 */
@NullMarked
package io.holdfast.internal.subscriptionstore;

import org.jspecify.annotations.NullMarked;
