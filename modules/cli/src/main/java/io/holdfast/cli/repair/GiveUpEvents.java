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
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Treats the lost last events of a stream as if they had never been acknowledged. Only for a time
 * in which no node runs: nodes keep events, and states made from them, in memory.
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
  static final Set<FindingKind> LOSSES =
      Set.of(FindingKind.MISSING_EVENTS, FindingKind.PARTIAL_BATCH, FindingKind.INCOMPLETE_EVENTS);

  /**
   * Empty if the stream goes on after lost events, unless other events have taken their versions.
   */
  static Optional<GiveUpEvents> plan(
      Reads reads, Report report, List<Finding> findings, StreamOwnership row) {
    String id = findings.get(0).subject();
    Optional<Lost> torn = reads.get(keyspace -> keyspace.findLostBatch(id, row));
    long end =
        torn.isPresent()
            ? Math.max(row.deletedTo(), torn.get().batch().firstSequenceNr() - 1)
            : reads.get(keyspace -> keyspace.readHighestSequenceNr(id, row));
    for (Finding finding : findings) {
      boolean isMissing = finding.kind() == FindingKind.MISSING_EVENTS;
      boolean isLast =
          finding.first() > end && !(isMissing && beginsBatch(reads, id, finding.last() + 1));
      boolean isReplaced = !isLast && isMissing && beginsBatch(reads, id, finding.first());
      if (!isLast && !isReplaced) {
        return Optional.empty();
      }
    }
    Set<LoggedBatch> logged = new HashSet<>();
    report.lost().stream().filter(batch -> batch.persistenceId().equals(id)).forEach(logged::add);
    torn.flatMap(GiveUpEvents::entryOf).ifPresent(logged::add);
    return Optional.of(new GiveUpEvents(findings, row, end, torn, logged));
  }

  private static boolean beginsBatch(Reads reads, String id, long sequenceNr) {
    long partitionNr = reads.keyspace().partitions().after(sequenceNr - 1);
    return reads
        .get(keyspace -> keyspace.scanEvents(id, partitionNr, sequenceNr, sequenceNr).all())
        .stream()
        .anyMatch(row -> row.batchFirstSequenceNr() == sequenceNr);
  }

  private static Optional<LoggedBatch> entryOf(Lost lost) {
    LogEntry batch = lost.batch();
    return lost.logged()
        .map(
            place ->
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

  /** Removes the events last, so that the next repair finds the damage if this one is cut off. */
  @Override
  public Optional<String> apply(WritingNode node) {
    String id = subject();
    if (!node.reads().owner(id).equals(Optional.of(found))) {
      return Optional.of("the stream was used meanwhile");
    }
    CassandraStorage storage = node.storage();
    long highest =
        findings.stream()
            .mapToLong(Finding::last)
            .reduce(torn.map(lost -> lost.batch().lastSequenceNr()).orElse(end), Math::max);
    node.change(() -> storage.with(tables -> tables.streamSnapshots().deleteEndingBy(id, highest)));
    new RemoveCopies(findings).apply(node);
    if (!logged.isEmpty()) {
      new VoidBatches(findings, logged).apply(node);
    }
    if (torn.isPresent()) {
      // A claim clears the rows after the head that are older than the stream's epoch. So raise the
      // epoch, put the head before the torn batch, and then claim the stream.
      StreamOwnership ended =
          new StreamOwnership(
              found.owner(), found.epoch() + 2, end, found.deletedTo(), found.properties());
      node.change(() -> storage.takeOwnership(id, ended, found));
      ReadBack.takenOver(node.reads(), findings, found);
      node.change(() -> node.writer().recover(id));
      ReadBack.eventsGone(
          node.reads(),
          new Finding(FindingKind.UNCLEARED_EVENTS, id, end + 1, highest, ""),
          ended.epoch());
    }
    return Optional.empty();
  }
}
