// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.KeyspaceReader.StoredChunks;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TokenRange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds orphaned chunks: parts of a large snapshot whose own row does not exist. The pass {@link
 * #collect} adds the ids of all large snapshots to the filter {@code stored}. Then {@link #compare}
 * scans the chunks for ids that the filter lacks. A snapshot that is deleted between the two passes
 * is in the filter, so its chunks are no finding.
 */
final class ChunkPasses {
  /**
   * Younger chunks may lack their snapshot. A save stores the chunks first, and its process may be
   * suspended before it stores the snapshot. Holdfast assumes that no process is suspended for
   * longer than this, which is {@code gc_grace_seconds} of new tables.
   */
  private static final Duration MIN_AGE = Duration.ofDays(10);

  private static final TokenRange WHOLE_RING = TokenRange.part(0, 1);

  private final Reads reads;
  private final Knowledge knowledge;

  @GuardedBy("this")
  private @Nullable Boolean anyChunks; // null until it is read

  ChunkPasses(Reads reads, Knowledge knowledge) {
    this.reads = reads;
    this.knowledge = knowledge;
  }

  Pass collect() {
    return Pass.overRanges(
        "Large snapshots",
        reads,
        reads.keyspace()::scanSnapshots,
        range -> {
          if (hasChunks()) {
            reads.forEachPage(range, page -> page.forEach(this::recordIfLarge));
          }
        });
  }

  /** Most keyspaces have no large snapshots, so there is no need to read the small ones. */
  private synchronized boolean hasChunks() {
    Boolean known = anyChunks;
    if (known == null) {
      known = !reads.get(keyspace -> keyspace.scanChunks(WHOLE_RING).next()).isEmpty();
      anyChunks = known;
    }
    return known;
  }

  private void recordIfLarge(StoredSnapshot snapshot) {
    if (snapshot.chunks() > 0) {
      knowledge.stored().add(KeyFilter.snapshot(snapshot.id()));
    }
  }

  Pass compare() {
    return Pass.overRanges(
        "Snapshot chunks", reads, reads.keyspace()::scanChunks, this::compareRange);
  }

  private void compareRange(TableScan<StoredChunks> range) {
    Instant cutoff = Instant.now().minus(MIN_AGE);
    List<StoredChunks> suspects = new ArrayList<>();
    reads.forEachPage(
        range,
        page -> page.stream().filter(chunks -> isSuspect(chunks, cutoff)).forEach(suspects::add));
    knowledge.findings().addAll(reads.confirm(suspects, this::checkAgain));
  }

  private boolean isSuspect(StoredChunks chunks, Instant cutoff) {
    return chunks.savedAt().isBefore(cutoff)
        && !knowledge.stored().mayHave(KeyFilter.snapshot(chunks.snapshotId()));
  }

  /** The chunks of a snapshot that is being deleted vanish a moment later. */
  private List<Finding> checkAgain(StoredChunks chunks) {
    return reads.get(keyspace -> keyspace.countChunks(chunks.snapshotId())) == 0
        ? List.of()
        : List.of(
            new Finding(
                FindingKind.ORPHANED_CHUNKS,
                chunks.snapshotId().toString(),
                /* first= */ 0,
                /* last= */ 0,
                "saved at " + chunks.savedAt()));
  }
}
