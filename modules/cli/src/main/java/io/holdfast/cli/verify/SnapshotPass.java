// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the latest snapshot of each persistent actor. */
final class SnapshotPass {
  private final Reads reads;
  private final Findings findings;

  SnapshotPass(Reads reads, Findings findings) {
    this.reads = reads;
    this.findings = findings;
  }

  Pass snapshots() {
    return Pass.overRanges(
        "Snapshots", reads, reads.keyspace()::scanLatestSnapshots, this::checkRange);
  }

  private void checkRange(TableScan<StoredSnapshot> range) {
    List<String> suspects = new ArrayList<>();
    reads.forEachPage(
        range,
        page -> {
          Map<String, StreamOwnership> owners =
              reads.owners(page.stream().map(StoredSnapshot::persistenceId).toList());
          for (StoredSnapshot snapshot : page) {
            Optional<StreamOwnership> owner =
                Optional.ofNullable(owners.get(snapshot.persistenceId()));
            if (check(snapshot, owner).isPresent()) {
              suspects.add(snapshot.persistenceId());
            }
          }
        });
    findings.addAll(reads.confirm(suspects, this::checkLatest));
  }

  /** Checks the snapshot that is the latest one now. */
  private List<Finding> checkLatest(String persistenceId) {
    Optional<StoredSnapshot> snapshot = latest(persistenceId);
    List<Finding> wrong =
        snapshot.flatMap(latest -> check(latest, reads.owner(persistenceId))).stream().toList();
    // A deletion removes the row first, then the chunks. So a fault counts only if the row stays.
    return wrong.isEmpty() || latest(persistenceId).equals(snapshot) ? wrong : List.of();
  }

  private Optional<StoredSnapshot> latest(String persistenceId) {
    return reads.get(keyspace -> keyspace.readLatestSnapshot(persistenceId));
  }

  /**
   * Checks that the stream reaches the snapshot, and that no chunk is missing. The stream is read
   * after the snapshot, so new writes cannot make the snapshot seem ahead.
   *
   * @param owner empty if the actor's events are in another journal
   */
  private Optional<Finding> check(StoredSnapshot snapshot, Optional<StreamOwnership> owner) {
    return owner.flatMap(row -> checkStreamEnd(snapshot, row)).or(() -> checkChunks(snapshot));
  }

  private Optional<Finding> checkStreamEnd(StoredSnapshot snapshot, StreamOwnership owner) {
    String id = snapshot.persistenceId();
    if (findings.hasChangedEvents(id)) {
      return Optional.empty(); // A changed event may hide the stream's end.
    }
    if (snapshot.sequenceNr() <= owner.settledTo()) {
      return Optional.empty(); // The row vouches for the numbers up to its head or its deletion.
    }
    long stored = reads.get(keyspace -> keyspace.readHighestSequenceNr(id, owner));
    // Deleted numbers count, even if a restore has lost their events.
    long highest = KeptDeletions.usedTo(stored, owner.properties());
    // A deletion meanwhile may have hidden the stream's end. It would have changed the row.
    return snapshot.sequenceNr() > highest && reads.owner(id).equals(Optional.of(owner))
        ? finding(FindingKind.SNAPSHOT_BEYOND_STREAM, snapshot, "the stream ends at " + highest)
        : Optional.empty();
  }

  private Optional<Finding> checkChunks(StoredSnapshot snapshot) {
    int chunks =
        snapshot.chunks() == 0 ? 0 : reads.get(keyspace -> keyspace.countChunks(snapshot.id()));
    return chunks == snapshot.chunks()
        ? Optional.empty()
        : finding(
            FindingKind.MISSING_CHUNKS,
            snapshot,
            "%s of %s".formatted(snapshot.chunks() - chunks, Plural.of(snapshot.chunks(), "part")));
  }

  private static Optional<Finding> finding(
      FindingKind kind, StoredSnapshot snapshot, String detail) {
    return Optional.of(
        new Finding(
            kind, snapshot.persistenceId(), snapshot.sequenceNr(), snapshot.sequenceNr(), detail));
  }
}
