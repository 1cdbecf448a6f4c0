// SPDX-License-Identifier: Apache-2.0
/**
 * The three ways to store progress: in reports, in the transactions of a handler, and in a ledger.
 *
 * <p><b>Tests.</b> In this module, see {@code
 * internal.subscription.instance.TransactionalInstanceTest}. In {@code dev/integration-tests}, see
 * {@code it.subscription.TransactionalSubscriptionTest} and {@code it.readmodel}.
 */
@NullMarked
package io.holdfast.internal.subscription.progress;

import org.jspecify.annotations.NullMarked;
