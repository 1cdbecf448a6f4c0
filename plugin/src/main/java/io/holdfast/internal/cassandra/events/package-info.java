// SPDX-License-Identifier: Apache-2.0
/**
 * The tables of streams: their events, owners, revocations and transactions.
 *
 * <p>A row of {@code events} is <em>incomplete</em> if it lacks columns that its {@code
 * EventHeader} names, and <em>changed</em> if it does not match its checksums. A batch is
 * <em>whole</em> if all its rows are there and complete.
 */
@NullMarked
package io.holdfast.internal.cassandra.events;

import org.jspecify.annotations.NullMarked;
