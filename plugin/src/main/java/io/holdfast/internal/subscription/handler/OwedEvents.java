// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import io.holdfast.feed.ParkedEvent;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/**
 * Events that a handler's offset has passed, but whose effects its database lacks. An {@link
 * OwedAnnotation} stores them. Immutable.
 */
public final class OwedEvents {
  public static final OwedEvents NONE = new OwedEvents(new TreeMap<>());

  /** No set is empty. Copies share the sets that they do not change. */
  private final SortedMap<String, NavigableSet<Long>> versions;

  private OwedEvents(SortedMap<String, NavigableSet<Long>> versions) {
    this.versions = versions;
  }

  public static OwedEvents of(String stream, long version) {
    return of(Map.of(stream, Set.of(version)));
  }

  public static OwedEvents of(List<ParkedEvent> rows) {
    SortedMap<String, NavigableSet<Long>> all = new TreeMap<>();
    for (ParkedEvent row : rows) {
      all.computeIfAbsent(row.streamId(), stream -> new TreeSet<>()).add(row.version());
    }
    return new OwedEvents(all);
  }

  public static OwedEvents of(Map<String, ? extends Set<Long>> byStream) {
    SortedMap<String, NavigableSet<Long>> all = new TreeMap<>();
    byStream.forEach((stream, listed) -> all.put(stream, new TreeSet<>(listed)));
    all.values().removeIf(Set::isEmpty);
    return new OwedEvents(all);
  }

  public boolean isEmpty() {
    return versions.isEmpty();
  }

  int size() {
    return versions.values().stream().mapToInt(Set::size).sum();
  }

  public Map<String, Set<Long>> byStream() {
    return Collections.unmodifiableMap(versions);
  }

  public List<String> streams() {
    return List.copyOf(versions.keySet());
  }

  public NavigableSet<Long> versionsOf(String stream) {
    return versions.getOrDefault(stream, Collections.emptyNavigableSet());
  }

  public boolean has(String stream, long version) {
    return versionsOf(stream).contains(version);
  }

  public OwedEvents plus(OwedEvents others) {
    return combine(others, Set::addAll);
  }

  public OwedEvents minus(OwedEvents others) {
    return combine(others, Set::removeAll);
  }

  private OwedEvents combine(OwedEvents others, BiConsumer<Set<Long>, Set<Long>> change) {
    if (others.isEmpty()) {
      return this;
    }
    SortedMap<String, NavigableSet<Long>> all = new TreeMap<>(versions);
    for (String stream : others.streams()) {
      NavigableSet<Long> listed = new TreeSet<>(versionsOf(stream));
      change.accept(listed, others.versionsOf(stream));
      if (listed.isEmpty()) {
        all.remove(stream);
      } else {
        all.put(stream, listed);
      }
    }
    return new OwedEvents(all);
  }

  public OwedEvents filter(BiPredicate<String, Long> isKept) {
    SortedMap<String, NavigableSet<Long>> kept = of(versions).versions;
    kept.forEach((stream, listed) -> listed.removeIf(version -> !isKept.test(stream, version)));
    kept.values().removeIf(Set::isEmpty);
    return new OwedEvents(kept);
  }
}
