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
 * A search in a stream's stored events for the last one that matches a query. It also notes the
 * types and tags that it sees, for the {@link EventIndex}. Used by one thread at a time.
 */
public final class EventSearch {
  /**
   * The result of a search for a condition.
   *
   * @param to the search has covered all events up to this version
   * @param last the last of them that matches; {@code null} if none does
   */
  public record Result(long to, @Nullable Entry last) {
    /** Nothing has been searched. */
    public static final Result NONE = new Result(0, null);
  }

  private final EventQuery query;
  private final long above;
  private final long to;
  private final long version;
  private final int maxNames;

  /** The names that were noted, with their last versions; the highest version comes first. */
  private final Map<Name, Long> names = new LinkedHashMap<>();

  /** The names of all events between this version and the beginning of the search were noted. */
  private long namesAbove;

  private boolean isFull;
  private @Nullable Entry found;

  /**
   * @param above the version above which to search
   * @param to the version at which to begin
   * @param version the stream's version; no event above {@code to} matches
   * @param maxNames the maximum number of names to note
   */
  EventSearch(EventQuery query, long above, long to, long version, int maxNames) {
    this.query = query;
    this.above = above;
    this.to = to;
    this.version = version;
    this.maxNames = maxNames;
    this.namesAbove = to;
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
    note(eventVersion, type, tags);
    if (query.matches(type, tags)) {
      found = new Entry(eventVersion, id, type, tags);
    }
    return found == null;
  }

  private void note(long eventVersion, String type, Set<String> tags) {
    isFull |= names.size() + tags.size() >= maxNames;
    if (!isFull) {
      Name.forEach(type, tags, name -> names.putIfAbsent(name, eventVersion));
      namesAbove = eventVersion - 1;
    }
  }

  /** The result, after the whole range or an event that matches. */
  public Result result() {
    return new Result(version, found);
  }

  Map<Name, Long> names() {
    return names;
  }

  /** Names that were not noted do not occur between this version and {@link #to}. */
  long namesAbove() {
    return isFull || found != null ? namesAbove : above;
  }

  long above() {
    return above;
  }

  long to() {
    return to;
  }
}
