// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.protocol.StreamReply;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The memory of one append or change over its <em>attempts</em>: the first request and its retries.
 * The retry loop creates it, and passes it to each attempt. Thread-safe.
 *
 * <p>For example, an attempt with a {@link Ticket} of version 5 gets no answer, which is
 * {@linkplain #addUnanswered recorded} here. The retry carries that record. So the stream shuts the
 * first attempt out, and looks for its events after version 5. If these are deleted, the call is
 * <em>untraceable</em>.
 */
public final class Call {
  /** The reply to an attempt that is not sent because its call has {@linkplain #end ended}. */
  public static final StreamReply.Unavailable ENDED =
      new StreamReply.Unavailable("the time of the call is over");

  @GuardedBy("this")
  private final Map<String, Unanswered> byStream = new HashMap<>();

  @GuardedBy("this")
  private boolean mayHaveReachedEarlierRelease;

  @GuardedBy("this")
  private boolean isUntraceable;

  @GuardedBy("this")
  private boolean hasEnded;

  @GuardedBy("this")
  private Runnable onEnd = () -> {};

  /**
   * Must be called before the caller gets an answer while an attempt may be open. From then on, the
   * call begins no attempt and commits no transaction.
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

  /** Begins an attempt, unless the call has ended. The call cannot end meanwhile. */
  public synchronized <T> Optional<T> unlessEnded(Supplier<T> attempt) {
    return hasEnded ? Optional.empty() : Optional.of(attempt.get());
  }

  /** Sets the action that tells the latest attempt of the call's end. */
  public synchronized void onEnd(Runnable action) {
    onEnd = action;
  }

  public synchronized Unanswered unanswered(String streamId) {
    return byStream.getOrDefault(streamId, Unanswered.NONE);
  }

  /** Records that an attempt with this ticket may have taken effect, or still may. */
  public synchronized void addUnanswered(String streamId, Ticket ticket) {
    byStream.put(streamId, unanswered(streamId).with(ticket));
  }

  /** Records that an attempt may have gone to a node that asks for no ticket. */
  public synchronized void addEarlierRelease() {
    mayHaveReachedEarlierRelease = true;
  }

  /** Whether an earlier attempt may have taken effect while its stream was at this version. */
  public synchronized boolean mayHaveActedAt(long version) {
    return mayHaveReachedEarlierRelease
        || byStream.values().stream().anyMatch(earlier -> earlier.afterVersion() <= version);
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
