// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.snapshots;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.snapshots.SnapshotsTable.Found;
import io.holdfast.internal.cassandra.table.ChecksumIds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Saves and deletes snapshots.
 *
 * <p>Each save writes a row with a new id, and never overwrites a row. If several rows have the
 * same sequence number, the highest id counts. The chunks of a large snapshot are stored before its
 * row and deleted after it, so the row decides whether the snapshot exists. Lists of found rows
 * begin with the highest sequence number and id.
 *
 * <p>Snapshots are deleted in ranges, because row tombstones would add up until Cassandra refuses
 * reads. To delete those at 20 and 30 but keep that at 10, the range 11–29 is deleted, and 30 by
 * its id. An actor that is still at 30 can then save there again.
 *
 * <p>Whatever the clocks say, a range has a later write time than a usual row. So if the actor goes
 * back to an old state and saves at 25, the range 11–29 hides the new row. Therefore each save
 * checks that its row is visible, and otherwise saves it again at {@link #SECOND_WRITE_TIME}, above
 * all ranges. A deletion by id has its row's write time plus 1.
 *
 * <p>A save wins over all that were acknowledged before it began, whatever the clocks say. Of two
 * saves in flight, either may win, so the snapshot store sends those of one id one after the other.
 * An unacknowledged save of another node may arrive late and win. Both snapshots were then computed
 * from the same events.
 */
public final class SnapshotWrites {
  private static final long FIRST_WRITE_TIME = 1; // of a usual row
  private static final long LOWEST_RANGE_TIME = FIRST_WRITE_TIME + 2; // above its deletion by id
  private static final long SECOND_WRITE_TIME = 1_000_000_000_000_001L; // of a row saved again

  private final SnapshotsTable rows;
  private final SnapshotChunksTable chunks;
  private final ReadBudget budget;

  public SnapshotWrites(SnapshotsTable rows, SnapshotChunksTable chunks, ReadBudget budget) {
    this.rows = rows;
    this.chunks = chunks;
    this.budget = budget;
  }

  /** Saves a snapshot. Like a load, it first waits for room in the memory for reads. */
  public CompletionStage<Void> save(SnapshotRow snapshot, int chunkSize, Duration roomTimeout) {
    return budget.with(
        Use.byNode(roomTimeout),
        "save a snapshot of '%s'".formatted(snapshot.persistenceId()),
        Need.of(snapshot.snapshot().bytes().size()),
        room -> saveAsLatest(snapshot, chunkSize));
  }

  private CompletionStage<Void> saveAsLatest(SnapshotRow snapshot, int chunkSize) {
    int checksum = snapshot.checksum();
    SnapshotCriteria sameNumber = SnapshotCriteria.at(snapshot.sequenceNr());
    UUID id = ChecksumIds.snapshotId(Uuids.timeBased(), checksum); // The id stores the checksum.
    return insert(snapshot, id, chunkSize, FIRST_WRITE_TIME)
        .thenCompose(done -> rows.find(snapshot.persistenceId(), sameNumber, Integer.MAX_VALUE))
        .thenCompose(found ->
            !found.isEmpty() && found.get(0).key().id().equals(id) // The new row counts.
                ? deleteReplaced(snapshot.persistenceId(), id, found)
                : saveAgain(snapshot, checksum, chunkSize, id, found));
  }

  private CompletionStage<Void> saveAgain(
      SnapshotRow snapshot, int checksum, int chunkSize, UUID firstId, List<Found> found) {
    // The first row is hidden by the deletion of a range. Or it is behind another row, which was
    // saved earlier by a clock that is ahead, or is being saved now.
    boolean isVisible = found.stream().anyMatch(one -> one.key().id().equals(firstId));
    UUID laterTime = found.isEmpty() ? Uuids.timeBased() : idAfter(found.get(0).key().id());
    UUID secondId = ChecksumIds.snapshotId(laterTime, checksum);
    List<Found> replaced = new ArrayList<>(found);
    if (!isVisible) { // Its chunks must go, too.
      replaced.add(new Found(key(snapshot, firstId, chunkSize), FIRST_WRITE_TIME));
    }
    return insert(snapshot, secondId, chunkSize, isVisible ? FIRST_WRITE_TIME : SECOND_WRITE_TIME)
        .thenCompose(done -> deleteReplaced(snapshot.persistenceId(), secondId, replaced));
  }

  private static UUID idAfter(UUID other) {
    UUID now = Uuids.timeBased();
    return now.timestamp() > other.timestamp() ? now : SnapshotKey.idAbove(other);
  }

  private static SnapshotKey key(SnapshotRow snapshot, UUID id, int chunkSize) {
    int bytes = snapshot.snapshot().bytes().size();
    boolean fitsInRow = bytes <= chunkSize;
    int chunkCount = fitsInRow ? 0 : (bytes + chunkSize - 1) / chunkSize;
    Instant timestamp = Instant.ofEpochMilli(snapshot.timestampMillis());
    return new SnapshotKey(snapshot.sequenceNr(), id, timestamp, chunkCount);
  }

  private CompletionStage<Void> insert(
      SnapshotRow snapshot, UUID id, int chunkSize, long writeTime) {
    SnapshotKey key = key(snapshot, id, chunkSize);
    String persistenceId = snapshot.persistenceId();
    return chunks
        .insert(persistenceId, id, key.chunks(), snapshot.snapshot().bytes(), chunkSize)
        .thenCompose(done -> rows.insert(snapshot, key, writeTime));
  }

  /** Deletes the lower ids at a saved snapshot's number. Ignores a failure: they do not count. */
  private CompletionStage<Void> deleteReplaced(String persistenceId, UUID id, List<Found> found) {
    List<Found> replaced = found.stream().filter(one -> !one.key().id().equals(id)).toList();
    if (replaced.isEmpty()) {
      return completedFuture(null);
    }
    long sequenceNr = replaced.get(0).key().sequenceNr();
    return rows.deleteBefore(persistenceId, sequenceNr, id, rangeWriteTime(Uuids.unixTimestamp(id)))
        // That range covers all of them, whatever their number is.
        .thenCompose(done -> deleteRemains(persistenceId, replaced, -1, Long.MAX_VALUE))
        .exceptionally(failure -> null);
  }

  /** Deletes all snapshots that match. A run of neighbours is deleted as one range. */
  public CompletionStage<Void> delete(String persistenceId, SnapshotCriteria criteria) {
    SnapshotCriteria atAnyTime = // Also finds the snapshots that stay, at which the runs end.
        SnapshotCriteria.between(criteria.minSequenceNr(), criteria.maxSequenceNr());
    return rows.find(persistenceId, atAnyTime, Integer.MAX_VALUE)
        .thenCompose(found -> deleteMatching(persistenceId, criteria, found));
  }

  private CompletionStage<Void> deleteMatching(
      String persistenceId, SnapshotCriteria criteria, List<Found> descending) {
    CompletionStage<Void> deleted = completedFuture(null);
    List<Found> run = new ArrayList<>();
    for (Found next : descending) {
      if (next.key().matches(criteria)) {
        run.add(next);
      } else if (!run.isEmpty()) {
        List<Found> endedRun = List.copyOf(run);
        long kept = next.key().sequenceNr();
        deleted = deleted.thenCompose(done -> deleteRun(persistenceId, kept, endedRun));
        run.clear();
      }
    }
    return run.isEmpty()
        ? deleted
        : deleted
            .thenCompose(done -> nextLowerSnapshot(persistenceId, criteria.minSequenceNr()))
            .thenCompose(kept -> deleteRun(persistenceId, kept, run));
  }

  /** Deletes the chunks of a snapshot that has no row. A failure names its id, not its actor. */
  public CompletionStage<Void> deleteChunks(UUID id) {
    return chunks.delete(id.toString(), id);
  }

  /** The next lower sequence number that has a snapshot; -1 if there is none. */
  private CompletionStage<Long> nextLowerSnapshot(String persistenceId, long sequenceNr) {
    return sequenceNr <= 0
        ? completedFuture(-1L)
        : rows.find(persistenceId, SnapshotCriteria.between(0, sequenceNr - 1), 1)
            .thenApply(found -> found.isEmpty() ? -1 : found.get(0).key().sequenceNr());
  }

  /**
   * Deletes snapshots that have no others between them. The range extends down to the next lower
   * snapshot, so that its tombstone replaces those that earlier deletions have left there.
   *
   * @param kept the sequence number of that next lower snapshot
   */
  private CompletionStage<Void> deleteRun(String persistenceId, long kept, List<Found> run) {
    long highest = run.get(0).key().sequenceNr();
    return rows.deleteBetween(persistenceId, kept, highest, rangeWriteTime(highest))
        .thenCompose(done -> deleteRemains(persistenceId, run, kept, highest));
  }

  /**
   * The write time for deleting a range that ends at a sequence number, or at an id's time. Of two
   * ranges that cover the same rows, the larger one gets the later write time. Otherwise Cassandra
   * would keep its additional part as a separate tombstone.
   */
  private static long rangeWriteTime(long end) {
    return LOWEST_RANGE_TIME + Math.min(end, SECOND_WRITE_TIME - LOWEST_RANGE_TIME - 1);
  }

  /** Deletes what a range, strictly between two numbers, has left: some rows, and all chunks. */
  private CompletionStage<Void> deleteRemains(
      String persistenceId, List<Found> all, long after, long before) {
    return SnapshotChunksTable.forEach( // a few at a time
        all.size(), i -> deleteOne(persistenceId, all.get(i), after, before));
  }

  private CompletionStage<Void> deleteOne(
      String persistenceId, Found row, long after, long before) {
    SnapshotKey key = row.key();
    boolean isInRange = after < key.sequenceNr() && key.sequenceNr() < before;
    boolean isAboveRanges = row.writeTime() > FIRST_WRITE_TIME; // It was saved a second time.
    CompletionStage<Void> rowDeleted =
        isInRange && !isAboveRanges
            ? completedFuture(null)
            : rows.delete(persistenceId, key, Math.max(FIRST_WRITE_TIME, row.writeTime()) + 1);
    return rowDeleted.thenCompose(
        done -> key.chunks() == 0 ? completedFuture(null) : chunks.delete(persistenceId, key.id()));
  }
}
