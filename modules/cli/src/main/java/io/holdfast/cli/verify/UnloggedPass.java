// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.cli.verify.Knowledge.Batch;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.writerlog.LogRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges the batches that the scan of events found in no writer log. At a stream's end, they are
 * harmless: the stream's next owner <em>adopts</em> (puts into its own log) all batches after the
 * last logged one. Elsewhere, the feed will never have them. For example, if only b of the batches
 * a, b, c, d is logged, then c and d are unadopted, and a is damage. So each stream's batches are
 * judged from the last to the first.
 */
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

  /** A pass of one part. */
  Pass unlogged() {
    return new Pass("Unlogged events", 1, index -> knowledge.findings().addAll(findLasting()));
  }

  /** Repeats {@link #find} for a moment while it finds something, to rule out writes in flight. */
  private List<Finding> findLasting() {
    // The batches are judged together, so they count as one suspect.
    return reads.confirm(List.of(this), all -> find());
  }

  /** Looks again for batches that were in no log. They may have been logged since. */
  private List<Finding> find() {
    if (knowledge.unlogged().isEmpty()) {
      return List.of();
    }
    logs.collectLatest(); // Adds the batches of new log rows to the filter.
    knowledge.unlogged().removeIf(batch -> knowledge.logged().mayHave(batch.key()));
    return judge(remainingLastFirst());
  }

  /** Leaves out streams with changed events, because a changed header may hide where they end. */
  private List<Batch> remainingLastFirst() {
    return knowledge.unlogged().stream()
        .filter(batch -> !knowledge.findings().hasChangedEvents(batch.persistenceId()))
        .collect(Collectors.groupingBy(Batch::persistenceId))
        .entrySet()
        .stream()
        .flatMap(stream -> stillInStream(stream.getKey(), stream.getValue()))
        .sorted(Comparator.comparingLong(Batch::firstSequenceNr).reversed())
        .toList();
  }

  private List<Finding> judge(List<Batch> lastFirst) {
    List<Finding> found = new ArrayList<>();
    // For each stream, where the batches begin that a claim logs: all after the last logged one.
    Map<String, Long> unadoptedFrom = new HashMap<>();
    for (Batch batch : lastFirst) {
      String id = batch.persistenceId();
      long after = batch.lastSequenceNr() + 1;
      boolean onlyUnadoptedFollow = unadoptedFrom.getOrDefault(id, 0L) == after;
      Optional<StoredEvent> next = onlyUnadoptedFollow ? Optional.empty() : readEventAfter(batch);
      if (next.isEmpty()) {
        unadoptedFrom.put(id, batch.firstSequenceNr());
        found.add(finding(FindingKind.UNADOPTED_BATCH, batch));
      } else if (!mayBeAdopted(batch, next.get())) {
        found.add(finding(FindingKind.UNLOGGED_BATCH, batch));
      }
    }
    return found;
  }

  private static Finding finding(FindingKind kind, Batch batch) {
    return new Finding(
        kind, batch.persistenceId(), batch.firstSequenceNr(), batch.lastSequenceNr());
  }

  /**
   * The batches that are a part of their stream. One may have been deleted since, or cleared by a
   * claim, and other events may have taken its place. So the batch is read again, after the
   * stream's row.
   */
  private Stream<Batch> stillInStream(String id, List<Batch> batches) {
    Optional<StreamOwnership> found = reads.owner(id);
    if (found.isEmpty()) {
      return Stream.empty();
    }
    StreamOwnership owner = found.get();
    List<Batch> stored = batches.stream().filter(batch -> isStored(batch, owner)).toList();
    // A stored last batch is beyond the stream's end if its transaction is not committed.
    long highest =
        stored.isEmpty() ? 0 : reads.get(keyspace -> keyspace.readHighestSequenceNr(id, owner));
    return stored.stream().filter(batch -> batch.lastSequenceNr() <= highest);
  }

  private boolean isStored(Batch batch, StreamOwnership owner) {
    boolean isDeleted = batch.lastSequenceNr() <= owner.deletedTo();
    boolean wasKeptByTakeover = batch.lastSequenceNr() <= owner.head();
    boolean isOfPresentOwner = owner.hasEpoch(batch.epoch());
    return !isDeleted
        && (wasKeptByTakeover || isOfPresentOwner)
        && read(batch.persistenceId(), batch.firstSequenceNr(), batch.lastSequenceNr())
            .filter(row -> row.epoch() == batch.epoch())
            .isPresent();
  }

  /**
   * Whether the next owner may have logged the batch in a row that {@code feed.retention} has
   * deleted. An owner does so before it writes its first event.
   */
  private boolean mayBeAdopted(Batch batch, StoredEvent next) {
    UUID writer = next.writer();
    return writer != null && next.epoch() != batch.epoch() && hasDeletedLogRows(writer);
  }

  private boolean hasDeletedLogRows(UUID writer) {
    return begins.isDeleted(writer, LogRow.FIRST_POSITION);
  }

  private Optional<StoredEvent> readEventAfter(Batch batch) {
    long next = batch.lastSequenceNr() + 1;
    return read(batch.persistenceId(), /* batchBegins= */ next, /* sequenceNr= */ next);
  }

  /** Reads one event. A whole batch lies in one partition, which its first number determines. */
  private Optional<StoredEvent> read(String id, long batchBegins, long sequenceNr) {
    long partitionNr = reads.keyspace().partitions().after(batchBegins - 1);
    return reads
        .get(keyspace -> keyspace.scanEvents(id, partitionNr, sequenceNr, sequenceNr).all())
        .stream()
        .findFirst();
  }
}
