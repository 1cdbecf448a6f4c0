// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Selects the events that belong to one event: its cause, the events that it caused directly or
 * indirectly, and all events with its {@code correlationId}. As in {@link EventMetadata#causedBy},
 * an event without a {@code correlationId} begins a conversation, whose id is the event's own id.
 * Not thread-safe.
 */
final class Conversation {
  private static final int MAX_EVENTS = 200;

  /** The highest possible {@code max-id-length}. */
  private static final int MAX_ID_LENGTH = 10_000;

  private static final long MAX_WAITING_CHARACTERS = 8 << 20;

  // Flags in a cursor. No hash looks like them.
  private static final String FORGOTTEN = "-";
  private static final String ANOTHER_PASS = "_";

  private final @Nullable String causeId;
  private final String correlationId;

  /** The hashes of the ids whose effects belong here. They are short enough for a cursor. */
  private final Set<String> ids = new HashSet<>();

  /** Events whose cause may still come, by the hash of its id. */
  private final Map<String, List<Link>> waiting = new HashMap<>();

  private long waitingCharacters;
  private final Map<EventPosition, Link> links = new LinkedHashMap<>();
  private boolean isFull;

  /** Whether this pass over the events has let go of one whose cause might still come. */
  private boolean hasForgotten;

  /** Whether an event was found after that. Its effects may be among the forgotten ones. */
  private boolean needsAnotherPass;

  /** An event without its payload. */
  record Link(
      EventPosition position,
      String id,
      String type,
      long timestamp,
      @Nullable Instant time,
      @Nullable String causationId,
      @Nullable String correlationId) {
    static Link of(StreamDomainEvent<?> event) {
      return new Link(
          new EventPosition(event.streamId(), event.version()),
          event.id(),
          event.type(),
          event.timestamp(),
          EventJson.ownTime(event),
          shortened(event.metadata().causationId()),
          shortened(event.metadata().correlationId()));
    }

    /** Longer than any event's id. Many long ones would take much memory. */
    private static @Nullable String shortened(@Nullable String id) {
      return id == null || id.length() <= MAX_ID_LENGTH ? id : id.substring(0, MAX_ID_LENGTH);
    }
  }

  /**
   * Selects the event with an id, and all events that have this id as their cause, as their {@code
   * correlationId}, or as that of their transaction.
   */
  Conversation(String id) {
    this.causeId = null;
    this.correlationId = id;
    ids.add(hash(id));
  }

  Conversation(StreamDomainEvent<?> event) {
    Link first = Link.of(event);
    this.causeId = first.causationId();
    this.correlationId = first.correlationId() == null ? first.id() : first.correlationId();
    add(first);
  }

  /**
   * Takes the event if it belongs here. An effect may come before its cause, as when clocks differ.
   */
  void offer(StreamDomainEvent<?> event) {
    Link link = Link.of(event);
    boolean isOfTransaction = correlationId.equals(Objects.toString(event.transactionId(), ""));
    if (isOfTransaction || includes(link)) {
      take(link);
    } else if (link.causationId() != null && waitingCharacters < MAX_WAITING_CHARACTERS) {
      waiting.computeIfAbsent(hash(link.causationId()), first -> new ArrayList<>()).add(link);
      waitingCharacters += link.toString().length();
    } else {
      hasForgotten |= link.causationId() != null;
    }
  }

  private void take(Link link) {
    if (links.containsKey(link.position())) {
      return;
    }
    if (links.size() < MAX_EVENTS) {
      add(link);
    } else {
      isFull = true;
    }
  }

  private boolean includes(Link link) {
    return correlationId.equals(link.correlationId())
        || correlationId.equals(link.id())
        || link.id().equals(causeId)
        || (link.causationId() != null && ids.contains(hash(link.causationId())));
  }

  private void add(Link link) {
    links.put(link.position(), link);
    String id = hash(link.id());
    needsAnotherPass |= ids.add(id) && hasForgotten;
    Objects.requireNonNullElse(waiting.remove(id), List.<Link>of()).forEach(this::take);
  }

  private static String hash(String id) {
    return Long.toUnsignedString(
        UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits(),
        Character.MAX_RADIX);
  }

  /** Stands for the events found so far, so that the next request finds their effects. */
  String found() {
    List<String> parts = new ArrayList<>(ids);
    if (hasForgotten || !waiting.isEmpty()) {
      parts.add(FORGOTTEN);
    }
    if (needsAnotherPass) {
      parts.add(ANOTHER_PASS);
    }
    return String.join(".", parts);
  }

  /**
   * Whether all events must be offered again. Only a pass that has found a new event needs that.
   */
  boolean needsAnotherPass() {
    return needsAnotherPass;
  }

  void beginPass() {
    waiting.clear();
    waitingCharacters = 0;
    hasForgotten = false;
    needsAnotherPass = false;
  }

  /** Takes the result of {@link #found}. */
  void continueAfter(String found) {
    ids.addAll(List.of(found.split("\\.", MAX_EVENTS + 3)));
    hasForgotten = ids.remove(FORGOTTEN);
    needsAnotherPass = ids.remove(ANOTHER_PASS);
  }

  /** Whether there are more events than this class takes. */
  boolean isFull() {
    return isFull || ids.size() > MAX_EVENTS + 1;
  }

  /** The events found, the oldest first. */
  List<Link> links() {
    return links.values().stream().sorted(Comparator.comparingLong(Link::timestamp)).toList();
  }
}
