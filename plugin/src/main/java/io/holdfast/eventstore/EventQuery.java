// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.criteria.ClassTypes;
import io.holdfast.internal.serialization.Utf8Strings;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects events of a stream by their types and tags. This is the query defined in the
 * specification for <a href="https://dcb.events/specification/">dynamic consistency boundaries</a>
 * (DCB). Immutable.
 *
 * <pre>{@code
 * EventQuery.types(CourseDefined.class, CourseCapacityChanged.class).withTags("course:c1")
 *     .or(EventQuery.types(StudentSubscribedToCourse.class).withTags("student:s7"))
 * }</pre>
 *
 * <p>In an {@link EventStore}, a type selects the events that were stored with it, and those that
 * an {@link io.holdfast.serialization.Upcaster} converts to it. The stream protocol knows only
 * stored types.
 *
 * @param items an event matches the query if it matches at least one of them
 */
public record EventQuery(List<Item> items) {
  private static final EventQuery ALL = new EventQuery(List.of(new Item(Set.of(), Set.of())));

  /**
   * An event matches if its type is one of the types and if it has all of the tags.
   *
   * @param types empty for any type
   * @param tags empty for any tags
   */
  public record Item(Set<String> types, Set<String> tags) {
    public Item {
      types = checked("types", types);
      tags = checked("tags", tags);
    }

    private static Set<String> checked(String what, Set<String> names) {
      requireNonNull(names, what);
      for (String name : names) {
        if (Utf8Strings.checked(what, requireNonNull(name, what + ": one of them")).isEmpty()) {
          throw new IllegalArgumentException("%s %s: one of them is empty".formatted(what, names));
        }
      }
      return Set.copyOf(names);
    }

    boolean matches(String type, Set<String> eventTags) {
      return (types.isEmpty() || types.contains(type)) && eventTags.containsAll(tags);
    }

    private boolean isAll() {
      return types.isEmpty() && tags.isEmpty();
    }

    @Override
    public String toString() {
      if (isAll()) {
        return "of any type";
      }
      String ofTypes =
          types.isEmpty() ? "" : "of type " + String.join(" or ", new TreeSet<>(types));
      String withTags =
          tags.isEmpty() ? "" : "with tag " + String.join(" and ", new TreeSet<>(tags));
      return (ofTypes + " " + withTags).strip();
    }
  }

  public EventQuery {
    items = List.copyOf(requireNonNull(items, "items"));
    if (items.isEmpty()) {
      throw new IllegalArgumentException(
          "a query without items; use EventQuery.all() to select all events");
    }
  }

  /** Selects all events. */
  public static EventQuery all() {
    return ALL;
  }

  /**
   * Selects events of one of these classes or their subtypes. The store that gets the query looks
   * up their names in its serializer, and rejects a class without one. Until then, {@link
   * Item#types} has placeholders, and {@link #matches} may throw.
   */
  public static EventQuery types(Class<?> first, Class<?>... more) {
    return types(ClassTypes.placeholders(first, more));
  }

  /**
   * Selects events by their type names. Use it for types without a class, and in the stream
   * protocol.
   */
  public static EventQuery types(String... anyOf) {
    return new EventQuery(List.of(new Item(named("anyOf", anyOf), Set.of())));
  }

  /** Selects events that have all of these tags. */
  public static EventQuery tags(String... allOf) {
    return all().withTags(allOf);
  }

  /** Selects those events of this query that also have all of these tags. */
  public EventQuery withTags(String... allOf) {
    Set<String> more = named("allOf", allOf);
    return new EventQuery(
        items.stream().map(item -> new Item(item.types(), union(item.tags(), more))).toList());
  }

  /** Selects the events that match this query or another one. */
  public EventQuery or(EventQuery other) {
    return new EventQuery(
        Stream.concat(items.stream(), requireNonNull(other, "other").items.stream())
            .distinct()
            .toList());
  }

  private static Set<String> named(String argument, String... names) {
    Set<String> different = new HashSet<>(Arrays.asList(requireNonNull(names, argument)));
    if (different.isEmpty()) {
      throw new IllegalArgumentException(
          "%s is empty; use EventQuery.all() to select all events".formatted(argument));
    }
    return different;
  }

  private static Set<String> union(Set<String> some, Set<String> more) {
    Set<String> all = new HashSet<>(some);
    all.addAll(more);
    return all;
  }

  /**
   * Whether an event with this type and these tags matches.
   *
   * @throws IllegalStateException if the answer depends on a class, whose name only a store knows
   */
  public boolean matches(String type, Set<String> tags) {
    for (Item item : items) {
      if (item.matches(type, tags)) {
        return true;
      }
    }
    // No name matches, so only a class could.
    for (Item item : items) {
      if (tags.containsAll(item.tags())) {
        ClassTypes.requireNames(item.types());
      }
    }
    return false;
  }

  /** Whether every event matches. */
  public boolean isAll() {
    return items.stream().anyMatch(Item::isAll);
  }

  @Override
  public String toString() {
    return items.stream().map(Item::toString).collect(Collectors.joining(", or "));
  }
}
