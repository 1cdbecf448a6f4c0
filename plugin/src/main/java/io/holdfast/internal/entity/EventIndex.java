// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.serialization.EventData;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory index of one stream's event types and tags. It checks an append's condition "no
 * event matches this query" without reading storage, where it can. Not thread-safe.
 *
 * <p>Types and tags are both called names here. The index maps each name to the last version at
 * which it occurred. If type T last occurred at version 90 and tag x at 40, no event above 40 has
 * both. The index also keeps the most recent events, among which it can {@link #find} a match.
 *
 * <p>Both structures start empty and are bounded. For older events, a {@link ConflictSearch} reads
 * storage, and its findings are added here.
 *
 * <p>So each structure has a boundary, a version above which it is complete. Members whose names
 * end in "Above" are such versions, not collections. For example, the stream is at version 1,000.
 * If {@link #eventsAbove} is 900, the index has the events 901–1,000. If {@code namesKnownAbove} is
 * 200, it has all names of the events 201–1,000, and any other name last occurred at 200 or below,
 * or never.
 */
final class EventIndex {
  /** How many names, and how many recent events, an index remembers. */
  record Limits(int names, int events) {}

  /** A type or a tag. */
  record Name(boolean isTag, String text) {
    static void forEach(String type, Set<String> tags, Consumer<Name> action) {
      action.accept(new Name(/* isTag= */ false, type));
      for (String tag : tags) {
        action.accept(new Name(/* isTag= */ true, tag));
      }
    }
  }

  /** An event without its payload. */
  record Entry(long version, String id, String type, Set<String> tags) {
    static Entry of(long version, EventData event) {
      return new Entry(version, event.id(), event.type(), event.tags());
    }
  }

  private final int maxNames;

  /** The last version of each name, ordered by version. */
  private final LinkedHashMap<Name, Long> lastVersions = new LinkedHashMap<>();

  /** Names that are not in the map do not occur above this version. */
  private long namesKnownAbove;

  /** A ring buffer of the recent events, indexed by version modulo its length. */
  private final @Nullable Entry[] recent;

  private final long versionAtStart;
  private long version;

  /** Whether names outlive the recent events. Set once a condition has needed older events. */
  private boolean keepsOldNames;

  /** Begins at the stream's present version, and knows nothing of the events up to there. */
  EventIndex(Limits limits, long version) {
    this.maxNames = limits.names();
    this.recent = new Entry[limits.events()];
    this.versionAtStart = version;
    this.namesKnownAbove = version;
    this.version = version;
  }

  void add(EventData event) {
    version++;
    recent[indexOf(version)] = Entry.of(version, event);
    Name.forEach(event.type(), event.tags(), name -> recordLastVersion(name, version));
  }

  private int indexOf(long eventVersion) {
    return (int) (eventVersion % recent.length);
  }

  private boolean isRecent(long eventVersion) {
    return eventVersion > version - recent.length;
  }

  /** Call it in version order. Evicts the oldest names if they are too many or too old. */
  private void recordLastVersion(Name name, long lastVersion) {
    lastVersions.remove(name); // So that put moves it to the end.
    lastVersions.put(name, lastVersion);
    for (Iterator<Long> oldest = lastVersions.values().iterator(); oldest.hasNext(); ) {
      long seenAt = oldest.next();
      boolean mayStay = keepsOldNames || isRecent(seenAt);
      if (lastVersions.size() <= maxNames && mayStay) {
        return;
      }
      namesKnownAbove = seenAt;
      oldest.remove();
    }
  }

  /**
   * Records that a condition covers the events after version {@code above}. If that version is
   * older than the recent events, old names are kept from now on, to save further searches.
   */
  void askedAbove(long above) {
    keepsOldNames |= !isRecent(above);
  }

  /** Extends the index backwards with the names that a search has seen, if that leaves no gap. */
  void addOlder(ConflictSearch search) {
    // The search has recorded all names of the events after this version, up to search.to().
    long searchBoundary = search.namesAbove();
    boolean leavesGap = search.to() < namesKnownAbove;
    boolean reachesFurtherBack = searchBoundary < namesKnownAbove;
    if (leavesGap || !reachesFurtherBack) {
      return;
    }
    Map<Name, Long> newer = new LinkedHashMap<>(lastVersions);
    List<Name> older = new ArrayList<>(search.names().keySet());
    Collections.reverse(older); // A search lists the highest version first.
    lastVersions.clear();
    namesKnownAbove = searchBoundary;
    older.forEach(name -> recordLastVersion(name, search.names().getOrDefault(name, 0L)));
    newer.forEach(this::recordLastVersion);
  }

  /** The version just before the oldest recent event. {@link #find} sees all events above it. */
  long eventsAbove() {
    return Math.max(versionAtStart, version - recent.length);
  }

  /** A version above which no event matches. */
  long lastPossible(EventQuery query) {
    long last = 0;
    for (EventQuery.Item item : query.items()) {
      last = Math.max(last, lastPossible(item));
    }
    return last;
  }

  /** An item needs any of its types, hence the maximum, and all its tags, hence the minimum. */
  private long lastPossible(EventQuery.Item item) {
    long ofTypes = item.types().isEmpty() ? version : 0;
    for (String type : item.types()) {
      ofTypes = Math.max(ofTypes, lastPossible(new Name(/* isTag= */ false, type)));
    }
    long last = ofTypes;
    for (String tag : item.tags()) {
      last = Math.min(last, lastPossible(new Name(/* isTag= */ true, tag)));
    }
    return last;
  }

  private long lastPossible(Name name) {
    return lastVersions.getOrDefault(name, namesKnownAbove);
  }

  /** The last recent event that matches, with {@code above < version <= to}. */
  Optional<Entry> find(EventQuery query, long above, long to) {
    for (long next = to; next > Math.max(above, eventsAbove()); next--) {
      Entry entry = recent[indexOf(next)];
      if (entry != null && query.matches(entry.type(), entry.tags())) {
        return Optional.of(entry);
      }
    }
    return Optional.empty();
  }
}
