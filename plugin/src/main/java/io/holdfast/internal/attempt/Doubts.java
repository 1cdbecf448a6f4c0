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
 * Remembers this node's unanswered writes, so that none takes effect after a later answer. A write
 * is valid only in the <em>term</em> that its ticket names; see {@link Admission}. For example:
 *
 * <ol>
 *   <li>An append of term 7 times out in a mailbox. {@link AttemptSender} adds 7 here.
 *   <li>The node's next attempt to that stream names 7, so the stream ends that term.
 *   <li>A definite answer confirms that the append can no longer be stored, and 7 is removed.
 * </ol>
 *
 * <p>No term expires, because an attempt may arrive at any time. So memory is bounded in two other
 * ways: when half of the room is used, streams are asked to end their terms ({@link #surplus}), and
 * when all is used, attempts that could need room get a {@link #refusal}. Thread-safe.
 */
public final class Doubts {
  /** Each attempt carries its stream's terms, and a message has little room beside its events. */
  private static final int MAX_TERMS = 100;

  /** The terms of one stream. Compared by identity: each unanswered attempt makes a new object. */
  static final class Doubt {
    private final Unanswered attempts;

    private Doubt(Unanswered attempts) {
      this.attempts = attempts;
    }

    List<Long> terms() {
      return attempts.terms();
    }
  }

  private final Map<String, Doubt> byStream = new ConcurrentHashMap<>();
  private final int maxStreams;

  /** Goes round, so that a stream that cannot answer does not hold up the others. */
  @GuardedBy("this")
  private Iterator<String> turns = Collections.emptyIterator();

  public Doubts(int maxStreams) {
    this.maxStreams = maxStreams;
  }

  @Nullable Doubt of(String streamId) {
    return byStream.get(streamId);
  }

  void add(String streamId, Ticket ticket) {
    byStream.compute(
        streamId,
        (id, known) -> new Doubt((known == null ? Unanswered.NONE : known.attempts).with(ticket)));
  }

  /** Records that these terms have ended. If a further attempt is unanswered by now, all stay. */
  void ended(String streamId, Doubt named) {
    byStream.remove(streamId, named);
  }

  /** Why no attempt that writes may be sent to the stream now; empty if one may. */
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

  /** A stream whose terms should be ended now, to keep room for attempts to this one. */
  public Optional<String> surplus(String streamId) {
    if (isAtTermLimit(streamId)) {
      return Optional.of(streamId);
    }
    return byStream.size() > maxStreams / 2 ? nextInTurn() : Optional.empty();
  }

  private boolean isAtTermLimit(String streamId) {
    Doubt known = byStream.get(streamId);
    return known != null && known.terms().size() >= MAX_TERMS;
  }

  private synchronized Optional<String> nextInTurn() {
    if (!turns.hasNext()) {
      turns = byStream.keySet().iterator();
    }
    return turns.hasNext() ? Optional.of(turns.next()) : Optional.empty();
  }
}
