// SPDX-License-Identifier: Apache-2.0
/**
 * Ensures that a stream has one writer at a time: even if two live nodes believe that they own it,
 * no acknowledged event is lost, duplicated or replaced. {@code docs/internals/fencing.md} has the
 * protocol and its limits.
 *
 * <p>A <em>writer</em> ({@link Writer}) is one journal instance in one actor system. An
 * <em>epoch</em> ({@link Epochs}) is one writer's uninterrupted ownership of one stream, and the
 * write timestamp of its rows there. A <em>claim</em> ({@link Claim}) takes a stream over. It first
 * puts a <em>revocation</em> ({@link Revocation}) into the previous owner's {@link
 * RevocationInbox}. A write ({@link BatchWrite}) stores its rows and then makes a <em>fence
 * read</em> ({@link Fence}) of the writer's own inbox. Deletions and properties are a {@link
 * RowChange}. A stream is <em>in doubt</em> ({@link CachedStream}) while a request to it has no
 * certain outcome; after a failure, only a claim ends that.
 *
 * <p>This is safe because a fence read that finds no revocation began before the revocation was
 * stored. The rows written before that read were therefore stored before the claimer read the
 * stream's end, so the claimer keeps them.
 *
 * <p>The writer records every batch in its {@link WriterLog} before it acknowledges the batch. A
 * claim records those batches again that may be in no log. A writer that shuts down gracefully
 * stores a <em>seal</em> ({@link Sealing}). Its streams, like new ones, can then be taken with a
 * cheap <em>bid</em> ({@link Bidding}). {@link StreamLoader} chooses the way. {@link SettledReads}
 * and {@link ColdStreams} read a stream without owning it.
 *
 * <p>This package depends only on the writer log and on shared utilities: storage is {@link
 * FenceStorage}, and time is {@link Clocks}. So the tests can search all interleavings of the
 * production code.
 *
 * <p><b>Tests.</b> In this package, start with {@code FencingSearchTest}, {@code LastBatchTest} and
 * {@code CachedStreamTest}. In {@code dev/integration-tests}, see {@code it.fence}.
 */
@NullMarked
package io.holdfast.internal.fence;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.writerlog.WriterLog;
import org.jspecify.annotations.NullMarked;
