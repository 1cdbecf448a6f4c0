// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import io.holdfast.eventstore.StreamDomainEvent;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The streams that changed most recently, with the last event of each. Thread-safe. */
final class StreamChanges {
  private final int maxStreams;
  private final Map<String, Change> byStream = new LinkedHashMap<>();
  private boolean hasForgotten;

  /**
   * The last event of a stream.
   *
   * @param at when it was recorded
   * @param time its own time, if it has one
   */
  record Change(String streamId, long version, String type, Instant at, @Nullable Instant time) {
    static Change of(StreamDomainEvent<?> event) {
      return new Change(
          event.streamId(),
          event.version(),
          event.type(),
          Instant.ofEpochMilli(event.timestamp()),
          EventJson.ownTime(event));
    }

    /**
     * The stream's id up to the first {@code -} or {@code |}, as the feed's filter has it; empty if
     * the id has neither.
     */
    String category() {
      int end = 0;
      while (end < streamId.length() && "-|".indexOf(streamId.charAt(end)) < 0) {
        end++;
      }
      return end == streamId.length() ? "" : streamId.substring(0, end);
    }
  }

  /**
   * @param maxStreams beyond this number, the streams that have not changed for longest are
   *     forgotten
   */
  StreamChanges(int maxStreams) {
    this.maxStreams = maxStreams;
  }

  /** Adds a change, unless a later one of the same stream is known: the feed may repeat events. */
  synchronized void add(Change change) {
    Change before = byStream.get(change.streamId());
    if (before != null && before.version() >= change.version()) {
      return;
    }
    // The map has the order in which its streams have changed.
    byStream.remove(change.streamId());
    byStream.put(change.streamId(), change);
    if (byStream.size() > maxStreams) {
      byStream.remove(byStream.keySet().iterator().next());
      hasForgotten = true;
    }
  }

  synchronized void clear() {
    byStream.clear();
    hasForgotten = false;
  }

  /** Whether streams were forgotten since the last {@link #clear}. */
  synchronized boolean hasForgotten() {
    return hasForgotten;
  }

  /** All changes, the latest first. */
  synchronized List<Change> latestFirst() {
    return byStream.values().stream().sorted(Comparator.comparing(Change::at).reversed()).toList();
  }
}
