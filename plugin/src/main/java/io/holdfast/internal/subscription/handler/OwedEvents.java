// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.feed.ParkedEvent;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * A note in the offset that a transactional handler stores: "the offset has passed these events,
 * but the database lacks their effects". The transaction that passes a parked event adds it, and
 * the one that applies it takes it out. So each backup of the database says what it is owed.
 * Immutable.
 *
 * <p>For example, {@code 4#owed:n,a:7-9:12,b:1/X} is the offset {@code 4/X}, with events 7–9 and 12
 * of stream "a", and event 1 of "b". Streams are URL-encoded. With {@code u} in place of {@code n},
 * the offset is {@code X}. Earlier releases skip the note as a comment of the {@link OffsetText}. A
 * {@link Receipt} may follow it.
 */
public final class OwedEvents {
  public static final OwedEvents NONE = new OwedEvents(new TreeMap<>());

  /** Handlers expect offsets of "some thousand characters". */
  public static final int MAX_LENGTH = 3_000;

  /** Each transaction copies the note. {@code parkStream} never parks more than this. */
  private static final int MAX_EVENTS = 10_000;

  private static final Pattern NOTED =
      Pattern.compile("(?<head>[^/]*)#owed:(?<form>[nu]),(?<streams>[^/]*)/(?<offset>.*)");

  /** No set is empty. */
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

  public static OwedEvents in(Optional<String> stored) {
    Matcher noted = NOTED.matcher(Receipt.without(stored).orElse(""));
    if (!noted.matches()) {
      return NONE;
    }
    SortedMap<String, NavigableSet<Long>> found = new TreeMap<>();
    for (String stream : noted.group("streams").split(",", -1)) {
      String[] fields = stream.split(":", -1);
      NavigableSet<Long> listed = new TreeSet<>();
      for (int i = 1; i < fields.length; i++) {
        String[] ends = fields[i].split("-", -1);
        LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]))
            .forEach(listed::add);
      }
      found.put(URLDecoder.decode(fields[0], UTF_8), listed);
    }
    return new OwedEvents(found);
  }

  /** The offset without this note, and without a receipt. */
  public static Optional<String> withoutNotes(Optional<String> stored) {
    Optional<String> offset = Receipt.without(stored);
    Matcher noted = NOTED.matcher(offset.orElse(""));
    if (!noted.matches()) {
      return offset;
    }
    String head = noted.group("form").equals("n") ? noted.group("head") + "/" : "";
    return Optional.of(head + noted.group("offset"));
  }

  /** Adds this note to an offset that has none. A note must follow a number of instances. */
  public String addTo(String offset, int instances) {
    if (isEmpty()) {
      return offset;
    } else if (OffsetText.parse(Optional.of(offset)).instances() == OffsetText.ANY) {
      return "%s#owed:u,%s/%s".formatted(instances, text(), offset);
    }
    int slash = offset.indexOf('/');
    return "%s#owed:n,%s%s".formatted(offset.substring(0, slash), text(), offset.substring(slash));
  }

  private String text() {
    StringJoiner text = new StringJoiner(",");
    versions.forEach((stream, listed) -> text.add(URLEncoder.encode(stream, UTF_8) + runs(listed)));
    return text.toString();
  }

  private static String runs(NavigableSet<Long> listed) {
    StringBuilder text = new StringBuilder();
    for (long version : listed) {
      if (!listed.contains(version - 1)) {
        text.append(':').append(version);
      } else if (!listed.contains(version + 1)) {
        text.append('-').append(version);
      }
    }
    return text.toString();
  }

  public boolean isEmpty() {
    return versions.isEmpty();
  }

  /** Whether an offset has room for this note. One event always fits, however long its id is. */
  public boolean fits() {
    int events = versions.values().stream().mapToInt(Set::size).sum();
    return events <= 1 || (events <= MAX_EVENTS && text().length() <= MAX_LENGTH);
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
    OwedEvents all = of(versions);
    others.versions.forEach(
        (stream, added) ->
            all.versions.computeIfAbsent(stream, id -> new TreeSet<>()).addAll(added));
    return all;
  }

  public OwedEvents minus(OwedEvents others) {
    return filter((stream, version) -> !others.has(stream, version));
  }

  public OwedEvents filter(BiPredicate<String, Long> isKept) {
    SortedMap<String, NavigableSet<Long>> kept = of(versions).versions;
    kept.forEach((stream, listed) -> listed.removeIf(version -> !isKept.test(stream, version)));
    kept.values().removeIf(Set::isEmpty);
    return new OwedEvents(kept);
  }
}
