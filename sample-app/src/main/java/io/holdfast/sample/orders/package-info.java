// SPDX-License-Identifier: Apache-2.0
/**
 * The orders of a shop, as the HTTP API serves them. {@code Order} decides and folds events, {@code
 * Orders} handles commands, {@code OrderExpiry} cancels unpaid orders, and {@code OrderView} is the
 * read model that a durable subscription updates. The package uses only public packages of
 * Holdfast, and no other package of the sample application.
 *
 * <p>To start your own service, copy {@code sample-app/example} instead.
 */
@NullMarked
package io.holdfast.sample.orders;

import org.jspecify.annotations.NullMarked;
