// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.internal.serialization.EncryptedForms;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.TypeChange;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Filters events by their type after upcasting. Storage can filter only by the stored type, so this
 * class widens the reader's query to all types that an upcaster may turn into a wanted one. It then
 * decodes those events, and drops the unwanted results. Immutable.
 *
 * <p>Each upcaster declares the types that it produces, in a {@link TypeChange}.
 *
 * <p>An upcaster may also split an event into <em>parts</em>, such as Ordered into Created and
 * Paid. A reader of the stored type, Ordered, gets both. A reader of Paid gets only that part.
 */
public final class TypeSelection {
  private final List<TypeChange> changes;
  private final EventQuery wanted;

  /** The wanted types, and those whose upcasters declare that they produce one of them. */
  private final EventQuery stored;

  private final boolean isWider;

  public TypeSelection(List<TypeChange> changes, EventQuery wanted) {
    this.changes = changes;
    this.wanted = wanted;
    boolean mayWiden = !changes.isEmpty() && !wanted.isAll();
    this.stored = mayWiden ? widened(changes, wanted) : wanted;
    this.isWider = mayWiden && !stored.equals(wanted);
  }

  public static TypeSelection of(List<TypeChange> changes, FeedFilter filter) {
    return new TypeSelection(
        changes, new EventQuery(List.of(new EventQuery.Item(filter.eventTypes(), Set.of()))));
  }

  private static EventQuery widened(List<TypeChange> changes, EventQuery query) {
    return new EventQuery(
        query.items().stream()
            .map(item ->
                item.types().isEmpty()
                    ? item
                    : new EventQuery.Item(sources(changes, item.types()), item.tags()))
            .toList());
  }

  /** The given types, and all types that upcasters turn into one of them in any number of steps. */
  public static Set<String> sources(List<TypeChange> changes, Set<String> types) {
    Set<String> sources = new HashSet<>(types);
    int known;
    do {
      known = sources.size();
      for (TypeChange change : changes) {
        if (!Collections.disjoint(change.produces(), sources)) {
          sources.add(change.type());
        }
      }
    } while (sources.size() > known);
    sources.remove(""); // No event has it, and no query may.
    return sources;
  }

  /** Whether storage returns events that may not be wanted. */
  public boolean isWider() {
    return isWider;
  }

  /** The query for storage. */
  public EventQuery stored() {
    return stored;
  }

  /** The filter for storage. Takes the filter from which {@link #of} has made this selection. */
  public FeedFilter stored(FeedFilter filter) {
    return isWider
        ? filter.anyEventType().eventType(stored.items().get(0).types().toArray(String[]::new))
        : filter;
  }

  /** Whether the reader's own query matches the event as it is stored. All its parts are wanted. */
  private boolean isNamed(EventData event) {
    return wanted.matches(event.type(), event.tags());
  }

  /** Whether an upcaster applies to the event, judging by its type and schema version. */
  private boolean mayChange(EventData event) {
    int version = EncryptedForms.jsonVersion(event.payload()); // 0 if it is not JSON
    for (TypeChange change : changes) {
      if (change.type().equals(event.type())
          && (version == 0 || version == change.schemaVersion())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Decodes an event that storage has selected, and returns its wanted parts. An erased event is
   * wanted if its type is declared to become a wanted one.
   *
   * @param ready a codec that has the event's encryption keys
   * @throws UnreadableEventException as {@link EventCodec#decode} does
   */
  public List<StreamDomainEvent<?>> decode(
      EventCodec ready, String streamId, VersionedEvent event, @Nullable FeedOffset offset) {
    EventData data = event.event().data();
    if (!isWider || isNamed(data)) {
      return ready.decode(streamId, event, offset);
    } else if (!stored.matches(data.type(), data.tags()) || !mayChange(data)) {
      return List.of();
    }
    return ready.decode(streamId, event, offset).stream()
        .filter(part ->
            part.payload() instanceof ErasedPayload || wanted.matches(part.type(), part.tags()))
        .toList();
  }

  /** Whether an event that storage has selected is wanted, or cannot be read to find out. */
  public boolean includes(EventCodec ready, String streamId, VersionedEvent event) {
    try {
      return isNamed(event.event().data()) || !decode(ready, streamId, event, null).isEmpty();
    } catch (UnreadableEventException unreadable) {
      return true;
    }
  }
}
