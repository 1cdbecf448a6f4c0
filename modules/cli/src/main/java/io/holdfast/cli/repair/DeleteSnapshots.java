// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.cli.common.Reads;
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
 * <p>It deletes all snapshots after the kept one. Before that one, it deletes those that a finding
 * names as <em>changed</em>, which means that they do not match their checksums.
 *
 * @param found all snapshots of the actor when the change was planned, the latest first
 * @param kept the latest snapshot that the actor can use; empty if it needs none
 */
record DeleteSnapshots(
    List<Finding> findings, List<StoredSnapshot> found, Optional<StoredSnapshot> kept)
    implements Mend {
  /** The sequence number that stands for no snapshot; all real ones follow it. */
  private static final long NONE = -1;

  @Override
  public String change() {
    return kept.map(snapshot ->
            "delete the snapshots after event %s%s"
                .formatted(
                    snapshot.sequenceNr(),
                    findingsBeforeKept().isEmpty() ? "" : ", and the changed ones before it"))
        .orElse("delete all snapshots, so that the actor recovers from its events");
  }

  @Override
  public Deletion deletion(Reads reads) {
    return Deletion.of(
        "snapshots", found.stream().map(StoredSnapshot::sequenceNr).filter(this::deletes).count());
  }

  private boolean deletes(long sequenceNr) {
    return sequenceNr > keptSequenceNr()
        || findingsBeforeKept().stream()
            .anyMatch(one -> one.first() <= sequenceNr && sequenceNr <= one.last());
  }

  private long keptSequenceNr() {
    return kept.map(StoredSnapshot::sequenceNr).orElse(NONE);
  }

  private List<Finding> findingsBeforeKept() {
    return findings.stream().filter(finding -> finding.last() < keptSequenceNr()).toList();
  }

  @Override
  public Optional<String> apply(WritingNode node) {
    String persistenceId = subject();
    long keptNr = keptSequenceNr();
    if (!node.reads().get(keyspace -> keyspace.readSnapshots(persistenceId)).equals(found)) {
      return Optional.of("the actor has saved or deleted a snapshot meanwhile");
    }
    if (kept.isPresent() && loadLatest(node, persistenceId, keptNr) != keptNr) {
      return Optional.of("the snapshot of event %s cannot be loaded".formatted(keptNr));
    }
    delete(node, keptNr + 1, Long.MAX_VALUE);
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

  /** The sequence number of the snapshot that the actor would recover from, or {@link #NONE}. */
  private static long loadLatest(WritingNode node, String persistenceId, long upTo) {
    // change() also serves reads: it limits the rate, retries, and waits for the answer.
    return node.change(() ->
        node.snapshots()
            .load(
                persistenceId,
                SnapshotCriteria.between(0, upTo),
                row -> completedFuture(row.map(SnapshotRow::sequenceNr).orElse(NONE))));
  }
}
