// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

/**
 * A token that a stream's actor issues, and that each write must carry. It works like a fencing
 * token: the actor invalidates all its tickets by beginning a new <em>term</em>. A retry makes it
 * do so, and a delayed first attempt can then no longer be stored.
 *
 * <p>Getting a ticket costs a round trip, so the caller's node caches it for {@code append-timeout}
 * after the stream's last reply. Deleting, closing and setting metadata always get a new one. The
 * first attempt to create a stream uses {@link #FIRST}.
 *
 * <p>A retry looks for the events of earlier attempts after the ticket's version. If those events
 * may have been deleted, the outcome stays unknown. Two rules make that rare. The ticket of a
 * stream that deletes events is cached for only 100 ms. And after a failover, a retry or a write of
 * unknown outcome, a stream postpones its retention for a third of {@code append-timeout}.
 *
 * @param term the term in which the ticket is valid; see {@link Admission}
 * @param version a version that the stream has reached. Events sent with this ticket get higher
 *     ones
 * @param isBrief whether the stream deletes events, so that the ticket should be cached only
 *     briefly
 */
public record Ticket(long term, long version, boolean isBrief) {
  /** No stream is ever in this term. */
  public static final long NO_TERM = 0;

  /** The ticket of a stream that does not exist yet. A caller can use it without asking. */
  public static final Ticket FIRST = new Ticket(1, 0, false);

  Ticket at(long laterVersion) {
    return new Ticket(term, laterVersion, isBrief);
  }
}
