// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.snapshots;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Reservation;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.table.ChecksumIds;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.errors.DamageException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads, lists and checks the snapshots of persistent actors, within memory (room) of the {@link
 * ReadBudget}. A small snapshot is in its row, and a large one in chunks. Of rows with one sequence
 * number, the highest id counts. A row that lacks columns is skipped.
 *
 * <p>A load may race with a deletion, which removes the row and then its chunks. So a load that
 * misses a chunk begins again. If it finds the same row again, the chunk is lost.
 */
public final class SnapshotLoads {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotLoads.class);

  /** The assumed size of a snapshot's row, unless larger ones were read: the usual chunk size. */
  private static final int USUAL_ROW_BYTES = 1 << 20;

  private final SnapshotsTable rows;
  private final SnapshotChunksTable chunks;
  private final ReadBudget budget;

  /** The largest row that was read recently: chunks may be, or have been, larger than usual. */
  private final LargestLately largestRow = new LargestLately();

  public SnapshotLoads(SnapshotsTable rows, SnapshotChunksTable chunks, ReadBudget budget) {
    this.rows = rows;
    this.chunks = chunks;
    this.budget = budget;
  }

  /** Loads the matching snapshot with the highest sequence number, and passes it to {@code use}. */
  public <T> CompletionStage<T> load(
      String persistenceId,
      SnapshotCriteria criteria,
      Duration roomTimeout,
      Function<Optional<SnapshotRow>, CompletionStage<T>> use) {
    return budget.with(
        Use.byNode(roomTimeout),
        "load a snapshot of '%s'".formatted(persistenceId),
        oneRow(),
        room -> attempt(persistenceId, criteria, /* suspectId= */ null, room).thenCompose(use));
  }

  /** The room to begin with. Bytes count twice, because they are copied for the serializer. */
  private Need oneRow() {
    return Need.of(Math.max(USUAL_ROW_BYTES, SnapshotChunksTable.COPIES * largestRow.bytes()));
  }

  /** {@code suspectId} names the snapshot of which the previous attempt has missed a chunk. */
  private CompletionStage<Optional<SnapshotRow>> attempt(
      String persistenceId, SnapshotCriteria criteria, @Nullable UUID suspectId, Reservation room) {
    return latest(persistenceId, criteria, /* skippedIds= */ Set.of())
        .thenCompose(latest -> {
          if (latest.isEmpty()) {
            return completedFuture(Optional.empty());
          }
          Row row = latest.get();
          SnapshotKey key = SnapshotKey.of(row);
          if (key.id().equals(suspectId)) {
            throw chunksLost(persistenceId, key);
          }
          long heldBytes = SnapshotChunksTable.COPIES * Columns.sizeOf(row);
          if (key.chunks() <= 0 && !room.resize(heldBytes)) {
            // The room cannot grow to the row's size now. Drop the row, wait, and read again.
            return room.reserve(Need.of(heldBytes))
                .thenCompose(admitted -> attempt(persistenceId, criteria, suspectId, room));
          }
          return snapshot(persistenceId, row, room)
              .thenCompose(snapshot ->
                  snapshot.isPresent()
                      ? completedFuture(Optional.of(checked(snapshot.get(), key)))
                      : attempt(persistenceId, criteria, key.id(), room));
        });
  }

  private static DamageException chunksLost(String persistenceId, SnapshotKey key) {
    return new DamageException(
        persistenceId,
        ("the snapshot of '%s' at %s is there, but some of its %s chunks are missing: it was damaged. Try again when all replicas are up; if it stays so, run"
                + " 'holdfast repair --stopped', which deletes it if events can rebuild it")
            .formatted(persistenceId, key.sequenceNr(), key.chunks()));
  }

  /** The snapshot of a whole row; empty if a chunk is missing. */
  private CompletionStage<Optional<SnapshotRow>> snapshot(
      String persistenceId, Row row, Reservation room) {
    SnapshotKey key = SnapshotKey.of(row);
    if (key.chunks() <= 0) {
      ByteString bytes = SnapshotsTable.bytes(row);
      largestRow.saw(bytes.size());
      return completedFuture(Optional.of(SnapshotsTable.snapshot(persistenceId, row, bytes)));
    }
    return chunks
        .read(persistenceId, key.id(), key.chunks(), room)
        .thenApply(joined -> {
          joined.ifPresent(bytes -> largestRow.saw(bytes.size() / key.chunks()));
          return joined.map(bytes -> SnapshotsTable.snapshot(persistenceId, row, bytes));
        });
  }

  private static SnapshotRow checked(SnapshotRow snapshot, SnapshotKey key) {
    if (ChecksumIds.isSnapshotChanged(key.id(), snapshot.checksum())) {
      throw new DamageException(
          snapshot.persistenceId(),
          ("the snapshot of '%s' at %s was changed after it was saved: it does not match its checksum. Restore it from a backup, or run"
                  + " 'holdfast repair --stopped', which deletes it if events can rebuild it")
              .formatted(snapshot.persistenceId(), key.sequenceNr()));
    }
    return snapshot;
  }

  /** The highest sequence number of a snapshot, if it is above the given one; otherwise 0. */
  public CompletionStage<Long> highestAfter(String persistenceId, long sequenceNr) {
    return rows.find(persistenceId, SnapshotCriteria.between(sequenceNr + 1, Long.MAX_VALUE), 1)
        .thenApply(found -> found.isEmpty() ? 0L : found.get(0).key().sequenceNr());
  }

  /** The keys of all snapshots of an id, the latest first. */
  public CompletionStage<List<SnapshotKey>> keys(String persistenceId) {
    return rows.find(persistenceId, SnapshotCriteria.between(0, Long.MAX_VALUE), Integer.MAX_VALUE)
        .thenApply(found -> found.stream().map(SnapshotsTable.Found::key).toList());
  }

  /** Whether a snapshot has all its parts, and does not match its checksum. */
  public CompletionStage<Boolean> isChanged(StoredSnapshot stored) {
    if (!ChecksumIds.hasChecksum(stored.id())) {
      return completedFuture(false);
    }
    String persistenceId = stored.persistenceId();
    SnapshotKey key = new SnapshotKey(stored.sequenceNr(), stored.id(), null, stored.chunks());
    Function<Reservation, CompletionStage<Optional<SnapshotRow>>> readIfWhole =
        room ->
            rows.read(persistenceId, key)
                .thenCompose(found ->
                    found.isEmpty() || !SnapshotsTable.isWhole(found.get(0))
                        ? completedFuture(Optional.<SnapshotRow>empty())
                        : snapshot(persistenceId, found.get(0), room));
    return budget
        .with(Use.byNode(), "check a snapshot of '" + persistenceId + "'", oneRow(), readIfWhole)
        .thenApply(found ->
            found.isPresent() && ChecksumIds.isSnapshotChanged(key.id(), found.get().checksum()));
  }

  /** The latest whole row. To filter by time or id, it first finds the key, and then reads that. */
  private CompletionStage<Optional<Row>> latest(
      String persistenceId, SnapshotCriteria criteria, Set<UUID> skippedIds) {
    if (!criteria.hasTimeBounds() && skippedIds.isEmpty()) {
      return rows.readLatest(persistenceId, criteria)
          .thenCompose(found ->
              found.isEmpty()
                  ? completedFuture(Optional.empty())
                  : wholeOrNext(persistenceId, criteria, skippedIds, found.get(0)));
    }
    return rows.find(persistenceId, criteria, /* limit= */ 1, skippedIds)
        .thenCompose(keys ->
            keys.isEmpty()
                ? completedFuture(Optional.empty())
                : readByKey(persistenceId, criteria, skippedIds, keys.get(0).key()));
  }

  private CompletionStage<Optional<Row>> readByKey(
      String persistenceId, SnapshotCriteria criteria, Set<UUID> skippedIds, SnapshotKey key) {
    return rows.read(persistenceId, key)
        .thenCompose(found ->
            // If there is none, the snapshot was deleted or replaced meanwhile.
            found.isEmpty()
                ? latest(persistenceId, criteria, skippedIds)
                : wholeOrNext(persistenceId, criteria, skippedIds, found.get(0)));
  }

  /**
   * Returns the row if it is complete, and otherwise the next snapshot that matches. A row that
   * lacks columns was never acknowledged: only one replica has all of it, and a read of keys has
   * copied a part of it to another replica.
   */
  private CompletionStage<Optional<Row>> wholeOrNext(
      String persistenceId, SnapshotCriteria criteria, Set<UUID> skippedIds, Row row) {
    if (SnapshotsTable.isWhole(row)) {
      return completedFuture(Optional.of(row));
    }
    SnapshotKey key = SnapshotKey.of(row);
    LOG.info(
        "The snapshot of '{}' at {} lacks columns, since its save was never acknowledged; an earlier one is loaded, if there is one",
        persistenceId,
        key.sequenceNr());
    Set<UUID> more = new HashSet<>(skippedIds);
    more.add(key.id());
    return latest(persistenceId, criteria, more);
  }
}
