// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

/**
 * A stream's permission to send it attempts.
 *
 * @param term in which the stream decides them; see {@link Admission}
 * @param version their events get higher versions
 * @param isBrief whether the stream deletes events, so that an old version is of little use
 */
public record Ticket(long term, long version, boolean isBrief) {
  /** No stream is ever in this term. */
  public static final long NO_TERM = 0;

  /** The ticket of a stream of which nothing is stored. A caller can use it without asking. */
  public static final Ticket FIRST = new Ticket(1, 0, false);

  Ticket at(long laterVersion) {
    return new Ticket(term, laterVersion, isBrief);
  }
}
