// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import java.util.HashMap;
import java.util.Map;

/** The knowledge that the attempts of one call pass on to the next. Thread-safe. */
public final class Call {
  private final Map<String, Unanswered> byStream = new HashMap<>();
  private boolean mayHaveReachedEarlierRelease;
  private boolean isUntraceable;

  public synchronized Unanswered unanswered(String streamId) {
    return byStream.getOrDefault(streamId, Unanswered.NONE);
  }

  /** Notes that an attempt with this ticket may have taken effect, or still may. */
  public synchronized void addUnanswered(String streamId, Ticket ticket) {
    byStream.put(streamId, unanswered(streamId).with(ticket));
  }

  /** Notes that an attempt may have gone to a node that asks for no ticket. */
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
