// SPDX-License-Identifier: Apache-2.0
package io.holdfast.feed;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.criteria.ClassTypes;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the events of the feed that a reader receives. Each method narrows the filter further. If
 * one call has several values, an event must match one of them.
 *
 * <pre>{@code
 * FeedFilter.all().entityType("Order").eventType(OrderPlaced.class, OrderPaid.class).slices(0, 511)
 * }</pre>
 *
 * <p>A reader skips log rows whose summaries show that they cannot match. The events of a batch are
 * decoded or read from their stream only if the batch may contain an event that matches. Immutable.
 */
public final class FeedFilter {
  /**
   * The number of slices, which is the same as in Pekko. The hash of a persistence id determines
   * its slice.
   */
  public static final int NUMBER_OF_SLICES = 1024;

  private static final FeedFilter ALL =
      new FeedFilter(null, Set.of(), Set.of(), Set.of(), 0, NUMBER_OF_SLICES - 1, Set.of());

  private final @Nullable String entityType;
  private final Set<String> categories;
  private final Set<String> eventTypes;
  private final Set<String> tags;
  private final int minSlice;
  private final int maxSlice;
  private final Set<String> excepted;

  private FeedFilter(
      @Nullable String entityType,
      Set<String> categories,
      Set<String> eventTypes,
      Set<String> tags,
      int minSlice,
      int maxSlice,
      Set<String> excepted) {
    this.entityType = entityType;
    this.categories = categories;
    this.eventTypes = eventTypes;
    this.tags = tags;
    this.minSlice = minSlice;
    this.maxSlice = maxSlice;
    this.excepted = excepted;
  }

  /** A filter that every event of every stream matches. */
  public static FeedFilter all() {
    return ALL;
  }

  /**
   * Selects streams of a category: streams whose ids begin with the category, followed by {@code -}
   * or {@code |}. For example, {@code order} is the category of {@code order-17}, and of Pekko's
   * entities of type {@code order}.
   */
  public FeedFilter category(String... anyOf) {
    Set<String> wanted = narrowed("category", categories, anyOf);
    return new FeedFilter(entityType, wanted, eventTypes, tags, minSlice, maxSlice, excepted);
  }

  /**
   * Selects Pekko's entities of one type. Their ids consist of the type, a {@code |} and the
   * entity's id. An empty type selects ids without a {@code |}.
   */
  public FeedFilter entityType(String type) {
    requireNonNull(type, "type");
    if (type.indexOf('|') >= 0) {
      throw new IllegalArgumentException(
          "entity type '%s': no stream has it, because the type ends before the first '|'; give only the part before it"
              .formatted(type));
    }
    if (entityType != null && !entityType.equals(type)) {
      throw new IllegalArgumentException(
          "entity type '%s': the filter asks for '%s' already".formatted(type, entityType));
    }
    return new FeedFilter(type, categories, eventTypes, tags, minSlice, maxSlice, excepted);
  }

  /**
   * Selects events of one of these classes or their subtypes. The event store that gets the filter
   * looks up their names in its serializer, and rejects a class without one. Until then, {@link
   * #eventTypes} has placeholders, and {@link #includes} may throw.
   *
   * @throws IllegalArgumentException if the filter selects types already
   */
  public FeedFilter eventType(Class<?> first, Class<?>... more) {
    return eventType(ClassTypes.placeholders(first, more));
  }

  /**
   * Selects events of a type. For events of an event store, this is the logical type name, as it is
   * stored or as upcasters convert it; Pekko's queries know only the stored one. For events of
   * other persistent actors, it is the manifest of their event adapter, or otherwise the manifest
   * of their serializer.
   */
  public FeedFilter eventType(String... anyOf) {
    Set<String> given = narrowed("event type", Set.of(), anyOf);
    if (!eventTypes.isEmpty()
        && Stream.concat(eventTypes.stream(), given.stream()).anyMatch(ClassTypes::isPlaceholder)) {
      throw new IllegalArgumentException(
          "event type %s: the filter asks for %s already; with classes, call eventType only once"
              .formatted(given, eventTypes));
    }
    Set<String> wanted = narrowed("event type", eventTypes, anyOf);
    return new FeedFilter(entityType, categories, wanted, tags, minSlice, maxSlice, excepted);
  }

  /**
   * Leaves out all events of a stream, so that a reader can continue past a damaged one. The
   * reader's offsets pass these events, so it does not get them after a repair.
   */
  public FeedFilter exceptStream(String streamId) {
    Set<String> more = new HashSet<>(excepted);
    more.add(requireNonNull(streamId, "streamId"));
    return new FeedFilter(entityType, categories, eventTypes, tags, minSlice, maxSlice, more);
  }

  /** The types that this filter asks for; empty for any type. */
  public Set<String> eventTypes() {
    return Set.copyOf(eventTypes);
  }

  /**
   * The conditions other than slices, by the names of their methods, such as {@code
   * {tag=[urgent]}}. Names and values are sorted.
   */
  public Map<String, Set<String>> conditions() {
    Map<String, Set<String>> all = new TreeMap<>();
    all.put("entityType", entityType == null ? Set.of() : Set.of(entityType));
    all.put("category", new TreeSet<>(categories));
    all.put("eventType", new TreeSet<>(eventTypes));
    all.put("tag", new TreeSet<>(tags));
    all.put("exceptStream", new TreeSet<>(excepted));
    all.values().removeIf(Set::isEmpty);
    return all;
  }

  /** This filter without its condition on types. */
  public FeedFilter anyEventType() {
    return new FeedFilter(entityType, categories, Set.of(), tags, minSlice, maxSlice, excepted);
  }

  /** The slices that this filter asks for. */
  public SliceRange sliceRange() {
    return new SliceRange(minSlice, maxSlice);
  }

  /** Selects events that have a tag. */
  public FeedFilter tag(String... anyOf) {
    Set<String> wanted = narrowed("tag", tags, anyOf);
    return new FeedFilter(entityType, categories, eventTypes, wanted, minSlice, maxSlice, excepted);
  }

  /**
   * Selects streams in a range of slices, so that several readers can share the work.
   *
   * @param min the lowest slice, from 0
   * @param max the highest slice, inclusive, up to 1,023
   */
  public FeedFilter slices(int min, int max) {
    if (min < 0 || min > max || max >= NUMBER_OF_SLICES) {
      throw new IllegalArgumentException(
          "slices %s to %s: must be a range within 0 to %s"
              .formatted(min, max, NUMBER_OF_SLICES - 1));
    }
    int low = Math.max(min, minSlice);
    int high = Math.min(max, maxSlice);
    if (low > high) {
      throw new IllegalArgumentException(
          "slices %s to %s: none of them is among %s to %s, which the filter asks for already"
              .formatted(min, max, minSlice, maxSlice));
    }
    return new FeedFilter(entityType, categories, eventTypes, tags, low, high, excepted);
  }

  private static Set<String> narrowed(String what, Set<String> before, String... anyOf) {
    requireNonNull(anyOf, "anyOf");
    if (Arrays.asList(anyOf).contains(null)) {
      throw new NullPointerException("anyOf: a %s is null".formatted(what));
    }
    if (anyOf.length == 0 || Arrays.stream(anyOf).anyMatch(String::isEmpty)) {
      throw new IllegalArgumentException(
          "%s %s: name at least one, and none that is empty"
              .formatted(what, Arrays.toString(anyOf)));
    }
    Set<String> wanted = Set.copyOf(Arrays.asList(anyOf));
    if (before.isEmpty()) {
      return wanted;
    }
    Set<String> both = wanted.stream().filter(before::contains).collect(Collectors.toSet());
    if (both.isEmpty()) {
      throw new IllegalArgumentException(
          "%s %s: none of them is among %s, which the filter asks for already"
              .formatted(what, wanted, before));
    }
    return both;
  }

  /**
   * A range of slices.
   *
   * @param min the lowest slice, from 0
   * @param max the highest slice, inclusive
   */
  public record SliceRange(int min, int max) {}

  /**
   * Divides all slices into ranges of equal length.
   *
   * @param ranges the number of ranges; a divisor of 1,024
   */
  public static List<SliceRange> sliceRanges(int ranges) {
    if (ranges < 1 || NUMBER_OF_SLICES % ranges != 0) {
      throw new IllegalArgumentException(
          "%s ranges of slices: must be a divisor of %s".formatted(ranges, NUMBER_OF_SLICES));
    }
    int length = NUMBER_OF_SLICES / ranges;
    return IntStream.range(0, ranges)
        .mapToObj(range -> new SliceRange(range * length, (range + 1) * length - 1))
        .toList();
  }

  /** The slice of a stream, from 0 to 1,023, calculated as in Pekko. */
  public static int sliceOf(String persistenceId) {
    return Math.abs(persistenceId.hashCode() % NUMBER_OF_SLICES);
  }

  /** Whether any event of the stream can match. */
  public boolean includesStream(String persistenceId) {
    int slice = sliceOf(persistenceId);
    return slice >= minSlice
        && slice <= maxSlice
        && !excepted.contains(persistenceId)
        && (entityType == null || entityType.equals(entityTypeOf(persistenceId)))
        && (categories.isEmpty()
            || categories.stream().anyMatch(category -> isOf(category, persistenceId)));
  }

  /**
   * The type of Pekko's entity with this persistence id: the string before the first {@code |}, or
   * an empty string if there is none. This method accepts every id, while Pekko's {@code
   * extractEntityType} throws an exception for some, such as {@code a|b|}.
   */
  public static String entityTypeOf(String persistenceId) {
    return persistenceId.substring(0, Math.max(0, persistenceId.indexOf('|')));
  }

  private static boolean isOf(String category, String persistenceId) {
    int length = category.length();
    return persistenceId.length() > length
        && (persistenceId.charAt(length) == '-' || persistenceId.charAt(length) == '|')
        && persistenceId.startsWith(category);
  }

  /**
   * Whether an event matches.
   *
   * @throws IllegalStateException if the answer depends on a class, whose name only a store knows
   */
  public boolean includes(String persistenceId, String eventType, Set<String> eventTags) {
    return mayInclude(persistenceId, Collections.singleton(eventType), eventTags);
  }

  /**
   * Whether a batch with these event types and tags may contain an event that matches.
   *
   * @throws IllegalStateException as {@link #includes} does
   */
  public boolean mayInclude(
      String persistenceId, Set<String> typesInBatch, Set<String> tagsInBatch) {
    if (!includesStream(persistenceId) || !isAny(tags, tagsInBatch)) {
      return false;
    } else if (isAny(eventTypes, typesInBatch)) {
      return true;
    }
    ClassTypes.requireNames(eventTypes);
    return false;
  }

  private static boolean isAny(Set<String> wanted, Set<String> found) {
    return wanted.isEmpty() || !Collections.disjoint(wanted, found);
  }
}
