// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.verify.Finding;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import java.util.List;
import java.util.Optional;

/**
 * Deletes the snapshots of a persistent actor that it cannot use. The actor then recovers from an
 * earlier one, or from all its events. Only for a time in which no node runs: an actor that begins
 * to recover might have loaded such a snapshot already.
 *
 * @param found all snapshots of the actor when the change was planned, the latest first
 * @param kept the latest snapshot that the actor can use; empty if it needs none
 */
record DeleteSnapshots(
    List<Finding> findings, List<StoredSnapshot> found, Optional<StoredSnapshot> kept)
    implements Mend {
  @Override
  public String change() {
    return kept.map(
            snapshot ->
                "delete the snapshots after event %s%s"
                    .formatted(
                        snapshot.sequenceNr(),
                        findingsBeforeKept().isEmpty() ? "" : ", and the changed ones before it"))
        .orElse("delete all snapshots, so that the actor recovers from its events");
  }

  private long lastKept() {
    return kept.map(StoredSnapshot::sequenceNr).orElse(-1L);
  }

  private List<Finding> findingsBeforeKept() {
    return findings.stream().filter(finding -> finding.last() < lastKept()).toList();
  }

  @Override
  public Optional<String> apply(WritingNode node) {
    String persistenceId = subject();
    long last = lastKept();
    if (!node.reads().get(keyspace -> keyspace.readSnapshots(persistenceId)).equals(found)) {
      return Optional.of("the actor has saved or deleted a snapshot meanwhile");
    }
    if (kept.isPresent() && load(node, persistenceId, last) != last) {
      return Optional.of("the snapshot of event %s cannot be loaded".formatted(last));
    }
    delete(node, last + 1, Long.MAX_VALUE);
    findingsBeforeKept().forEach(finding -> delete(node, finding.first(), finding.last()));
    return Optional.empty();
  }

  private void delete(WritingNode node, long first, long last) {
    node.change(() -> node.snapshots().delete(subject(), SnapshotCriteria.between(first, last)));
    if (node.reads().get(keyspace -> keyspace.readSnapshots(subject())).stream()
        .anyMatch(left -> left.sequenceNr() >= first && left.sequenceNr() <= last)) {
      throw new HiddenChangeException("a deleted snapshot is still there");
    }
  }

  /** The sequence number of the snapshot that the actor would recover from; -1 if there is none. */
  private static long load(WritingNode node, String persistenceId, long last) {
    return node.change(
        () ->
            node.snapshots()
                .load(
                    persistenceId,
                    SnapshotCriteria.between(0, last),
                    row -> completedFuture(row.map(SnapshotRow::sequenceNr).orElse(-1L))));
  }
}
