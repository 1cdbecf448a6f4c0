// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import static java.util.Objects.requireNonNullElse;

import io.holdfast.benchmarks.week.WeekEntry.Kind;
import io.holdfast.benchmarks.week.WeekEntry.Subject;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tables and the verdict of {@code ./benchmark week}. */
final class WeekReport {
  /** By how much a call may take longer than the bare driver's slowest plain call. */
  private static final long MARGIN_MILLIS = 2_000;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

  /**
   * The events that were read at the end.
   *
   * @param stored those of all streams and actors
   * @param inFeed those of the actors in the feed; subscriptions get only the events of streams
   */
  record Found(List<String> stored, List<String> inFeed) {}

  private final Map<WeekEvent, List<WeekEntry>> byEvent = new EnumMap<>(WeekEvent.class);
  private final Set<String> delivered = new HashSet<>();
  private final @Nullable Found found;

  /**
   * @param beginnings of the events. An entry belongs to the last one that began before it
   * @param found {@code null} if the run has not come that far
   */
  WeekReport(
      NavigableMap<Long, WeekEvent> beginnings, List<WeekEntry> entries, @Nullable Found found) {
    this.found = found;
    List<WeekEntry> sorted =
        entries.stream().sorted(Comparator.comparingLong(WeekEntry::at)).toList();
    beginnings.forEach((from, event) -> {
      long to = requireNonNullElse(beginnings.higherKey(from), Long.MAX_VALUE);
      byEvent.put(event, sorted.stream().filter(e -> e.at() >= from && e.at() < to).toList());
    });
    entries.stream()
        .filter(entry -> entry.kind() == Kind.DELIVERY)
        .forEach(entry -> delivered.addAll(entry.events()));
  }

  private Stream<WeekEntry> of(WeekEvent event, Subject subject) {
    return byEvent.getOrDefault(event, List.of()).stream()
        .filter(entry -> entry.kind().subject == subject);
  }

  private long slowest(WeekEvent event, Subject subject) {
    return of(event, subject)
        .filter(entry -> entry.kind().isTimed())
        .mapToLong(WeekEntry::millis)
        .max()
        .orElse(0);
  }

  private static boolean isFailedCall(WeekEntry entry) {
    return entry.kind().isCall() && entry.failure() != null;
  }

  /** The first start has no limit: its actors wait while the tables are created. */
  private Predicate<WeekEntry> isSlow(WeekEvent event) {
    long limit = slowest(event, Subject.DRIVER) + MARGIN_MILLIS;
    return entry ->
        event != WeekEvent.FIRST_START && entry.kind().isTimed() && entry.millis() >= limit;
  }

  /** A Markdown table of the events that count for the goal, or of the others. */
  String table(boolean ofFailovers) {
    StringBuilder table =
        new StringBuilder(
            """
            | calls / failed / stopped actors / slowest | Holdfast | bare driver | bare driver, conditional | peer |
            |---|---:|---:|---:|---:|
            """);
    for (WeekEvent event : byEvent.keySet()) {
      if (event.isFailover() == ofFailovers) {
        table.append("| ").append(event.title);
        for (Subject subject : Subject.values()) {
          table.append(" | ").append(cell(event, subject));
        }
        table.append(" |\n");
      }
    }
    return table.toString();
  }

  private String cell(WeekEvent event, Subject subject) {
    boolean hasActors = subject == Subject.HOLDFAST || subject == Subject.PEER;
    return String.format(
        Locale.ROOT,
        "%,d / %,d / %s / %.2f s",
        of(event, subject).filter(entry -> entry.kind().isCall()).count(),
        of(event, subject).filter(WeekReport::isFailedCall).count(),
        hasActors ? of(event, subject).filter(entry -> entry.kind().isStop()).count() : "–",
        slowest(event, subject) / 1e3);
  }

  /** A Markdown table of the longest waits without a fault, and in the failovers. */
  String waits() {
    StringBuilder table =
        new StringBuilder(
            """
            | longest wait | append | event for a subscription | deadline |
            |---|---:|---:|---:|
            """);
    Set<Kind> appends = Set.of(Kind.APPEND, Kind.NEW_STREAM);
    for (WeekEvent event : byEvent.keySet()) {
      if (event == WeekEvent.QUIET || event.isFailover()) {
        table.append(
            "| %s | %s | %s | %s |\n"
                .formatted(
                    event.title,
                    longest(ofKinds(event, appends).map(WeekEntry::millis)),
                    longestWait(event, Kind.QUICK_DELIVERY, appends),
                    longestWait(event, Kind.DEADLINE, Set.of(Kind.NEW_STREAM))));
      }
    }
    return table.toString();
  }

  private Stream<WeekEntry> ofKinds(WeekEvent event, Set<Kind> kinds) {
    return of(event, Subject.HOLDFAST).filter(entry -> kinds.contains(entry.kind()));
  }

  private static String longest(Stream<Long> millis) {
    return String.format(Locale.ROOT, "%.2f s", millis.max(Long::compare).orElse(0L) / 1e3);
  }

  /**
   * Repeats do not count.
   *
   * @param causes the calls whose events must each have an entry of that kind
   */
  private String longestWait(WeekEvent event, Kind kind, Set<Kind> causes) {
    Map<List<String>, Long> first = new HashMap<>();
    byEvent.keySet().stream()
        .flatMap(any -> ofKinds(any, Set.of(kind)))
        .forEach(entry -> first.merge(entry.events(), entry.millis(), Math::min));
    long missing =
        ofKinds(event, causes)
            .filter(call -> call.failure() == null && !first.containsKey(call.events()))
            .count();
    return longest(
            ofKinds(event, Set.of(kind)).map(entry -> first.getOrDefault(entry.events(), 0L)))
        + (missing == 0 ? "" : ", and %s still waiting".formatted(missing));
  }

  /** A line for each instance that has changed its node although no application node has. */
  private List<String> needlessMoves() {
    List<String> moves = new ArrayList<>();
    Map<String, String> nodes = new HashMap<>();
    for (WeekEvent event : byEvent.keySet()) {
      for (WeekEntry start : ofKinds(event, Set.of(Kind.INSTANCE_START)).toList()) {
        String instance = start.events().get(0);
        String previous = nodes.put(instance, start.node());
        if (previous != null && !previous.equals(start.node()) && !event.changesApplications()) {
          moves.add(
              "%s: %s has moved from %s to %s".formatted(event, instance, previous, start.node()));
        }
      }
    }
    return moves;
  }

  /** A line for each failed call, stopped actor and slow call of a subject. */
  List<String> incidents(Subject subject) {
    List<String> lines = new ArrayList<>();
    for (WeekEvent event : byEvent.keySet()) {
      of(event, subject)
          .filter(isSlow(event).or(entry -> entry.failure() != null))
          .forEach(entry ->
              lines.add(
                  String.format(
                      Locale.ROOT,
                      "%s %s %s %s %.2f s %s: %s",
                      time(entry.at()),
                      event,
                      entry.kind(),
                      entry.node(),
                      entry.millis() / 1e3,
                      entry.events(),
                      requireNonNullElse(entry.failure(), "slow"))));
    }
    return lines;
  }

  /** The time of day, as the logs have it. */
  static String time(long millis) {
    return TIME.format(Instant.ofEpochMilli(millis));
  }

  private Stream<WeekEvent> counted() {
    return byEvent.keySet().stream().filter(event -> !event.isFailover());
  }

  /** The events of Holdfast's successful calls before the failovers. */
  List<String> acknowledged() {
    return counted()
        .flatMap(event -> of(event, Subject.HOLDFAST))
        .filter(entry -> entry.kind().isCall() && entry.failure() == null)
        .flatMap(entry -> entry.events().stream())
        .toList();
  }

  /** The reasons why the goal does not hold; empty if it holds. */
  List<String> misses() {
    List<String> misses = new ArrayList<>(needlessMoves());
    for (WeekEvent event : counted().toList()) {
      List<WeekEntry> own = of(event, Subject.HOLDFAST).toList();
      long failed = own.stream().filter(WeekReport::isFailedCall).count();
      long stopped = own.stream().filter(entry -> entry.kind().isStop()).count();
      long slow = own.stream().filter(isSlow(event)).count();
      if (failed + stopped + slow > 0) {
        misses.add("%s: %s failed, %s stopped, %s slow".formatted(event, failed, stopped, slow));
      }
      if (own.stream().noneMatch(entry -> entry.kind().isTimed())
          || of(event, Subject.DRIVER).findAny().isEmpty()) {
        misses.add(event + ": the load did not run");
      }
    }
    if (found == null) {
      misses.add("the stored events were not checked");
      return misses;
    }
    Map<String, Integer> copies = new HashMap<>();
    found.stored().forEach(event -> copies.merge(event, 1, Integer::sum));
    Set<String> inFeed = Set.copyOf(found.inFeed());
    List<String> acknowledged = acknowledged();
    note(misses, "not stored", acknowledged, event -> !copies.containsKey(event));
    note(misses, "stored twice", found.stored(), event -> copies.getOrDefault(event, 0) > 1);
    note(misses, "not delivered", acknowledged, e -> !delivered.contains(e) && !inFeed.contains(e));
    return misses;
  }

  private static void note(
      List<String> misses, String what, List<String> events, Predicate<String> isWrong) {
    List<String> wrong = events.stream().filter(isWrong).distinct().toList();
    if (!wrong.isEmpty()) {
      misses.add("events %s: %s, such as %s".formatted(what, wrong.size(), wrong.get(0)));
    }
  }
}
