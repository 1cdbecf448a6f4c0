// SPDX-License-Identifier: Apache-2.0
/**
 * The writer log: every writer records its batches in order, and the feed reads these records. The
 * guarantees for readers are in {@code docs/guide/feed.md}.
 *
 * <p><b>Writing.</b> A writer has one {@link WriterLog}, in rows ({@link LogRow}) of entries
 * ({@link LogEntry}). Every batch is logged before it is acknowledged. The writer also has an entry
 * in the list of all writers ({@link WriterList}), where readers find its log. It keeps that entry
 * alive, and ends it together with the log ({@link WriterRegistration}).
 *
 * <p><b>Taking a stream over.</b> The next owner of a stream finds out which of the stream's last
 * batches are in no log that readers will read ({@link LogProof}), and logs them again.
 *
 * <p><b>Reading.</b> {@link MergedLogs} merges the logs of all writers into one sequence, in which
 * each stream's batches are in order.
 *
 * <p>This package knows neither Pekko nor Cassandra, nor any other package except the shared
 * classes: storage is {@link LogStorage}, time is {@link io.holdfast.internal.async.Clocks}.
 *
 * <p><b>Tests.</b> In this package, start with {@code WriterLogTest}, {@code MergedLogsTest} and
 * {@code WriterListSearchTest}. Elsewhere in this module, see {@code
 * internal.fence.FencingSearchTest}. In {@code dev/integration-tests}, see {@code
 * it.journal.WriterLogTest}.
 */
@NullMarked
package io.holdfast.internal.writerlog;

import org.jspecify.annotations.NullMarked;
