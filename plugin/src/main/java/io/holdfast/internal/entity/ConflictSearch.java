// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.internal.entity.EventIndex.Entry;
import io.holdfast.internal.entity.EventIndex.Name;
import io.holdfast.serialization.EventData;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Searches stored events backwards for one that violates an append's condition "no event matches".
 * For example, the condition covers the events after 20, and the {@link EventIndex} knows only
 * those after 900. The search visits 900 ({@code to}) down to 21 ({@code above} is 20), up to the
 * first match. It also records the names, the types and tags, that it sees. The index takes them
 * over, so the next append may need no search. Used by one thread at a time.
 */
public final class ConflictSearch {
  /**
   * The result of a search for a condition.
   *
   * @param to the search has covered all events up to this version
   * @param last the last of them that matches; {@code null} if none does
   */
  public record Result(long to, @Nullable Entry last) {
    public static final Result NONE = new Result(0, null);
  }

  private final EventQuery query;
  private final long above;
  private final long to;
  private final long streamVersion;
  private final int maxNames;

  /** The names that were recorded, with their last versions; the highest version comes first. */
  private final Map<Name, Long> names = new LinkedHashMap<>();

  /** The names of all events above this version, up to {@link #to}, were recorded. */
  private long recordedAbove;

  private boolean isFull;
  private @Nullable Entry found;

  /** The index has ruled out the events above {@code to}, so the result covers them, too. */
  ConflictSearch(EventQuery query, long above, long to, long streamVersion, int maxNames) {
    this.query = query;
    this.above = above;
    this.to = to;
    this.streamVersion = streamVersion;
    this.maxNames = maxNames;
    this.recordedAbove = to;
  }

  /** Searches events in memory. */
  public void in(LongFunction<EventData> events) {
    boolean more = true;
    for (long next = to; more && next > above; next--) {
      EventData event = events.apply(next);
      more = visit(next, event.id(), event.type(), event.tags());
    }
  }

  /** Looks at the next event, from {@link #to} down. Returns whether to go on. */
  boolean visit(long eventVersion, String id, String type, Set<String> tags) {
    recordNames(eventVersion, type, tags);
    if (query.matches(type, tags)) {
      found = new Entry(eventVersion, id, type, tags);
    }
    return found == null;
  }

  private void recordNames(long eventVersion, String type, Set<String> tags) {
    isFull |= names.size() + tags.size() >= maxNames; // The type needs room, too.
    if (!isFull) {
      Name.forEach(type, tags, name -> names.putIfAbsent(name, eventVersion));
      recordedAbove = eventVersion - 1;
    }
  }

  /** The result, after the whole range or an event that matches. */
  public Result result() {
    return new Result(streamVersion, found);
  }

  Map<Name, Long> names() {
    return names;
  }

  /** Names that were not recorded do not occur between this version and {@link #to}. */
  long namesAbove() {
    boolean hasStoppedEarly = isFull || found != null;
    return hasStoppedEarly ? recordedAbove : above;
  }

  long above() {
    return above;
  }

  long to() {
    return to;
  }
}
