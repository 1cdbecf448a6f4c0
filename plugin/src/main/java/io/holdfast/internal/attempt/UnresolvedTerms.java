// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers this node's writes that got no reply, so that they cannot take effect after a later
 * request has been answered. Thread-safe.
 *
 * <p>A stream's actor executes a write only during the <em>term</em> that the write's ticket names.
 * So it is enough to remember that term, and to have the actor end it:
 *
 * <ol>
 *   <li>An append of term 7 times out in a mailbox. {@link AttemptSender} adds 7 here.
 *   <li>The node's next attempt to that stream lists term 7, so the actor ends it.
 *   <li>A definite reply confirms that the append can no longer be stored, and 7 is removed.
 * </ol>
 *
 * <p>Entries never expire, because a delayed write may arrive at any time. Memory is bounded in two
 * other ways. At half of the capacity, terms are ended in the background ({@link
 * #streamToResolve}). At full capacity, writes that could need a new entry get a {@link #refusal}.
 */
public final class UnresolvedTerms {
  /** The limit per stream. Each attempt lists them all, and a message's size is limited. */
  private static final int MAX_TERMS = 100;

  /** The terms of one stream. Compared by identity: each unanswered attempt makes a new object. */
  static final class StreamTerms {
    private final UnansweredAttempts attempts;

    private StreamTerms(UnansweredAttempts attempts) {
      this.attempts = attempts;
    }

    List<Long> terms() {
      return attempts.terms();
    }
  }

  private final Map<String, StreamTerms> byStream = new ConcurrentHashMap<>();
  private final int maxStreams;

  /** A round-robin cursor, so that a stream that cannot answer does not block the others. */
  @GuardedBy("this")
  private Iterator<String> turns = Collections.emptyIterator();

  public UnresolvedTerms(int maxStreams) {
    this.maxStreams = maxStreams;
  }

  @Nullable StreamTerms of(String streamId) {
    return byStream.get(streamId);
  }

  void add(String streamId, Ticket ticket) {
    byStream.compute(
        streamId,
        (id, known) ->
            new StreamTerms(
                (known == null ? UnansweredAttempts.NONE : known.attempts).with(ticket)));
  }

  /** Removes terms that have ended. If another attempt has timed out meanwhile, all are kept. */
  void ended(String streamId, StreamTerms named) {
    byStream.remove(streamId, named);
  }

  /** Why a write to the stream must be refused for lack of capacity; empty if it may be sent. */
  public Optional<String> refusal(String streamId) {
    if (isAtTermLimit(streamId)) {
      return Optional.of(
          "%s writes of this node to the stream have unknown outcomes, the limit; try again with backoff"
              .formatted(MAX_TERMS));
    }
    return byStream.size() < maxStreams || byStream.containsKey(streamId)
        ? Optional.empty()
        : Optional.of(
            "writes of this node to %s streams have unknown outcomes, the limit; try again with backoff"
                .formatted(maxStreams));
  }

  /** A stream whose terms should be ended now, to free capacity for writes to this one. */
  public Optional<String> streamToResolve(String streamId) {
    if (isAtTermLimit(streamId)) {
      return Optional.of(streamId);
    }
    return byStream.size() > maxStreams / 2 ? nextInTurn() : Optional.empty();
  }

  private boolean isAtTermLimit(String streamId) {
    StreamTerms known = byStream.get(streamId);
    return known != null && known.terms().size() >= MAX_TERMS;
  }

  private synchronized Optional<String> nextInTurn() {
    if (!turns.hasNext()) {
      turns = byStream.keySet().iterator();
    }
    return turns.hasNext() ? Optional.of(turns.next()) : Optional.empty();
  }
}
