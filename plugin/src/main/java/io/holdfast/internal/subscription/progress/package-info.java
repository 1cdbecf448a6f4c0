// SPDX-License-Identifier: Apache-2.0
/**
 * The three ways to store progress: in reports, in the transactions of a handler, and in a ledger.
 */
@NullMarked
package io.holdfast.internal.subscription.progress;

import org.jspecify.annotations.NullMarked;
