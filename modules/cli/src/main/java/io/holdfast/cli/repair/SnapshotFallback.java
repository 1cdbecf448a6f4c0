// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Reads;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tells the {@link Planner} to which snapshot an actor can go back if its later ones are unusable,
 * and whether it would lose state by that. Changes nothing.
 *
 * @param snapshots all of one actor, the latest first
 * @param highest the actor's highest sequence number
 */
record SnapshotFallback(Reads reads, List<StoredSnapshot> snapshots, long highest) {
  /**
   * Why events cannot rebuild the snapshots after the kept one; empty if they can. A filler (a row
   * without an event) may stand for imported state, and so may a snapshot before the first event.
   */
  Optional<String> lossOfState(Optional<StoredSnapshot> kept, long deletedTo) {
    long keptNr = kept.map(StoredSnapshot::sequenceNr).orElse(0L);
    if (keptNr < deletedTo) {
      return Optional.of(
          "the events up to %s are deleted and no other snapshot has them".formatted(deletedTo));
    }
    if (snapshots.isEmpty()) {
      return Optional.empty();
    }
    StoredSnapshot latest = snapshots.get(0);
    StoredSnapshot earliest = snapshots.get(snapshots.size() - 1);
    boolean losesInitialState = kept.isEmpty() && earliest.sequenceNr() == 0;
    return losesInitialState || lacksEventsBetween(keptNr, latest)
        ? Optional.of(
            "the snapshot at %s may hold state that no event has".formatted(latest.sequenceNr()))
        : Optional.empty();
  }

  private boolean lacksEventsBetween(long keptNr, StoredSnapshot latest) {
    long latestNr = latest.sequenceNr();
    return latestNr > highest
        || countEvents(latest.persistenceId(), keptNr + 1, latestNr) < latestNr - keptNr;
  }

  private long countEvents(String persistenceId, long first, long last) {
    Partitions partitions = reads.keyspace().partitions();
    AtomicLong events = new AtomicLong();
    for (long p = partitions.lowestOf(first);
        first <= last && p <= partitions.highestOf(last);
        p++) {
      reads.forEachPage(
          reads.keyspace().scanEvents(persistenceId, p, first, last),
          rows -> events.addAndGet(rows.stream().filter(row -> !row.isFiller()).count()));
    }
    return events.get();
  }

  /** Of several snapshots of one event, only the latest counts. */
  Optional<StoredSnapshot> latestUsable() {
    long previousNr = -1;
    for (StoredSnapshot snapshot : snapshots) {
      if (snapshot.sequenceNr() != previousNr
          && snapshot.sequenceNr() <= highest
          && isWhole(snapshot)
          && !reads.get(keyspace -> keyspace.isChanged(snapshot))) {
        return Optional.of(snapshot);
      }
      previousNr = snapshot.sequenceNr();
    }
    return Optional.empty();
  }

  private boolean isWhole(StoredSnapshot snapshot) {
    return snapshot.chunks() == 0
        || reads.get(keyspace -> keyspace.countChunks(snapshot.id())) == snapshot.chunks();
  }
}
