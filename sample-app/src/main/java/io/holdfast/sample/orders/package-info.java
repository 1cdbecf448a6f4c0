// SPDX-License-Identifier: Apache-2.0
/**
 * An example domain to copy: the orders of a shop. {@code Order} decides and folds events, {@code
 * Orders} handles commands, {@code OrderExpiry} cancels unpaid orders, and {@code OrderView} is the
 * read model that a durable subscription updates. The package uses only public packages of
 * Holdfast, and no other package of the sample application.
 */
@NullMarked
package io.holdfast.sample.orders;

import org.jspecify.annotations.NullMarked;
