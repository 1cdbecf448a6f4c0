// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.Objects.requireNonNull;

import io.holdfast.cli.importing.IdListing.Fact;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;

/**
 * All that the <em>listing</em>, an import's scan of keys, has found about one persistence id in
 * the old tables (the <em>source</em>) and in Holdfast (the <em>target</em>). It may be outdated,
 * because the application may still run. {@link Fingerprints} decide from it whether the id has
 * changed.
 *
 * <p>{@link IdListing} keeps facts in files, each as up to three numbers. The methods here give
 * these numbers their meaning:
 *
 * <pre>
 * fact              first                 second                third
 * PARTITION         partition number      highest sequence nr   hash of the rows
 * DELETION          deleted to
 * SNAPSHOT          sequence nr           timestamp
 * IMPORTED          hash of the owner
 * FINGERPRINT       highest sequence nr   hash of the rows      hash of the state
 * TARGET_SNAPSHOT   sequence nr           timestamp
 * TARGET_PARTITION  highest sequence nr
 * </pre>
 *
 * <p>The first three facts are about the source. {@code IMPORTED} says that an import of this
 * source owns the target's stream. A {@code FINGERPRINT} is an earlier run's record that both sides
 * were equal. Its <em>state</em> is the deletion and the target's owner at that time.
 */
final class ListedId {
  private record Values(long second, long third) {}

  private final String id;

  /** The facts of each kind, by their first number. */
  private final Map<Fact, NavigableMap<Long, Values>> facts = new EnumMap<>(Fact.class);

  ListedId(String id) {
    this.id = id;
  }

  /** Keeps the earlier one of two facts with the same first number. */
  void add(Fact fact, long first, long second, long third) {
    facts
        .computeIfAbsent(fact, absent -> new TreeMap<>())
        .putIfAbsent(first, new Values(second, third));
  }

  void copyTo(IdListing listing) {
    facts.forEach((fact, entries) ->
        entries.forEach(
            (first, rest) -> listing.add(id, fact, first, rest.second(), rest.third())));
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

  NavigableSet<Long> partitions() {
    return entries(Fact.PARTITION).navigableKeySet();
  }

  /**
   * The sequence number of the source's latest snapshot; -1 for none. A snapshot is saved after its
   * events, and listed before the partitions. So an event up to here that the partitions lack will
   * never appear.
   */
  long latestSnapshot() {
    return has(Fact.SNAPSHOT) ? entries(Fact.SNAPSHOT).lastKey() : -1;
  }

  boolean hasEqualSnapshots() {
    return entries(Fact.SNAPSHOT).equals(entries(Fact.TARGET_SNAPSHOT));
  }

  /** Whether the target has a row at the source's last event, unless that is deleted. */
  boolean hasLastEventInTarget() {
    long last = rows().highest();
    return last <= deletedTo() || entries(Fact.TARGET_PARTITION).ceilingKey(last) != null;
  }

  long deletedTo() {
    return has(Fact.DELETION) ? Math.max(0, entries(Fact.DELETION).lastKey()) : 0;
  }

  long highestIn(long partition) {
    return requireNonNull(entries(Fact.PARTITION).get(partition)).second();
  }

  /** All rows of the source's events. */
  RowSum rows() {
    RowSum sum = RowSum.NONE;
    for (Values partition : entries(Fact.PARTITION).values()) {
      sum = sum.plus(new RowSum(partition.second(), partition.third()));
    }
    return sum;
  }

  /** The rows that an earlier run has found equal. */
  RowSum comparedRows() {
    Map.Entry<Long, Values> fingerprint = entries(Fact.FINGERPRINT).lastEntry();
    return fingerprint == null
        ? RowSum.NONE
        : new RowSum(fingerprint.getKey(), fingerprint.getValue().second());
  }

  /**
   * The hash of the deletion and the owner at that earlier run. Only for an id with a fingerprint.
   */
  long comparedState() {
    return entries(Fact.FINGERPRINT).lastEntry().getValue().third();
  }

  /** A hash that changes when somebody takes the target's stream over. Only for an imported id. */
  long owner() {
    return entries(Fact.IMPORTED).lastKey();
  }

  private NavigableMap<Long, Values> entries(Fact fact) {
    return facts.getOrDefault(fact, Collections.emptyNavigableMap());
  }
}
