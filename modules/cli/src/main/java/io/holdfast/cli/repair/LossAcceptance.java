// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.cli.verify.LoggedBatch;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.schema.DamageRecord.Entry;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fence.Owner;
import io.holdfast.internal.fence.PartDecisions;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Tail;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Lets a refused stream go on. Running nodes and read models may know its lost events, so fillers
 * take their versions. Suppose the stream ends at 7, and has lost 8–10:
 *
 * <ol>
 *   <li>Its owner is revoked, as by any claim, before its end is read.
 *   <li>The batch 8–10 is voided in the owner's log, and the stream's snapshots are deleted.
 *   <li>The stream's row gets the head 7, and an epoch above those of the lost writes. A claim then
 *       clears the remains of the batch.
 *   <li>Fillers take 8–10, and the record says that the loss is accepted.
 * </ol>
 *
 * <p>The nodes refuse the stream until the last step, and all steps can be repeated.
 *
 * @param save gets the intact events among the remains, before they are cleared
 */
record LossAcceptance(
    WritingNode node, String id, List<Entry> losses, Consumer<List<StoredEvent>> save) {
  /** Epochs are at least this far apart: a claim deletes rows with the timestamp between them. */
  private static final int EPOCH_STEP = 2;

  /** Returns the stream's version. */
  long apply() {
    CassandraStorage storage = node.storage();
    storage.fitness().exempt(id);
    long lostTo = losses.stream().mapToLong(Entry::sequenceNr).max().orElseThrow();
    long lostEpoch = losses.stream().mapToLong(Entry::epoch).max().orElseThrow();
    Optional<StreamOwnership> found = node.reads().owner(id);
    StreamOwnership row =
        found.orElseGet(() -> StreamOwnership.createdBy(new Owner(node.writer().id(), 1)));
    for (Owner owner : found.map(StreamOwnership::owners).orElse(List.of())) {
      node.change(() -> storage.revoke(owner.writer(), Map.of(id, owner.epoch())));
    }

    long deletedTo = found.isPresent() ? row.deletedTo() : beforeFirstEvent(lostTo);
    Tail tail = node.change(() -> storage.readTail(id, row.head(), deletedTo));
    long end = endOf(row, tail, deletedTo);
    List<StoredEvent> remains = new DeletedEvents(node.reads(), id).givenUpAfter(end).intact();
    if (!remains.isEmpty()) {
      save.accept(remains);
    }
    Optional<StoredBatch> last = node.change(() -> storage.readBatch(id, Math.max(1, end)));
    if (found.isPresent() && end < lostTo) {
      voidAfter(end, lostTo, row.owner(), last);
    }
    node.change(() -> storage.with(tables -> tables.streamSnapshots().deleteEndingBy(id, lostTo)));

    long epoch = Math.max(row.epoch(), last.map(batch -> batch.entry().epoch()).orElse(0L));
    StreamOwnership ended =
        new StreamOwnership(
                row.owner(),
                Math.max(epoch, lostEpoch) + EPOCH_STEP,
                end,
                deletedTo,
                row.properties())
            .withCheckBy(row.checkedBy());
    if (!node.change(() -> storage.takeOwnership(id, ended, row))) {
      throw new IllegalArgumentException("The stream was used meanwhile. Run the command again.");
    }
    RecoveredStream claimed = node.change(() -> node.writer().recover(id));
    long next = claimed.highestSequenceNr() + 1;
    if (next <= lostTo) {
      node.change(
          () ->
              node.writer().write(id, completedFuture(List.of(Batch.ofFillers(id, next, lostTo)))));
      if (node.change(() -> storage.readBatch(id, lostTo)).isEmpty()) {
        throw new IllegalArgumentException(
            "A tombstone hides the stream's new rows. Check this machine's clock, and run the command again.");
      }
    }
    node.reads().get(keyspace -> keyspace.damage().accept(id, claimed.epoch()));
    return Math.max(lostTo, claimed.highestSequenceNr());
  }

  /** Without a row, the events before the first stored one count as deleted. */
  private long beforeFirstEvent(long lostTo) {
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
  private long endOf(StreamOwnership row, Tail tail, long deletedTo) {
    long settledTo = Math.max(row.head(), deletedTo);
    if (tail.sequenceNr() <= settledTo) {
      return settledTo;
    }
    long beforeTail = Math.max(settledTo, tail.batchFirstSequenceNr() - 1);
    StoredBatch batch =
        node.change(() -> node.storage().readWholeTail(id, tail, deletedTo)).orElse(null);
    if (batch == null) {
      return beforeTail;
    } else if (batch.entry().epoch() < row.epoch() && !row.hasEpoch(batch.entry().epoch())) {
      return settledTo;
    }
    UUID transaction = batch.transaction();
    return transaction == null
            || node.change(() -> PartDecisions.decide(node.storage(), transaction, batch))
                == Decision.COMMIT
        ? tail.sequenceNr()
        : beforeTail;
  }

  /** Reads the log from the last stored batch, until no row can have a lost one any more. */
  private void voidAfter(long end, long lostTo, UUID writer, Optional<StoredBatch> last) {
    long begin = node.change(() -> node.storage().readLogBegin(writer)).position();
    long position =
        last.filter(batch -> batch.writer().equals(writer))
            .map(batch -> Math.max(begin, batch.logPosition()))
            .orElse(begin);
    Set<LoggedBatch> lost = new HashSet<>();
    long lastLostAt = Long.MAX_VALUE;
    while (true) {
      long from = position;
      List<LogRow> rows = node.change(() -> node.storage().readLog(writer, from));
      for (LogRow row : rows) {
        for (int i = 0; i < row.entries().size(); i++) {
          LogEntry entry = row.entries().get(i);
          long to = entry.lastSequenceNr();
          if (!entry.isState() && entry.persistenceId().equals(id) && to > end) {
            lost.add(
                new LoggedBatch(
                    writer, row.position(), i, id, entry.firstSequenceNr(), to, entry.epoch()));
            lastLostAt = to >= lostTo ? row.position() : lastLostAt;
          }
        }
      }
      if (rows.isEmpty() || rows.get(rows.size() - 1).deletableTo() > lastLostAt) {
        break;
      }
      position += rows.size();
    }
    if (!lost.isEmpty()) {
      new VoidBatches(List.of(), lost).apply(node);
    }
  }
}
