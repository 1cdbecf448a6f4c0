// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.cli.common.FoundCut;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.cli.verify.LoggedBatch;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.log.CopyFormat;
import io.holdfast.internal.cassandra.log.StoredCopies;
import io.holdfast.internal.cassandra.schema.DamageRecord.Entry;
import io.holdfast.internal.cassandra.schema.DamageRecord.Kind;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fence.Owner;
import io.holdfast.internal.fence.PartDecisions;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Tail;
import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.StoredBatch;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Lets a refused stream go on. Running nodes and read models may know its lost events, so fillers
 * take their versions. Suppose the stream ends at 7, a node has recorded the loss of 9, and the
 * logs have 8–10:
 *
 * <ol>
 *   <li>Its owner is {@linkplain #revoke revoked}, as by any claim, before the logs and its end are
 *       read. The caller saves the events that are {@linkplain #givenUp given up}.
 *   <li>The record gets the loss of 10, which a second run could no longer find in the logs.
 *   <li>The copies of 8–10 are removed, their entries are voided, and the stream's snapshots are
 *       deleted.
 *   <li>The stream's row gets the head 7, and an epoch above those of the lost writes. A claim then
 *       clears the remains of the batch.
 *   <li>Fillers take 8–10, and the record says that the loss is accepted.
 * </ol>
 *
 * <p>The nodes refuse the stream until the last step, and all steps can be repeated. Methods block.
 */
final class LossAcceptance {
  /** Epochs are at least this far apart: a claim deletes rows with the timestamp between them. */
  private static final int EPOCH_STEP = 2;

  private static final int CHUNK_BYTES = 1 << 20; // of a snapshot; readers take any size

  final String id;

  private final WritingNode node;
  private final CassandraStorage storage;
  private final List<Entry> recorded;
  private final StreamOwnership row;
  private final long lostTo;
  private final long lostEpoch;
  private final long deletedTo;
  private final long end;

  /** The logged batches that the stream does not keep, and has not deleted. */
  private final Map<LoggedBatch, LogEntry> lost;

  /**
   * Reads the end of a revoked stream.
   *
   * @param recorded its losses in the record; none if only a verification has found them
   * @param logged its entries in the logs
   */
  LossAcceptance(
      WritingNode node, String id, List<Entry> recorded, Map<LoggedBatch, LogEntry> logged) {
    this.node = node;
    this.id = id;
    this.storage = node.storage();
    this.recorded = recorded;
    Optional<StreamOwnership> found = node.reads().owner(id);
    this.row = found.orElseGet(() -> StreamOwnership.createdBy(new Owner(node.writer().id(), 1)));
    this.lostTo =
        highest(
            LongStream.concat(
                LongStream.of(row.head()), recorded.stream().mapToLong(Entry::sequenceNr)),
            logged.values().stream().mapToLong(LogEntry::lastSequenceNr));
    this.lostEpoch =
        highest(
            recorded.stream().mapToLong(Entry::epoch),
            logged.values().stream().mapToLong(LogEntry::epoch));
    this.deletedTo = found.isPresent() ? row.deletedTo() : beforeFirstEvent();
    this.end = endOf(node.change(() -> storage.readTail(id, row.head(), deletedTo)));
    this.lost = new HashMap<>(logged);
    lost.keySet().removeIf(batch -> batch.lastSequenceNr() <= row.deletedTo());
    lost.keySet().removeAll(stored(lost.keySet()));
  }

  /** Another epoch in a batch's place has used its versions again, before a node saw the loss. */
  private Set<LoggedBatch> stored(Set<LoggedBatch> batches) {
    Map<LoggedBatch, Long> epochs =
        node.reads()
            .getAll(
                batches.stream().filter(batch -> batch.lastSequenceNr() <= end).toList(),
                (keyspace, batch) ->
                    storage.with(
                        tables -> tables.events().batches().epochOf(id, batch.lastSequenceNr())));
    return epochs.keySet().stream()
        .filter(batch -> Objects.equals(epochs.get(batch), batch.epoch()))
        .collect(Collectors.toSet());
  }

  private static long highest(LongStream some, LongStream others) {
    return LongStream.concat(some, others).max().orElse(0);
  }

  /** Afterwards, no node acknowledges another append to the stream. */
  static void revoke(WritingNode node, String id) {
    for (Owner owner : node.reads().owner(id).map(StreamOwnership::owners).orElse(List.of())) {
      node.change(() -> node.storage().revoke(owner.writer(), Map.of(id, owner.epoch())));
    }
  }

  /** Whether the stream lacks its last events or its row, rather than events in its middle. */
  boolean hasLostItsEnd() {
    return end < lostTo || row.owner().equals(node.writer().id());
  }

  /** The lost events that still have a copy, and the intact remains of a lost batch. */
  List<EventRow> givenUp() {
    Set<EventRow> events = new LinkedHashSet<>();
    for (LogEntry batch : copiedLosses()) {
      CopyPlace place = requireNonNull(batch.copy());
      ByteBuffer copy =
          node.change(() -> storage.with(tables -> tables.copies().read(List.of(place))))
              .getOrDefault(place, StoredCopies.none(place))
              .find(batch);
      List<EventRow> rows = copy == null ? null : CopyFormat.decode(copy, batch);
      if (rows != null) {
        events.addAll(rows);
      }
    }
    for (StoredEvent left : new DeletedEvents(node.reads(), id).givenUpAfter(end).intact()) {
      events.add(SavedEvents.read(node.reads(), left));
    }
    return events.stream().sorted(Comparator.comparingLong(EventRow::sequenceNr)).toList();
  }

  /**
   * Readers of copies do not look at the stream, and a node may remember a log without its voids.
   */
  private List<LogEntry> copiedLosses() {
    return lost.values().stream().filter(batch -> batch.copy() != null).toList();
  }

  /** Returns the stream's version. */
  long apply() {
    storage.fitness().exempt(id);
    Entry loss = new Entry(Kind.LOST, lostEpoch, lostTo, "lacks its event " + lostTo, id);
    node.reads().get(keyspace -> keyspace.damage().add(List.of(loss)));
    node.change(() -> storage.with(tables -> tables.copies().remove(copiedLosses())));
    if (!lost.isEmpty()) {
      new VoidBatches(List.of(), lost.keySet()).apply(node);
    }
    node.change(() -> storage.with(tables -> tables.streamSnapshots().deleteEndingBy(id, lostTo)));
    if (deletedTo > row.deletedTo()) {
      advanceSnapshot();
    }
    RecoveredStream claimed = takeOver();
    fillFrom(claimed.highestSequenceNr() + 1);
    // Every node reads the record again and again, so it keeps only the streams that nodes named.
    node.reads()
        .get(keyspace ->
            recorded.isEmpty()
                ? keyspace.damage().remove(loss::equals)
                : keyspace.damage().accept(id, claimed.epoch()));
    return Math.max(lostTo, claimed.highestSequenceNr());
  }

  /**
   * Lost events before the first stored one will count as deleted, and an actor does not recover
   * from a snapshot before a deletion. So its latest snapshot is saved again after them.
   */
  private void advanceSnapshot() {
    SnapshotCriteria all = SnapshotCriteria.between(0, Long.MAX_VALUE);
    node.change(() -> node.snapshots().load(id, all, found -> completedFuture(found)))
        .filter(latest -> latest.sequenceNr() < deletedTo)
        .map(old ->
            new SnapshotRow(id, deletedTo, old.timestampMillis(), old.snapshot(), old.metadata()))
        .ifPresent(moved -> node.change(() -> node.snapshots().save(moved, CHUNK_BYTES)));
  }

  private RecoveredStream takeOver() {
    Optional<StoredBatch> last = node.change(() -> storage.readBatch(id, Math.max(1, end)));
    long epoch = Math.max(row.epoch(), last.map(batch -> batch.entry().epoch()).orElse(0L));
    StreamOwnership ended =
        new StreamOwnership(
                row.owner(),
                Math.max(epoch, lostEpoch) + EPOCH_STEP,
                end,
                deletedTo,
                row.properties())
            .with(FoundCut.truncation(row, deletedTo, end))
            .withCheckBy(row.checkedBy());
    if (!node.change(() -> storage.takeOwnership(id, ended, row))) {
      throw new IllegalArgumentException(
          "Stream '%s' was used meanwhile. Run the command again.".formatted(id));
    }
    return node.change(() -> node.writer().recover(id));
  }

  private void fillFrom(long next) {
    if (next > lostTo) {
      return;
    }
    node.change(
        () -> node.writer().write(id, completedFuture(List.of(Batch.ofFillers(id, next, lostTo)))));
    if (node.change(() -> storage.readBatch(id, lostTo)).isEmpty()) {
      throw new IllegalArgumentException(
          "A tombstone hides the new rows of stream '%s'. Check this machine's clock, and run the command again."
              .formatted(id));
    }
  }

  /** Without a row, the events before the first stored one count as deleted. */
  private long beforeFirstEvent() {
    long lastPartition = node.reads().keyspace().partitions().highestOf(lostTo + 1);
    for (long partition = 0; partition <= lastPartition; partition++) {
      long number = partition;
      List<StoredEvent> rows =
          node.reads().get(keyspace -> keyspace.scanEvents(id, number, 1, Long.MAX_VALUE).next());
      if (!rows.isEmpty()) {
        return rows.get(0).sequenceNr() - 1;
      }
    }
    return lostTo;
  }

  /** The last batch stays if it is whole, of no former owner, and not aborted. */
  private long endOf(Tail tail) {
    long settledTo = Math.max(row.head(), deletedTo);
    if (tail.sequenceNr() <= settledTo) {
      return lastWholeBatchUpTo(settledTo);
    }
    long beforeTail = Math.max(settledTo, tail.batchFirstSequenceNr() - 1);
    StoredBatch batch = node.change(() -> storage.readWholeTail(id, tail, deletedTo)).orElse(null);
    if (batch == null) {
      return beforeTail;
    } else if (batch.entry().epoch() < row.epoch() && !row.hasEpoch(batch.entry().epoch())) {
      return settledTo;
    }
    UUID transaction = batch.transaction();
    return transaction == null
            || node.change(() -> PartDecisions.decide(storage, transaction, batch))
                == Decision.COMMIT
        ? tail.sequenceNr()
        : beforeTail;
  }

  /** The loss may also include events from before the last takeover, which the row counts. */
  private long lastWholeBatchUpTo(long settledTo) {
    if (settledTo == deletedTo || node.change(() -> storage.readBatch(id, settledTo)).isPresent()) {
      return settledTo;
    }
    Tail tail = node.change(() -> storage.readTail(id, /* head= */ deletedTo, deletedTo));
    if (tail.sequenceNr() <= deletedTo) {
      return deletedTo;
    }
    return node.change(() -> storage.readWholeTail(id, tail, deletedTo)).isPresent()
        ? Math.min(settledTo, tail.sequenceNr())
        : Math.max(deletedTo, tail.batchFirstSequenceNr() - 1);
  }
}
