// SPDX-License-Identifier: Apache-2.0
/**
 * The tables of streams: their events, owners, revocations and transactions.
 *
 * <p>A row of {@code events} is incomplete if it lacks columns that its {@code EventHeader} names,
 * and changed if it does not match its checksums. A batch is whole if all its rows are there and
 * complete.
 *
 * <p><b>Tests.</b> In this package, start with {@code EventHeaderTest}, {@code RangeCursorTest} and
 * {@code TagIndexTest}. In {@code dev/integration-tests}, see {@code it.journal.GoldenRowsTest},
 * {@code it.journal.PartitionBordersTest} and {@code it.reading}.
 */
@NullMarked
package io.holdfast.internal.cassandra.events;

import org.jspecify.annotations.NullMarked;
