// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.verify.Finding;
import io.holdfast.cli.verify.FindingKind;
import io.holdfast.cli.verify.LoggedBatch;
import io.holdfast.cli.verify.Report;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.fence.LostBatches.Lost;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Treats the lost last events of a stream as if they had never been acknowledged. Only for a time
 * in which no node runs: nodes keep events, and states made from them, in memory.
 *
 * <p>An operator asks for it with {@code repair --give-up-events}. For example, the last batch had
 * the events 8–10, and row 9 is lost. The batch is <em>torn</em>, so no node can take the stream
 * over. {@link #apply} then:
 *
 * <ol>
 *   <li>deletes the data that is derived from the events: the stream's snapshots, and the feed's
 *       copies;
 *   <li>voids the batch in the writer log, so that readers of the feed skip it;
 *   <li>removes the rows 8 and 10. The next append gets version 8.
 * </ol>
 *
 * <p>A batch that has lost all its rows needs no step 3.
 *
 * @param found the stream's row when the change was planned
 * @param end the last sequence number that stays
 * @param torn the last batch, if it has lost only some of its data
 * @param logged the entries of all lost batches
 */
record GiveUpEvents(
    List<Finding> findings,
    StreamOwnership found,
    long end,
    Optional<Lost> torn,
    Set<LoggedBatch> logged)
    implements Mend {
  /** Epochs are at least this far apart: a claim deletes rows with the timestamp between them. */
  private static final int EPOCH_STEP = 2;

  static final Set<FindingKind> LOSSES =
      Set.of(FindingKind.MISSING_EVENTS, FindingKind.PARTIAL_BATCH, FindingKind.INCOMPLETE_EVENTS);

  /**
   * Plans the change; empty if a gap would remain. A loss leaves no gap if it is at the stream's
   * end. Nor does it if a later batch has taken the lost versions (has <em>replaced</em> it): then
   * only the log's entry is wrong.
   */
  static Optional<GiveUpEvents> plan(
      Reads reads, Report report, List<Finding> findings, StreamOwnership row) {
    String id = findings.get(0).subject();
    Optional<Lost> torn = reads.get(keyspace -> keyspace.findLostBatch(id, row));
    long end =
        torn.isPresent()
            ? Math.max(row.deletedTo(), torn.get().batch().firstSequenceNr() - 1)
            : reads.get(keyspace -> keyspace.readHighestSequenceNr(id, row));
    if (!findings.stream().allMatch(loss -> leavesNoGap(reads, id, loss, end))) {
      return Optional.empty();
    }
    Set<LoggedBatch> logged = new HashSet<>();
    report.lost().stream().filter(batch -> batch.persistenceId().equals(id)).forEach(logged::add);
    torn.flatMap(GiveUpEvents::entryOf).ifPresent(logged::add);
    return Optional.of(new GiveUpEvents(findings, row, end, torn, logged));
  }

  /** A loss covers the sequence numbers from its {@code first} to its {@code last}. */
  private static boolean leavesNoGap(Reads reads, String id, Finding loss, long end) {
    boolean isAfterEnd = loss.first() > end;
    if (loss.kind() != FindingKind.MISSING_EVENTS) {
      return isAfterEnd;
    }
    boolean isLast = isAfterEnd && !hasBatchFrom(reads, id, loss.last() + 1);
    // A stored batch that begins where the missing one did has replaced it.
    return isLast || hasBatchFrom(reads, id, loss.first());
  }

  /** Whether a stored batch begins exactly at this sequence number. */
  private static boolean hasBatchFrom(Reads reads, String id, long sequenceNr) {
    long partitionNr = reads.keyspace().partitions().after(sequenceNr - 1);
    return reads
        .get(keyspace -> keyspace.scanEvents(id, partitionNr, sequenceNr, sequenceNr).all())
        .stream()
        .anyMatch(row -> row.batchFirstSequenceNr() == sequenceNr);
  }

  private static Optional<LoggedBatch> entryOf(Lost lost) {
    LogEntry batch = lost.batch();
    return lost.logged()
        .map(place ->
            new LoggedBatch(
                lost.writer(),
                place.position(),
                place.index(),
                batch.persistenceId(),
                batch.firstSequenceNr(),
                batch.lastSequenceNr(),
                batch.epoch()));
  }

  @Override
  public String change() {
    return "take the lost batches out of the feed, and let the stream end at event " + end;
  }

  @Override
  public Deletion deletion(Reads reads) {
    List<Deletion> parts = new ArrayList<>();
    parts.add(new RemoveCopies(findings).deletion(reads));
    parts.add(Deletion.counted(reads, "stream_snapshots", " WHERE stream_id = ?", subject()));
    if (torn.isPresent()) {
      DeletedEvents events = new DeletedEvents(reads, subject());
      parts.add(events.upTo(found.deletedTo(), found.deletedTo()));
      parts.add(events.givenUpAfter(end));
    }
    return Deletion.sum(parts);
  }

  /**
   * Removes the events last, so that the next repair finds the damage if this one is cut off.
   *
   * @return why nothing was changed; empty if the change was made
   */
  @Override
  public Optional<String> apply(WritingNode node) {
    String id = subject();
    if (!node.reads().owner(id).equals(Optional.of(found))) {
      return Optional.of("the stream was used meanwhile");
    }
    long tornTo = torn.map(lost -> lost.batch().lastSequenceNr()).orElse(end);
    long lostTo = findings.stream().mapToLong(Finding::last).reduce(tornTo, Math::max);
    deleteDerivedData(node, id, lostTo);
    if (!logged.isEmpty()) {
      new VoidBatches(findings, logged).apply(node);
    }
    if (torn.isPresent()) {
      removeTornRows(node, id, lostTo);
    }
    return Optional.empty();
  }

  /** Step 1. It deletes each snapshot that ends at the last lost event or before it. */
  private void deleteDerivedData(WritingNode node, String id, long lostTo) {
    CassandraStorage storage = node.storage();
    node.change(() -> storage.with(tables -> tables.streamSnapshots().deleteEndingBy(id, lostTo)));
    new RemoveCopies(findings).apply(node);
  }

  /**
   * Step 3. A claim clears the rows after the head that are older than the stream's epoch. So this
   * raises the epoch, puts the head before the torn batch, and then claims the stream.
   */
  private void removeTornRows(WritingNode node, String id, long lostTo) {
    StreamOwnership ended =
        new StreamOwnership(
                found.owner(),
                found.epoch() + EPOCH_STEP,
                /* head= */ end,
                found.deletedTo(),
                found.properties())
            .with(found.truncation());
    node.change(() -> node.storage().takeOwnership(id, ended, found));
    // Cassandra also acknowledges a write that has no effect. ReadBack throws in that case.
    ReadBack.takenOver(node.reads(), findings, found);
    node.change(() -> node.writer().recover(id)); // the claim
    Finding tornRows = new Finding(FindingKind.UNCLEARED_EVENTS, id, end + 1, lostTo, "");
    ReadBack.eventsGone(node.reads(), tornRows, ended.epoch());
  }
}
