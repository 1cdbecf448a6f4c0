// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.workflows.TimingWheel.Entry;
import io.holdfast.workflows.TimingWheel.Page;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * The index of a slot of the near ring: the time of each entry, and how far it has got. An entry
 * takes nine bytes, and is read again when its time comes. Thread-safe, for the sake of {@link
 * #count}.
 */
final class NearSlot {
  private static final byte TAKEN = 1;
  private static final byte DONE = 2;
  private static final byte HAS_FAILED = 4;

  final String streamId;

  /** The version of the entry at index 0. */
  @GuardedBy("this")
  private long base;

  @GuardedBy("this")
  private long[] times = {};

  @GuardedBy("this")
  private byte[] flags = {};

  @GuardedBy("this")
  private int size;

  /** All entries before this index are done. */
  @GuardedBy("this")
  private int head;

  /** No entry that waits is outside these times. */
  @GuardedBy("this")
  private long earliest = Long.MAX_VALUE;

  @GuardedBy("this")
  private long latest = Long.MIN_VALUE;

  NearSlot(StreamInfo stream) {
    this.streamId = stream.streamId();
    this.base = stream.firstVersion();
  }

  synchronized long nextVersion() {
    return base + size;
  }

  synchronized long earliest() {
    return earliest;
  }

  /** Adds the page that begins at {@link #nextVersion}. Another runner has done what it lacks. */
  synchronized void add(Page page) {
    int end = Math.toIntExact(page.readTo() + 1 - base);
    if (end > times.length) {
      times = Arrays.copyOf(times, end + end / 2);
      flags = Arrays.copyOf(flags, times.length);
    }
    for (; size < end; size++) {
      flags[size] = DONE;
    }
    for (Entry entry : page.entries()) {
      int index = (int) (entry.version() - base);
      times[index] = entry.deadline().attemptMillis();
      flags[index] = entry.deadline().failures() > 0 ? HAS_FAILED : 0;
      include(times[index]);
    }
  }

  @GuardedBy("this")
  private void include(long time) {
    earliest = Math.min(earliest, time);
    latest = Math.max(latest, time);
  }

  /** An entry is due, or it is not near any more because some clock has jumped. */
  private static boolean needsWork(long time, long nowMillis) {
    return time <= nowMillis || !TimingWheel.NEAR.reaches(time, nowMillis);
  }

  /** Takes entries that need work, and returns their versions in order. */
  synchronized List<Long> take(long nowMillis, int most) {
    List<Long> taken = new ArrayList<>();
    if (earliest > latest || !(needsWork(earliest, nowMillis) || needsWork(latest, nowMillis))) {
      return taken;
    }
    long earliestLeft = Long.MAX_VALUE;
    long latestLeft = Long.MIN_VALUE;
    for (int i = head; i < size; i++) {
      if (taken.size() == most) {
        return taken;
      }
      if ((flags[i] & (TAKEN | DONE)) != 0) {
        continue;
      }
      if (needsWork(times[i], nowMillis)) {
        flags[i] = (byte) (flags[i] | TAKEN);
        taken.add(base + i);
      } else {
        earliestLeft = Math.min(earliestLeft, times[i]);
        latestLeft = Math.max(latestLeft, times[i]);
      }
    }
    earliest = earliestLeft;
    latest = latestLeft;
    return taken;
  }

  /** The entry has fired, is stored again, or is gone. */
  synchronized void done(long version) {
    int index = (int) (version - base);
    assert (flags[index] & (TAKEN | DONE)) == TAKEN : "only a taken entry ends, and only once";
    flags[index] = DONE;
  }

  /**
   * Forgets the entries before the first one that is not done, if these are all or many.
   *
   * @return the version before which the stream should be truncated
   */
  synchronized OptionalLong trim() {
    while (head < size && flags[head] == DONE) {
      head++;
    }
    if (head == 0 || (head < size && head < TimingWheel.PAGE)) {
      return OptionalLong.empty();
    }
    times = Arrays.copyOfRange(times, head, size);
    flags = Arrays.copyOfRange(flags, head, size);
    base += head;
    size -= head;
    head = 0;
    return OptionalLong.of(base);
  }

  /** Counts the entries that are not done. */
  synchronized DeadlineStatus count(long overdueBeforeMillis) {
    long overdue = 0;
    long failing = 0;
    for (int i = head; i < size; i++) {
      if ((flags[i] & HAS_FAILED) != 0) {
        failing++;
      } else if (flags[i] != DONE && times[i] < overdueBeforeMillis) {
        overdue++;
      }
    }
    return new DeadlineStatus(overdue, failing, 0);
  }
}
