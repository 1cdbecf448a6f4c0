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
 * Protects a stream from a delayed write that its sender has already retried or abandoned. The
 * stream's actor asks it before executing each attempt. Not thread-safe.
 *
 * <p>An attempt is admitted only if its {@link Ticket} names the current <em>term</em>, a random
 * number that changes with each recovery. For example:
 *
 * <ol>
 *   <li>An append with a ticket of term 7 is delayed, and its sender retries it.
 *   <li>The retry lists term 7 as unanswered. So {@link #admit} begins a new term, say 42.
 *   <li>The retry gets a ticket of term 42, and is executed.
 *   <li>The first attempt arrives with term 7. It is returned to its sender, which drops it.
 * </ol>
 *
 * <p>The first attempt may instead be waiting on another node that owned the stream before. That
 * node has lost its ownership, so storage does not let it acknowledge the write. And a retry is
 * answered only after this node has confirmed that it is the owner.
 *
 * <p>A stream is blank if nothing of it is stored. It has no owner, and actors on all nodes accept
 * {@link Ticket#FIRST} for it. So before it executes a retry, the actor creates the stream. That
 * makes its node the owner, and shuts the other actors out.
 *
 * <p>An actor may {@linkplain InheritedTerms continue the term} of its predecessor on the same
 * node, if the ownership is unchanged. Callers cannot tell that from an actor that never stopped.
 */
public final class Admission {
  /** How the actor must treat the attempt at the head of its queue. */
  public enum Verdict {
    /** Execute it. */
    DECIDE,
    /** Return it to its sender with a new ticket. */
    RETURN,
    /** Create the blank stream first, and then ask again. */
    CREATE_STREAM
  }

  private final LongSupplier newTerms;
  private long term;
  private boolean isBlank;
  private long epoch;

  /** Whether another node may hold a ticket of this term, which it may use at any time. */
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
   * @param ownedEpoch the epoch in which this node owns the stream; 0 if nobody does
   * @param inherited the {@link #open} term of the stream's previous actor on this node
   */
  public void recovered(
      boolean isStreamBlank, long ownedEpoch, InheritedTerms.@Nullable Term inherited) {
    beginTerm(isStreamBlank);
    epoch = ownedEpoch;
    hasGivenTicket = false;
    if (inherited != null && inherited.epoch() == epoch) {
      term = inherited.term();
      hasGivenTicket = true;
    }
  }

  /** The term that the next actor should continue, if this one stops as the idle owner. */
  public Optional<InheritedTerms.Term> open() {
    return hasGivenTicket ? Optional.of(new InheritedTerms.Term(epoch, term)) : Optional.empty();
  }

  /** Begins a term. May be called at any time. */
  public void beginTerm(boolean isStreamBlank) {
    isBlank = isStreamBlank;
    term = isBlank ? Ticket.FIRST.term() : newTerms.getAsLong();
  }

  /** Records that the blank stream has been created. The term continues. */
  public void created() {
    isBlank = false;
  }

  /** Call it right before executing an attempt, with the stream's last acknowledged state. */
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
