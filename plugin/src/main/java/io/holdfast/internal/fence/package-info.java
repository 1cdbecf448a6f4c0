// SPDX-License-Identifier: Apache-2.0
/**
 * One writer per stream: two live owners of a stream never lose, double or replace an acknowledged
 * event. The protocol and its limits are in {@code docs/internals/fencing.md}. This package uses
 * the terms of that page.
 *
 * <p>A <em>writer</em> ({@link Writer}) is one journal instance in one actor system. An
 * <em>epoch</em> ({@link Epochs}) is one writer's uninterrupted ownership of one stream, and the
 * write timestamp of all rows that it writes there. A new stream begins with a <em>birth</em>
 * ({@link Bidding}). A <em>claim</em> ({@link Claim}) takes over a stream, and begins with a
 * <em>revocation</em> ({@link Revocation}, {@link Revoker}) in the previous owner's {@link
 * RevocationInbox}. A <em>write</em> ({@link BatchWrite}) stores its rows and then passes the
 * <em>fence</em> ({@link Fence}): one read of the writer's own inbox, which all waiting operations
 * share ({@link io.holdfast.internal.async.GroupCommit}). Deletions and properties are a {@link
 * RowChange}. A stream is <em>in doubt</em> ({@link CachedStream}) while a request to it has no
 * certain outcome; only a claim ends the doubt. {@link SettledReads} reads a stream without its
 * owner.
 *
 * <p>The writer also has a {@link CommitLog}, in which it logs every batch before it acknowledges
 * the batch. A claim logs those batches again that may be in no log. A writer that ends in order
 * stores a <em>seal</em> ({@link Sealing}), so that a <em>bid</em> ({@link Bidding}) takes its
 * streams like new ones. {@link StreamLoader} decides what a stream needs; {@link ColdStreams}
 * reads it without taking it.
 *
 * <p>Why it holds: a fence read that does not find the revocation began before the revocation was
 * stored. So the rows that were written before this read were stored before the claimer read the
 * tail, and are in the claimer's history.
 *
 * <p>This package depends on the writer log and on the shared classes, and on no other package:
 * storage is {@link FenceStorage}, time is {@link Clocks}. So the search over all interleavings, in
 * this package's tests, runs the same code as production.
 */
@NullMarked
package io.holdfast.internal.fence;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.writerlog.CommitLog;
import org.jspecify.annotations.NullMarked;
