// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamReply;
import java.time.Duration;
import java.time.Instant;

/**
 * Decides when to delete events that a stream's metadata no longer keeps: when the stream becomes
 * active, and from time to time while it is in use. It does not do so more often, because a
 * deletion costs as much as a few writes. Not thread-safe.
 */
public final class Retention {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** With this many events above {@code maxCount}, a deletion does not wait for the interval. */
  private static final long MAX_EXCESS = 100;

  private Instant next = Instant.MIN;
  private Instant nextAfterFailure = Instant.MIN;

  /** By {@link System#nanoTime}, because the store's clock may stand still. */
  private long postponedToNanos = System.nanoTime();

  /** Whether commands that wait go before the next part of a long search. */
  private boolean yields;

  /** Whether to look for events to delete now. */
  public boolean isDue(StreamReply.Info info, Instant now) {
    if (!info.exists() || now.isBefore(nextAfterFailure)) {
      return false;
    }
    long excess = deletableTo(info) - info.deletedTo();
    boolean any = excess > 0 || info.metadata().maxAge().isPresent();
    return (excess >= MAX_EXCESS || (any && !now.isBefore(next)))
        && System.nanoTime() - postponedToNanos >= 0;
  }

  /**
   * Keeps the events for a while, because retries may come that must see them to get a definite
   * answer.
   */
  void postpone(Duration time) {
    postponedToNanos = System.nanoTime() + time.toNanos();
  }

  /** Notes that a search for such events begins. */
  public void look(Instant now) {
    next = now.plus(INTERVAL);
  }

  /** Notes that there are more events than the search could cover. */
  void goOn() {
    next = Instant.MIN;
    yields = true;
  }

  /** Whether waiting commands go first now. They and the parts of a long search take turns. */
  boolean yields() {
    boolean first = yields;
    yields = false;
    return first;
  }

  /** Notes that the events could not be deleted. */
  void fail(Instant now) {
    nextAfterFailure = now.plus(INTERVAL);
  }

  /** The last version that is deleted already or that {@code maxCount} does not keep. */
  public static long deletableTo(StreamReply.Info info) {
    return KeptEvents.firstVersion(info) - 1;
  }
}
