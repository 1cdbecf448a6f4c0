// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.verify.Knowledge.Batch;
import io.holdfast.internal.cassandra.tool.StoredEvent;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.writerlog.LogRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Decides about the batches that seemed to be in no log. */
final class UnloggedPass {
  private final Reads reads;
  private final Knowledge knowledge;
  private final LogPasses logs;
  private final LogBegins begins;

  UnloggedPass(Reads reads, Knowledge knowledge, LogPasses logs, LogBegins begins) {
    this.begins = begins;
    this.reads = reads;
    this.knowledge = knowledge;
    this.logs = logs;
  }

  Pass unlogged() {
    return new Pass(
        "Unlogged events",
        1,
        index -> knowledge.findings().addAll(reads.confirm(List.of(this), UnloggedPass::find)));
  }

  /** Looks again for batches that were in no log. They may have been logged since. */
  private List<Finding> find() {
    if (knowledge.unlogged().isEmpty()) {
      return List.of();
    }
    logs.noteLatest();
    knowledge.unlogged().removeIf(batch -> knowledge.logged().mayHave(batch.key()));
    List<Batch> lastFirst =
        knowledge.unlogged().stream()
            .filter(batch -> !knowledge.findings().hasChangedEvents(batch.persistenceId()))
            .filter(this::isHistory)
            .sorted(Comparator.comparingLong(Batch::firstSequenceNr).reversed())
            .toList();
    List<Finding> found = new ArrayList<>();
    // For each stream, where the batches begin that a claim logs: all after the last logged one.
    Map<String, Long> unadopted = new HashMap<>();
    for (Batch batch : lastFirst) {
      String id = batch.persistenceId();
      long after = batch.lastSequenceNr() + 1;
      Optional<StoredEvent> next = read(batch, after, after);
      boolean isAtEnd = unadopted.getOrDefault(id, 0L) == after || next.isEmpty();
      if (isAtEnd) {
        unadopted.put(id, batch.firstSequenceNr());
      } else if (next.filter(row -> mayBeAdopted(batch, row)).isPresent()) {
        continue;
      }
      found.add(
          new Finding(
              isAtEnd ? FindingKind.UNADOPTED_BATCH : FindingKind.UNLOGGED_BATCH,
              id,
              batch.firstSequenceNr(),
              batch.lastSequenceNr()));
    }
    return found;
  }

  /**
   * Whether the batch is a part of the stream. It may have been deleted since, or cleared by a
   * claim, and other events may have taken its place. So its row is read after the owner. The last
   * batch may belong to a transaction that is not committed.
   */
  private boolean isHistory(Batch batch) {
    Optional<StreamOwnership> owner = reads.owner(batch.persistenceId());
    return owner.isPresent()
        && owner.get().deletedTo() < batch.lastSequenceNr()
        && (batch.lastSequenceNr() <= owner.get().head() || owner.get().hasEpoch(batch.epoch()))
        && read(batch, batch.firstSequenceNr(), batch.lastSequenceNr())
            .filter(row -> row.epoch() == batch.epoch())
            .isPresent()
        && batch.lastSequenceNr()
            <= reads.get(
                keyspace -> keyspace.readHighestSequenceNr(batch.persistenceId(), owner.get()));
  }

  /**
   * Whether the next owner may have logged the batch in a row that {@code feed.retention} has
   * deleted. An owner does so before it writes its first event.
   */
  private boolean mayBeAdopted(Batch batch, StoredEvent next) {
    UUID writer = next.writer();
    return writer != null
        && next.epoch() != batch.epoch()
        && begins.isDeleted(writer, LogRow.FIRST_POSITION);
  }

  /** Reads a row of the batch that begins with a sequence number. */
  private Optional<StoredEvent> read(Batch stream, long batchBegins, long sequenceNr) {
    long partitionNr = reads.keyspace().partitions().after(batchBegins - 1);
    return reads
        .get(
            keyspace ->
                keyspace
                    .scanEvents(stream.persistenceId(), partitionNr, sequenceNr, sequenceNr)
                    .all())
        .stream()
        .findFirst();
  }
}
