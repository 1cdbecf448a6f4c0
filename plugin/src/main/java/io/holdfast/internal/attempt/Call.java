// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.protocol.StreamReply;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The state that one append or change keeps across its attempts, which are the first request and
 * its retries. It records which attempts may have taken effect, so that a retry does not store the
 * same events twice. The retry loop creates it, and passes it to each attempt. Thread-safe.
 *
 * <p>For example, an attempt is sent with a {@link Ticket} that the stream issued at version 5, and
 * gets no reply. That ticket is {@linkplain #addUnanswered recorded} here, and sent with the retry.
 * The stream invalidates the ticket, and then looks for the events after version 5. If those have
 * been deleted, the call is <em>untraceable</em>: its outcome stays unknown.
 */
public final class Call {
  /** The reply to an attempt that is not sent because its call has {@linkplain #end ended}. */
  public static final StreamReply.Unavailable ENDED =
      new StreamReply.Unavailable("the time of the call is over");

  @GuardedBy("this")
  private final Map<String, UnansweredAttempts> byStream = new HashMap<>();

  @GuardedBy("this")
  private boolean isUntraceable;

  @GuardedBy("this")
  private boolean hasEnded;

  @GuardedBy("this")
  private Runnable onEnd = () -> {};

  /**
   * Ends the call, so that it starts no further attempt and commits no transaction. Must be called
   * before the caller is answered while an attempt may still be in flight.
   */
  public void end() {
    Runnable action;
    synchronized (this) {
      hasEnded = true;
      action = onEnd;
    }
    action.run();
  }

  public synchronized boolean hasEnded() {
    return hasEnded;
  }

  /** Starts an attempt unless the call has ended, atomically with that check. */
  public synchronized <T> Optional<T> unlessEnded(Supplier<T> attempt) {
    return hasEnded ? Optional.empty() : Optional.of(attempt.get());
  }

  /** Sets the action that {@link #end} runs, replacing that of the previous attempt. */
  public synchronized void onEnd(Runnable action) {
    onEnd = action;
  }

  public synchronized UnansweredAttempts unanswered(String streamId) {
    return byStream.getOrDefault(streamId, UnansweredAttempts.NONE);
  }

  /** Records that an attempt with this ticket may have taken effect, or still may. */
  public synchronized void addUnanswered(String streamId, Ticket ticket) {
    byStream.put(streamId, unanswered(streamId).with(ticket));
  }

  /** Whether an earlier attempt may have taken effect while its stream was at this version. */
  public synchronized boolean mayHaveActedAt(long version) {
    return byStream.values().stream().anyMatch(earlier -> earlier.afterVersion() <= version);
  }

  /** Whether an earlier attempt may have taken effect. */
  public boolean mayHaveActed() {
    return mayHaveActedAt(Long.MAX_VALUE);
  }

  public synchronized void setUntraceable() {
    isUntraceable = true;
  }

  /** Whether further attempts cannot make the outcome certain. */
  public synchronized boolean isUntraceable() {
    return isUntraceable;
  }
}
