// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * The ids of a stream's most recent events. Event ids serve as idempotency keys, so the stream's
 * actor looks an append's ids up here to recognize a retry. The {@link Window} bounds the memory,
 * and so also how late a retry can be recognized by its id alone. Not thread-safe.
 */
final class RecentIds {
  /**
   * How far back a stream knows the ids of its events.
   *
   * @param events the minimum number of events, unless the stream has fewer
   * @param millis events younger than this are known in any case
   */
  record Window(int events, long millis) {
    /** Whether an event is outside the window. */
    boolean excludes(long versionsAfter, long timestampMillis, long nowMillis) {
      return versionsAfter >= events && timestampMillis < nowMillis - millis;
    }
  }

  private record Event(long version, long timestampMillis) {}

  private final Window window;

  /** Events by id, ordered by version. */
  private final LinkedHashMap<String, Event> events = new LinkedHashMap<>();

  RecentIds(Window window) {
    this.window = window;
  }

  /** Adds the stream's next event, and removes events that have left the window. */
  void add(String id, long version, long timestampMillis) {
    Event event = new Event(version, timestampMillis);
    if (events.put(id, event) != null) {
      // The id replaced that of an earlier event. Inserting it again keeps the map in the order of
      // versions.
      events.remove(id);
      events.put(id, event);
    }
    forgetWhile(oldest ->
        window.excludes(version - oldest.version(), oldest.timestampMillis(), timestampMillis));
  }

  /** Removes events up to a version, because they were deleted. */
  void forgetTo(long version) {
    forgetWhile(oldest -> oldest.version() <= version);
  }

  private void forgetWhile(Predicate<Event> forgotten) {
    Iterator<Event> oldest = events.values().iterator();
    while (oldest.hasNext() && forgotten.test(oldest.next())) {
      oldest.remove();
    }
  }

  /** Whether the ids of all events from this version on are known. */
  boolean reachesBackTo(long version) {
    return !events.isEmpty() && events.values().iterator().next().version() <= version;
  }

  OptionalLong versionOf(String id) {
    Event event = events.get(id);
    return event == null ? OptionalLong.empty() : OptionalLong.of(event.version());
  }
}
