// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.memory.RecentEntries;
import java.util.List;
import java.util.Map;

/**
 * The streams in which this node has lately made or recovered deletions whose events are kept for
 * the feed. {@link DeletionExpiry} finds them here without a scan. Thread-safe.
 */
public final class OwnDeletions {
  @GuardedBy("this")
  private final Map<String, Long> oldestDeletionMillis;

  OwnDeletions(int maxStreams) {
    this.oldestDeletionMillis = new RecentEntries<>(maxStreams);
  }

  /** Remembers the stream if it has kept deletions, and returns it. */
  RecoveredStream remember(String persistenceId, RecoveredStream stream) {
    KeptDeletions.in(stream.properties())
        .firstMillis()
        .ifPresent(millis -> add(persistenceId, millis));
    return stream;
  }

  synchronized void add(String persistenceId, long millis) {
    oldestDeletionMillis.merge(persistenceId, millis, Math::min);
  }

  /** Removes and returns the streams with a deletion that was made by this time. */
  synchronized List<String> take(long millis) {
    List<String> due =
        oldestDeletionMillis.entrySet().stream()
            .filter(one -> one.getValue() <= millis)
            .map(Map.Entry::getKey)
            .toList();
    due.forEach(oldestDeletionMillis::remove);
    return due;
  }
}
