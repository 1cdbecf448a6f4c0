// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.importing.IdListing.Fact;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;

/** The facts that the listing has found about a persistence id. They may be outdated. */
final class ListedId {
  private final String id;

  /** The second number of each fact, by its first one. */
  private final Map<Fact, NavigableMap<Long, Long>> facts = new EnumMap<>(Fact.class);

  ListedId(String id) {
    this.id = id;
  }

  /** Keeps the earlier one of two facts with the same first number. */
  void add(Fact fact, long first, long second) {
    facts.computeIfAbsent(fact, absent -> new TreeMap<>()).putIfAbsent(first, second);
  }

  void copyTo(IdListing listing) {
    facts.forEach(
        (fact, all) -> all.forEach((first, second) -> listing.add(id, fact, first, second)));
  }

  String id() {
    return id;
  }

  boolean has(Fact fact) {
    return facts.containsKey(fact);
  }

  boolean isInSource() {
    return has(Fact.PARTITION) || has(Fact.SNAPSHOT) || has(Fact.DELETION);
  }

  /** Includes partitions that have only the static column of an early schema. */
  NavigableSet<Long> partitions() {
    return all(Fact.PARTITION).navigableKeySet();
  }

  /**
   * The sequence number of the source's latest snapshot; -1 for none. Snapshots are listed before
   * partitions. So an event up to here that the partitions lack will never appear.
   */
  long latestSnapshot() {
    return has(Fact.SNAPSHOT) ? all(Fact.SNAPSHOT).lastKey() : -1;
  }

  boolean hasEqualSnapshots() {
    return all(Fact.SNAPSHOT).equals(all(Fact.TARGET_SNAPSHOT));
  }

  long deletedTo() {
    return has(Fact.DELETION) ? Math.max(0, all(Fact.DELETION).lastKey()) : 0;
  }

  /** Only for an imported id. */
  long targetDeletedTo() {
    return all(Fact.IMPORTED).lastKey();
  }

  /**
   * The target's events above this sequence number are settled and logged. Only for an imported id.
   */
  long finishedAfter() {
    return all(Fact.IMPORTED).lastEntry().getValue();
  }

  private NavigableMap<Long, Long> all(Fact fact) {
    return facts.getOrDefault(fact, Collections.emptyNavigableMap());
  }
}
