// SPDX-License-Identifier: Apache-2.0
/**
 * A store's connection to Cassandra, and the operations that other packages call. All CQL is in
 * this package and below it.
 *
 * <p>From the bottom up: {@code session} configures the driver, and {@code requests} sends
 * statements; {@code table} has the parts that all tables share; {@code events}, {@code log},
 * {@code snapshots}, {@code states} and {@code subscriptions} have the tables; {@code schema}
 * creates and checks them. Each table has a class whose name ends in {@code Table}, with its
 * definition, statements and columns.
 *
 * <p><b>Tests.</b> In this package, start with {@code LostWritesCheckTest} and {@code
 * OperationGateTest}. In {@code dev/integration-tests}, see {@code it.journal}, {@code it.failure}
 * and {@code it.fitness}.
 */
@NullMarked
package io.holdfast.internal.cassandra;

import org.jspecify.annotations.NullMarked;
