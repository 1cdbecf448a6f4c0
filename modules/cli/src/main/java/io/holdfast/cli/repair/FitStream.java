// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.FoundCut;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.verify.Finding;
import io.holdfast.cli.verify.FindingKind;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fence.Owner;
import io.holdfast.internal.fence.PartDecisions;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Tail;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Makes a stream's row fit its events, and takes the stream over. A backup of a running store may
 * have the two from different moments: then the row lacks the last owner or the last deletion, or
 * knows events that the backup does not have. Only for a time in which no node runs.
 *
 * <p>The new row is computed from the events. For example, the row has the head 9 and no deletion,
 * but only the events 3–7 exist. The new row is deleted up to 2, and has the head 7. Its owner is
 * the later one of the row's owner and the last batch's writer.
 *
 * <p>The row is the stream's {@link StreamOwnership}, and its <em>head</em> is the highest sequence
 * number when its owner took over. {@link Planner} chooses this change for {@code repair
 * --restored}.
 *
 * @param findings the stream's findings that this change mends, ordered by kind and number
 * @param found the stream's row when the change was planned; empty if there is none, but events
 */
record FitStream(List<Finding> findings, Optional<StreamOwnership> found) implements Mend {
  @Override
  public String change() {
    return "make the stream's row fit its events, and take the stream over";
  }

  @Override
  public Deletion deletion(Reads reads) {
    OptionalLong deletedTo = findDeletedTo(reads);
    if (deletedTo.isEmpty()) {
      return Deletion.NOTHING;
    }
    End end =
        findEnd(
            reads,
            deletedTo.getAsLong(),
            batch -> reads.get(keyspace -> keyspace.parts().isCommitted(batch)));
    DeletedEvents events = new DeletedEvents(reads, persistenceId());
    long formerDeletedTo = found.map(StreamOwnership::deletedTo).orElse(0L);
    return Deletion.sum(
        List.of(
            events.upTo(formerDeletedTo, deletedTo.getAsLong()),
            events.after(end.head(), Long.MAX_VALUE)));
  }

  /** Returns why nothing was changed; empty after the change. */
  @Override
  public Optional<String> apply(WritingNode node) {
    if (!node.reads().owner(persistenceId()).equals(found)) {
      return Optional.of("the stream was used meanwhile");
    }
    OptionalLong fittingDeletedTo = findDeletedTo(node.reads());
    if (fittingDeletedTo.isEmpty()) {
      return Optional.of("the missing events are neither the first nor the last ones");
    }
    long deletedTo = fittingDeletedTo.getAsLong();
    End end = findEnd(node.reads(), deletedTo, batch -> keepOrClear(node, batch));
    Owner owner = end.owner();
    StreamOwnership before = found.orElseGet(() -> StreamOwnership.createdBy(owner));
    StreamOwnership fitting =
        new StreamOwnership(
                owner.writer(), owner.epoch(), end.head(), deletedTo, before.properties())
            .with(FoundCut.truncation(before, deletedTo, end.head()));
    if (!node.change(() -> node.storage().takeOwnership(persistenceId(), fitting, before))) {
      return Optional.of("the stream was used meanwhile");
    }
    takeOver(node, fitting);
    return Optional.empty();
  }

  /** The stream that all findings are about. */
  private String persistenceId() {
    return subject();
  }

  /** Up to where events count as deleted; empty if some are missing in the stream's middle. */
  private OptionalLong findDeletedTo(Reads reads) {
    long deletedTo = found.map(StreamOwnership::deletedTo).orElseGet(this::beforeFirstEvent);
    for (Finding gap : findings.stream().filter(FitStream::isGap).toList()) {
      boolean isAtBeginning = gap.first() <= deletedTo + 1 && !lacksWholeStream(reads, gap);
      if (isAtBeginning) {
        // Missing first events count as deleted, even if lost. Their numbers are not used again.
        deletedTo = Math.max(deletedTo, gap.last());
      } else if (!isAtEnd(reads, gap)) {
        return OptionalLong.empty();
      }
    }
    return OptionalLong.of(deletedTo);
  }

  /**
   * Whether no event is left, and nothing shows a deletion. The stream is then younger than the
   * backup's events. If it counted as deleted, a manager would never redo its process.
   */
  private boolean lacksWholeStream(Reads reads, Finding gap) {
    long next = reads.keyspace().partitions().after(gap.last());
    return gap.first() == 1
        && isAtEnd(reads, gap)
        && reads.get(keyspace -> keyspace.readLastEvent(persistenceId(), next)).isEmpty()
        && reads.get(keyspace -> keyspace.readLatestSnapshot(persistenceId())).isEmpty();
  }

  private static boolean isGap(Finding finding) {
    return finding.kind() == FindingKind.MISSING_EVENTS
        || finding.kind() == FindingKind.PARTIAL_BATCH;
  }

  /** Whether whole batches are missing, and none follows. A lower head mends that. */
  private boolean isAtEnd(Reads reads, Finding gap) {
    return gap.kind() == FindingKind.MISSING_EVENTS && readBatch(reads, gap.last() + 1).isEmpty();
  }

  private record End(long head, Owner owner) {}

  /**
   * Finds the real end without the row's head, which may be wrong. The last batch stays only if it
   * is found, and is not a part of an uncommitted transaction.
   */
  private End findEnd(Reads reads, long deletedTo, Predicate<StoredBatch> isCommitted) {
    Tail tail =
        reads.get(keyspace -> keyspace.tails().readTail(persistenceId(), /* head= */ 0, deletedTo));
    Optional<StoredBatch> last = readBatch(reads, tail.sequenceNr());
    boolean keepsLastBatch = last.filter(isCommitted).isPresent();
    long lastKept = keepsLastBatch ? tail.sequenceNr() : tail.batchFirstSequenceNr() - 1;
    return new End(Math.max(deletedTo, lastKept), latestOwner(last));
  }

  private Owner latestOwner(Optional<StoredBatch> lastBatch) {
    return Stream.concat(
            found.map(row -> new Owner(row.owner(), row.epoch())).stream(),
            lastBatch.map(batch -> new Owner(batch.writer(), batch.entry().epoch())).stream())
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  /** Claims the stream, and checks that it then has a later owner, and no leftover rows. */
  private void takeOver(WritingNode node, StreamOwnership fitting) {
    // Read the row back first. If the write had no effect, the takeover would use the old row.
    if (node.reads()
        .owner(persistenceId())
        .filter(row -> row.owner().equals(fitting.owner()) && row.epoch() == fitting.epoch())
        .filter(row -> row.head() == fitting.head() && row.deletedTo() == fitting.deletedTo())
        .isEmpty()) {
      throw new HiddenChangeException("the stream's row still does not fit");
    }
    node.change(() -> node.writer().recover(persistenceId()));
    ReadBack.takenOver(node.reads(), findings, fitting);
  }

  /** If there is no row, the events before the first one were deleted. */
  private long beforeFirstEvent() {
    return findings.stream()
            .filter(finding -> finding.kind() == FindingKind.UNKNOWN_STREAM)
            .mapToLong(Finding::first)
            .min()
            .orElseThrow()
        - 1;
  }

  private Optional<StoredBatch> readBatch(Reads reads, long sequenceNr) {
    return reads.get(keyspace -> keyspace.tails().readBatch(persistenceId(), sequenceNr));
  }

  /**
   * Decides the batch's transaction as a claim does, and returns whether the batch stays. An
   * aborted part is cleared before the row changes: beside a seal, a row that names the part's
   * epoch would pass for a proof of the commit.
   */
  private boolean keepOrClear(WritingNode node, StoredBatch last) {
    UUID transaction = last.transaction();
    if (transaction == null
        || node.change(() -> PartDecisions.decide(node.storage(), transaction, last))
            == Decision.COMMIT) {
      return true;
    }
    LogEntry part = last.entry();
    node.change(
        () -> node.storage().clearAfter(persistenceId(), part.firstSequenceNr() - 1, part.epoch()));
    return false;
  }
}
