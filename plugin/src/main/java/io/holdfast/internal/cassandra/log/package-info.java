// SPDX-License-Identifier: Apache-2.0
/**
 * The tables of the writer logs, of the list of writers, and of the copies of batches.
 *
 * <p>A log row has a position, and an entry for each batch. It is final once a later row has listed
 * its void entries. A bucket is a partition of consecutive positions. A <em>copy</em> repeats a
 * small batch's events in the order of the log, so that the feed need not read each stream; its
 * place is a writer and a position.
 *
 * <p><b>Tests.</b> In this package, start with {@code LanesSearchTest}, {@code LogEntriesTest} and
 * {@code CopyFormatTest}. In {@code dev/integration-tests}, see {@code it.query.DeletedLogRowsTest}
 * and {@code it.query.EventCopiesTest}.
 */
@NullMarked
package io.holdfast.internal.cassandra.log;

import org.jspecify.annotations.NullMarked;
