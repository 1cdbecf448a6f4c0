// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.feed.FeedFilter;
import io.holdfast.it.combined.Orders.Upcasters;
import io.holdfast.it.combined.Step.Event;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The oracle: all stored events in a list, and how the documentation says that they are read. */
final class History {
  record Entry(String stream, long version, Event event) {}

  final String entityType;
  private final Upcasters upcasters;
  private final List<String> streams;
  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, Long> deletedTo = new HashMap<>();
  private final Set<Integer> erased = new HashSet<>();

  History(String entityType, Upcasters upcasters) {
    this.entityType = entityType;
    this.upcasters = upcasters;
    this.streams = IntStream.range(0, Program.STREAMS).mapToObj(this::inQuarter).toList();
  }

  /** Each stream has another one of four instances. */
  private String inQuarter(int quarter) {
    return IntStream.iterate(0, id -> id + 1)
        .mapToObj(id -> entityType + "|" + id)
        .filter(id -> FeedFilter.sliceOf(id) * 4 / FeedFilter.NUMBER_OF_SLICES == quarter)
        .findFirst()
        .orElseThrow();
  }

  String stream(int number) {
    return streams.get(number);
  }

  String subject(int person) {
    return person == 0 ? "" : entityType + "-person-" + person;
  }

  void add(String stream, List<Event> events) {
    events.forEach(event -> entries.add(new Entry(stream, version(stream) + 1, event)));
  }

  void deleteTo(String stream, long version) {
    deletedTo.merge(stream, version, Math::max);
  }

  void erase(int person) {
    erased.add(person);
  }

  List<String> erasedSubjects() {
    return erased.stream().map(this::subject).toList();
  }

  boolean isErased(Event event) {
    return erased.contains(event.person());
  }

  long version(String stream) {
    return entries.stream().filter(entry -> entry.stream().equals(stream)).count();
  }

  /** All entries from an index on, also deleted ones. */
  List<Entry> from(int index) {
    return List.copyOf(entries.subList(index, entries.size()));
  }

  int size() {
    return entries.size();
  }

  List<Entry> kept(String stream) {
    return entries.stream().filter(one -> one.stream().equals(stream) && isKept(one)).toList();
  }

  private boolean isKept(Entry entry) {
    return entry.version() > deletedTo.getOrDefault(entry.stream(), 0L);
  }

  List<Part> read(List<Entry> some, Selection selection) {
    return some.stream().flatMap(entry -> read(entry, selection).stream()).toList();
  }

  List<Part> read(Entry entry, Selection selection) {
    Event event = entry.event();
    Set<String> types = selection.types();
    boolean isNamed = types.isEmpty() || types.contains(event.type().stored);
    if (!isKept(entry)
        || !hasTags(event, selection)
        || (!isNamed && upcasters == Upcasters.HIDDEN)) {
      return List.of();
    }
    String subject = subject(event.person());
    List<String> parts = event.type().parts();
    if (isErased(event)) {
      return isNamed || !Collections.disjoint(parts, types)
          ? List.of(part(entry, 0, event.type().stored, new ErasedPayload(subject)))
          : List.of();
    }
    return IntStream.range(0, parts.size())
        .mapToObj(i ->
            part(entry, i, parts.get(i), Orders.payload(parts.get(i), entry.version(), subject)))
        .filter(part -> isNamed || types.contains(part.type()))
        .toList();
  }

  private static boolean hasTags(Event event, Selection selection) {
    return event.isRed() || !selection.isRedOnly();
  }

  private static Part part(Entry entry, int part, String type, Object payload) {
    return new Part(entry.stream(), entry.version(), part, type, payload);
  }
}
