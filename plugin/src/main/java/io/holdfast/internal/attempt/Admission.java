// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import static io.holdfast.internal.errors.Invariant.AT_MOST_ONCE;

import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamReply;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps late attempts out of a stream. An <em>attempt</em> is one sending of a call. The stream's
 * actor decides it only if its {@link Ticket} names the present <em>term</em>, a random number that
 * changes with each recovery. Not thread-safe. For example:
 *
 * <ol>
 *   <li>An append with a ticket of term 7 is delayed, and its sender retries it.
 *   <li>The retry names term 7 as unanswered. So {@link #admit} begins a new term, say 42.
 *   <li>The retry gets a ticket of term 42, and is decided.
 *   <li>The first attempt arrives with term 7. It goes back to its sender, which drops it.
 * </ol>
 *
 * <p>An earlier attempt may have a ticket of another owner. A term lies within one ownership, so
 * the fence stops that attempt. A retry is answered only after the fence has confirmed this owner.
 *
 * <p>A stream of which nothing is stored is <em>blank</em>. It has no owner to revoke, and actors
 * on all nodes accept {@link Ticket#FIRST} for it. So before a retry is decided, the actor creates
 * the stream. It is then the owner, and the fence keeps the other actors out.
 *
 * <p>An actor may {@linkplain OpenTerms continue the term} of the previous one on its node, if the
 * ownership is unchanged. To all callers, that is an actor that has never stopped.
 */
public final class Admission {
  /** The next step for an attempt whose turn has come. */
  public enum Verdict {
    DECIDE,
    /** It goes back to its sender. */
    RETURN,
    /** It waits until the stream is no longer blank. */
    CREATE_STREAM
  }

  private final LongSupplier newTerms;
  private long term;
  private boolean isBlank;
  private long epoch;

  /** Whether another node may have a ticket. Nobody knows when it will use it, or how often. */
  private boolean hasGivenTicket;

  /** For an actor that has not recovered yet. */
  public Admission() {
    this(Admission::randomTerm, randomTerm(), /* isBlank= */ false);
  }

  /** For tests. {@code newTerms} gives numbers that no actor of the stream has used. */
  public Admission(LongSupplier newTerms, long term, boolean isBlank) {
    this.newTerms = newTerms;
    this.term = term;
    this.isBlank = isBlank;
  }

  private static long randomTerm() {
    return ThreadLocalRandom.current().nextLong(Ticket.FIRST.term() + 1, Long.MAX_VALUE);
  }

  /**
   * Must be called after each recovery. Begins a term, unless it can continue one.
   *
   * @param ownedEpoch in which this node owns the stream; 0 if nobody does
   * @param inherited the {@link #open} term of the stream's previous actor on this node
   */
  public void recovered(
      boolean isStreamBlank, long ownedEpoch, OpenTerms.@Nullable Term inherited) {
    beginTerm(isStreamBlank);
    epoch = ownedEpoch;
    hasGivenTicket = false;
    if (inherited != null && inherited.epoch() == epoch) {
      term = inherited.term();
      hasGivenTicket = true;
    }
  }

  /** The term that the next actor should continue, if this one stops as the idle owner. */
  public Optional<OpenTerms.Term> open() {
    return hasGivenTicket ? Optional.of(new OpenTerms.Term(epoch, term)) : Optional.empty();
  }

  /** Begins a term. May be called at any time. */
  public void beginTerm(boolean isStreamBlank) {
    isBlank = isStreamBlank;
    term = isBlank ? Ticket.FIRST.term() : newTerms.getAsLong();
  }

  public void created() {
    isBlank = false;
  }

  /** Must be called right before an attempt is decided, with the stream's acknowledged state. */
  public Verdict admit(Stamp stamp, StreamReply.Info stream) {
    if (stamp.earlier().terms().contains(term)) {
      term = newTerms.getAsLong();
    }
    // A sender on this node needs no ticket in advance: it takes one now, if it still waits.
    Predicate<Ticket> localSender = stamp.sender();
    hasGivenTicket |= localSender == null; // A remote sender has a ticket, or now gets one.
    boolean hasTicket =
        localSender == null ? stamp.term() == term : localSender.test(ticket(stream));
    if (!hasTicket) {
      return Verdict.RETURN;
    }
    assert !stamp.earlier().terms().contains(term)
        : AT_MOST_ONCE.violated("a retry ends the terms of its earlier attempts", term);
    return isBlank && !stamp.earlier().isEmpty() ? Verdict.CREATE_STREAM : Verdict.DECIDE;
  }

  /** A ticket of the present term, for a stream with this acknowledged state. */
  public Ticket ticket(StreamReply.Info stream) {
    return new Ticket(term, stream.version(), deletes(stream));
  }

  /** Whether a stream deletes events. Senders then keep its tickets only briefly. */
  public static boolean deletes(StreamReply.Info stream) {
    StreamMetadata limits = stream.metadata();
    return stream.deletedTo() > 0 || limits.maxCount().isPresent() || limits.maxAge().isPresent();
  }
}
