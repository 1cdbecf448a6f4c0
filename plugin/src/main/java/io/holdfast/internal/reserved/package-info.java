// SPDX-License-Identifier: Apache-2.0
/**
 * The keys under which the tables of subscriptions, subjects and settings hold records of other
 * kinds, with one class per table. The values are stored, so they never change. Any layer may use
 * them.
 *
 * <p><b>Tests.</b> In this package, start with {@code ReservedKeysTest}.
 */
@NullMarked
package io.holdfast.internal.reserved;

import org.jspecify.annotations.NullMarked;
