// SPDX-License-Identifier: Apache-2.0
/**
 * The sample application. To start your own service, copy {@code sample-app/example} instead.
 *
 * <p>{@code orders} is a domain with decisions, state and a read model, which needs no other
 * package of the application.
 *
 * <p>The other packages are the application around it, with {@link io.holdfast.sample.DemoMain} as
 * the entry of {@code ./demo}:
 *
 * <ul>
 *   <li>{@code demo}: append an event log, read it back, compare;
 *   <li>{@code cluster}: nodes as processes, {@code ./demo serve} and {@code ./demo node};
 *   <li>{@code http}: the API that each node serves.
 * </ul>
 */
@NullMarked
package io.holdfast.sample;

import org.jspecify.annotations.NullMarked;
