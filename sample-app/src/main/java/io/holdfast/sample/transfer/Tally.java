// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.transfer;

import io.holdfast.console.internal.cloudevents.LogEntry;

/** Counts the entries of a log, and tells when reading on is a waste of time. Not thread-safe. */
public final class Tally {
  /** The number of broken entries at the beginning after which no event is expected. */
  static final int MAX_BROKEN_AT_FIRST = 500;

  /** An entry takes about as long as this number of bytes, in addition to its own. */
  private static final long ENTRY_WORK = 2_000;

  private static final long MAX_WASTED_WORK = 16 << 20;

  private long events;
  private long broken;
  private long usefulWork;
  private long wastedWork;

  public void add(LogEntry entry) {
    if (entry instanceof LogEntry.Event) {
      events++;
      usefulWork += ENTRY_WORK + entry.bytes();
    } else {
      broken++;
      wastedWork += ENTRY_WORK + entry.bytes();
    }
  }

  public long events() {
    return events;
  }

  public long broken() {
    return broken;
  }

  /** Whether much is broken, and more than is sound. */
  public boolean isHopeless() {
    return (events == 0 && broken >= MAX_BROKEN_AT_FIRST)
        || wastedWork > Math.max(MAX_WASTED_WORK, usefulWork);
  }
}
