// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.timers;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.internal.workflows.timers.TimingWheel.Entry;
import io.holdfast.internal.workflows.timers.TimingWheel.Page;
import io.holdfast.workflows.DeadlineStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * Tells the {@link DeadlineRunner} which deadlines of one stream are due. The {@link TimingWheel}
 * stores waiting deadlines as the events (<em>entries</em>) of a few streams (<em>slots</em>). The
 * <em>near</em> slots have those of the next half hour.
 *
 * <p>To save memory, this index keeps only a time and flags for each entry; the runner reads the
 * entry again when it is due. An entry first waits, is then {@linkplain #take taken}, and ends as
 * {@linkplain #done done}. Entries end in any order, but a stream can only lose its beginning: if
 * versions 5, 6 and 8 are done, it may be truncated before 7.
 *
 * <p>Thread-safe, because other threads call {@link #count}.
 */
final class NearSlot {
  private static final byte TAKEN = 1;
  private static final byte DONE = 2;
  private static final byte IS_RETRY = 4;

  final String streamId;

  /** The stream's version when this runner took over. */
  private final long inheritedTo;

  /** The version of the entry at index 0. */
  @GuardedBy("this")
  private long firstVersion;

  @GuardedBy("this")
  private long[] attemptMillis = {};

  @GuardedBy("this")
  private byte[] flags = {};

  @GuardedBy("this")
  private int size;

  /** All entries before this index are done. */
  @GuardedBy("this")
  private int firstUnfinished;

  /** No entry that waits is outside these times. */
  @GuardedBy("this")
  private long earliest = Long.MAX_VALUE;

  @GuardedBy("this")
  private long latest = Long.MIN_VALUE;

  NearSlot(StreamInfo stream) {
    this.streamId = stream.streamId();
    this.inheritedTo = stream.version();
    this.firstVersion = stream.firstVersion();
  }

  /** Another runner's backoff does not count, because this one may have the corrected code. */
  long timeOf(Entry entry) {
    return entry.version() <= inheritedTo
        ? entry.deadline().dueMillis()
        : entry.deadline().attemptMillis();
  }

  synchronized long nextVersion() {
    return firstVersion + size;
  }

  synchronized long earliest() {
    return earliest;
  }

  /**
   * Adds the page that begins at {@link #nextVersion}. A version that the page lacks counts as
   * done: another runner has handled it, and truncated the stream.
   */
  synchronized void add(Page page) {
    int end = Math.toIntExact(page.readTo() + 1 - firstVersion);
    if (end > attemptMillis.length) {
      attemptMillis = Arrays.copyOf(attemptMillis, end + end / 2);
      flags = Arrays.copyOf(flags, attemptMillis.length);
    }
    for (; size < end; size++) {
      flags[size] = DONE;
    }
    for (Entry entry : page.entries()) {
      int index = (int) (entry.version() - firstVersion);
      attemptMillis[index] = timeOf(entry);
      flags[index] = entry.deadline().failures() > 0 ? IS_RETRY : 0;
      earliest = Math.min(earliest, attemptMillis[index]);
      latest = Math.max(latest, attemptMillis[index]);
    }
  }

  /** Whether an entry must fire, or must move to a far slot because a clock has jumped. */
  private static boolean needsWork(long time, long dueMillis, long nowMillis) {
    return time <= dueMillis || !TimingWheel.NEAR.reaches(time, nowMillis);
  }

  /**
   * Takes entries that must move, or are due by {@code dueMillis}, and returns their versions in
   * order.
   */
  synchronized List<Long> take(long dueMillis, long nowMillis, int maxEntries) {
    List<Long> taken = new ArrayList<>();
    boolean noneWaits = earliest > latest;
    if (noneWaits
        || !(needsWork(earliest, dueMillis, nowMillis)
            || needsWork(latest, dueMillis, nowMillis))) {
      return taken;
    }
    long earliestLeft = Long.MAX_VALUE;
    long latestLeft = Long.MIN_VALUE;
    for (int i = firstUnfinished; i < size; i++) {
      if (taken.size() == maxEntries) {
        return taken; // The scan is incomplete, so the former bounds stay.
      }
      if ((flags[i] & (TAKEN | DONE)) != 0) {
        continue;
      }
      if (needsWork(attemptMillis[i], dueMillis, nowMillis)) {
        flags[i] = (byte) (flags[i] | TAKEN);
        taken.add(firstVersion + i);
      } else {
        earliestLeft = Math.min(earliestLeft, attemptMillis[i]);
        latestLeft = Math.max(latestLeft, attemptMillis[i]);
      }
    }
    earliest = earliestLeft;
    latest = latestLeft;
    return taken;
  }

  /** The entry has fired, is stored again, or is gone. */
  synchronized void done(long version) {
    int index = (int) (version - firstVersion);
    assert (flags[index] & (TAKEN | DONE)) == TAKEN : "only a taken entry ends, and only once";
    flags[index] = DONE;
  }

  /**
   * Forgets the done entries at the beginning, once they are a whole page or all entries.
   *
   * @return the version before which the stream should be truncated
   */
  synchronized OptionalLong trim() {
    while (firstUnfinished < size && flags[firstUnfinished] == DONE) {
      firstUnfinished++;
    }
    if (firstUnfinished == 0 || (firstUnfinished < size && firstUnfinished < TimingWheel.PAGE)) {
      return OptionalLong.empty();
    }
    attemptMillis = Arrays.copyOfRange(attemptMillis, firstUnfinished, size);
    flags = Arrays.copyOfRange(flags, firstUnfinished, size);
    firstVersion += firstUnfinished;
    size -= firstUnfinished;
    firstUnfinished = 0;
    return OptionalLong.of(firstVersion);
  }

  /** Counts the entries that are not done. */
  synchronized DeadlineStatus count(long overdueBeforeMillis) {
    long overdue = 0;
    long failing = 0;
    for (int i = firstUnfinished; i < size; i++) {
      if ((flags[i] & IS_RETRY) != 0) {
        failing++;
      } else if (flags[i] != DONE && attemptMillis[i] < overdueBeforeMillis) {
        overdue++;
      }
    }
    return new DeadlineStatus(overdue, failing, /* interruptions= */ 0);
  }
}
