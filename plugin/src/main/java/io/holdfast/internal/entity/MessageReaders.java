// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.internal.errors.OnceEach;
import io.holdfast.internal.memory.RecentEntries;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.EventSerializer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The serializers of a node's event stores, which check the messages that its actors send to the
 * same streams. An event is unreadable if some of them know its type, and none of those can read
 * it. It also warns if two of them give one type name to different classes. Thread-safe.
 */
public final class MessageReaders {
  private static final Logger LOG = LoggerFactory.getLogger(MessageReaders.class);

  /** Bounds the memory if an application keeps starting stores with new serializers. */
  private static final int MAX_READERS = 64;

  /** The checks of one serializer. No method throws or blocks. */
  public interface Reader {
    /** Whether it should be able to read the event. */
    boolean knows(EventData event);

    /** Why it cannot read an event that it knows. */
    Optional<String> problem(EventData event);

    /** Why its store would not append the event in plaintext. It need not know the event. */
    Optional<String> leak(EventData event);

    /** The condition with all stored types that its upcasters may turn into the named ones. */
    ExpectedVersion widened(ExpectedVersion condition);
  }

  @GuardedBy("this")
  private final Map<Object, Reader> bySerializer = new RecentEntries<>(MAX_READERS);

  /** The name of the first class of each type. */
  @GuardedBy("this")
  private final Map<String, String> classNames = new HashMap<>();

  private final OnceEach ambiguousTypes = new OnceEach();

  private volatile List<Reader> readers = List.of();

  MessageReaders() {}

  public synchronized void add(EventSerializer serializer, Reader reader) {
    serializer.payloadClasses().forEach(this::warnIfAmbiguous);
    bySerializer.putIfAbsent(serializer, reader);
    readers = List.copyOf(bySerializer.values());
  }

  /** It cannot be refused: the classes may be two forms of the same event. */
  private synchronized void warnIfAmbiguous(String type, Class<?> payloadClass) {
    String first = classNames.computeIfAbsent(type, any -> payloadClass.getName());
    if (!first.equals(payloadClass.getName()) && ambiguousTypes.isFirst(type)) {
      LOG.warn(
          "The event type '{}' is ambiguous: two stores on one keyspace read it as {} and as {}. A subscription or a read of the feed gets the events of both as its own class, even if it filters by that class. Add entityType(…) to its filter, or register the classes under different names before they have events",
          type,
          first,
          payloadClass.getName());
    }
  }

  /** The condition to send. A stream knows only stored types, and would miss upcast events. */
  ExpectedVersion widened(ExpectedVersion condition) {
    ExpectedVersion widened = condition;
    for (Reader reader : readers) {
      widened = reader.widened(widened);
    }
    return widened;
  }

  /** The reason to reject an append, if any. */
  Optional<String> check(List<EventData> events) {
    return first(events, this::problem);
  }

  /** Any store can append an event of a type that none knows, so then all judge its subject. */
  private Optional<String> problem(EventData event) {
    List<Reader> knowing = readers.stream().filter(reader -> reader.knows(event)).toList();
    return unreadable(knowing, event)
        .or(() -> first(knowing.isEmpty() ? readers : knowing, reader -> reader.leak(event)));
  }

  private static Optional<String> unreadable(List<Reader> knowing, EventData event) {
    Optional<String> problem = Optional.empty();
    for (Reader reader : knowing) {
      problem = reader.problem(event);
      if (problem.isEmpty()) {
        break;
      }
    }
    return problem;
  }

  private static <T> Optional<String> first(List<T> items, Function<T, Optional<String>> problem) {
    return items.stream().map(problem).flatMap(Optional::stream).findFirst();
  }
}
