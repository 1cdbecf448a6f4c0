// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import io.holdfast.internal.cassandra.states.DurableStateRow;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.serialization.SerializedSnapshot;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Compares snapshots and durable states with their checksums. Each is written together with its
 * checksum, so no write in flight explains a difference.
 */
record ChecksumPasses(Reads reads, Findings findings) {

  Pass snapshots() {
    return pass("Contents of snapshots", reads.keyspace()::scanSnapshots, this::checkSnapshot);
  }

  Pass streamSnapshots() {
    return pass(
        "Snapshots of streams", reads.keyspace()::scanStreamSnapshots, this::checkStreamSnapshot);
  }

  Pass states() {
    return pass("Durable states", reads.keyspace()::scanChangedStates, this::recordState);
  }

  private <T> Pass pass(String name, Function<TokenRange, TableScan<T>> scan, Consumer<T> check) {
    return Pass.overRanges(
        name, reads, scan, range -> reads.forEachPage(range, page -> page.forEach(check)));
  }

  /** The scan does not have a snapshot's bytes, so this reads them. */
  private void checkSnapshot(StoredSnapshot snapshot) {
    if (reads.get(keyspace -> keyspace.isChanged(snapshot))) {
      add(FindingKind.CHANGED_SNAPSHOT, snapshot.persistenceId(), snapshot.sequenceNr(), "");
    }
  }

  /** Only the row of a checksum gives the key of a snapshot to read; other rows give none. */
  private void checkStreamSnapshot(Optional<SerializedSnapshot.Key> keyOfRow) {
    keyOfRow
        .filter(key -> reads.get(keyspace -> keyspace.isChanged(key)))
        .ifPresent(
            key -> add(FindingKind.IGNORED_SNAPSHOT, key.streamId(), /* number= */ 0, key.name()));
  }

  /** The scan itself compares states, and gives an empty result for each intact one. */
  private void recordState(Optional<DurableStateRow> changed) {
    changed.ifPresent(
        state -> add(FindingKind.CHANGED_STATE, state.persistenceId(), state.revision(), ""));
  }

  private void add(FindingKind kind, String subject, long number, String detail) {
    findings.add(new Finding(kind, subject, number, number, detail));
  }
}
