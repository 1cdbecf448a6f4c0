// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.RecentEntries;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.fence.RecoveredStream;
import java.util.List;
import java.util.Map;

/** The streams in which this node has lately made or recovered kept deletions. Thread-safe. */
public final class OwnDeletions {
  @GuardedBy("this")
  private final Map<String, Long> firstMillis;

  OwnDeletions(int maxStreams) {
    this.firstMillis = new RecentEntries<>(maxStreams);
  }

  /** Remembers the stream if it has kept deletions, and returns it. */
  RecoveredStream note(String persistenceId, RecoveredStream stream) {
    KeptDeletions.in(stream.properties())
        .firstMillis()
        .ifPresent(millis -> add(persistenceId, millis));
    return stream;
  }

  synchronized void add(String persistenceId, long millis) {
    firstMillis.merge(persistenceId, millis, Math::min);
  }

  /** Removes and returns the streams with a deletion that was made by this time. */
  synchronized List<String> take(long millis) {
    List<String> due =
        firstMillis.entrySet().stream()
            .filter(one -> one.getValue() <= millis)
            .map(Map.Entry::getKey)
            .toList();
    due.forEach(firstMillis::remove);
    return due;
  }
}
