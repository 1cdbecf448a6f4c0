// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import static java.util.Objects.requireNonNull;

import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fence.PartDecisions;
import io.holdfast.internal.fence.PartDecisions.Answer;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A part of a transaction that has no commit in the table {@code transactions}, and is not simply
 * aborted. {@link PartDecisions} judges it, as for claims and reads. The tool also meets parts that
 * they never ask about: those that are history already, and those that the stream's row does not
 * know.
 *
 * @param row one of the part's rows
 * @param answer the evidence of this stream alone
 */
public record UncommittedPart(StoredEvent row, Answer answer) {
  /** Finds such parts among scanned rows. Nodes may run meanwhile. Blocks. */
  public static List<UncommittedPart> among(Reads reads, List<StoredEvent> rows) {
    List<StoredEvent> parts = rows.stream().filter(row -> row.transaction() != null).toList();
    return reads
        .getAll(parts, (keyspace, part) -> keyspace.hasCommit(requireNonNull(part.transaction())))
        .entrySet()
        .stream()
        .filter(hasCommit -> !hasCommit.getValue())
        .flatMap(part -> judge(reads, part.getKey()).stream())
        .toList();
  }

  private static Optional<UncommittedPart> judge(Reads reads, StoredEvent part) {
    Optional<StreamOwnership> owner = reads.owner(part.persistenceId());
    Answer ofNodes = reads.get(keyspace -> keyspace.parts().find(part.batch()));
    Optional<Answer> ifUndecided =
        ofNodes == Answer.COMMITTED ? Optional.of(ofNodes) : byStream(reads, part, owner, ofNodes);
    // A decision is stored before any evidence of it, so it is read last.
    Optional<Decision> stored =
        reads.get(keyspace -> keyspace.tails().readDecision(requireNonNull(part.transaction())));
    return ifUndecided
        .filter(answer ->
            stored.isEmpty() || (stored.get() == Decision.ABORT && ofNodes == Answer.COMMITTED))
        .map(answer -> new UncommittedPart(part, answer));
  }

  /** Empty if a takeover has ended the stream before the part. */
  private static Optional<Answer> byStream(
      Reads reads, StoredEvent part, Optional<StreamOwnership> owner, Answer ofNodes) {
    if (isHistory(reads, part, owner.map(StreamOwnership::settledTo).orElse(0L))) {
      return Optional.of(Answer.COMMITTED);
    } else if (owner.isEmpty() || owner.get().epoch() < part.epoch()) {
      // A seal shows that the transaction has ended. Only the lost row could tell how.
      boolean isSealed =
          reads
              .get(keyspace -> keyspace.tails().readSeal(part.batch().writer()))
              .filter(seal -> seal.covers(part.persistenceId()))
              .isPresent();
      return Optional.of(isSealed ? Answer.LOST : ofNodes);
    }
    return owner.filter(row -> row.hasEpoch(part.epoch())).map(row -> ofNodes);
  }

  /** Whether a takeover has kept the part, or its writer has gone on in the same epoch. */
  private static boolean isHistory(Reads reads, StoredEvent part, long settledTo) {
    long last = part.batchLastSequenceNr();
    boolean isSettled = last <= settledTo; // Then read it again: other events may have its place.
    long sequenceNr = isSettled ? last : last + 1;
    long partitionNr = isSettled ? part.partitionNr() : reads.keyspace().partitions().after(last);
    return reads
        .get(keyspace ->
            keyspace.scanEvents(part.persistenceId(), partitionNr, sequenceNr, sequenceNr).all())
        .stream()
        .anyMatch(row -> row.epoch() == part.epoch());
  }

  public UUID transaction() {
    return requireNonNull(row.transaction());
  }

  /** Otherwise the transaction may be in flight, or its node has crashed. */
  boolean isDamage() {
    return answer != Answer.UNCOMMITTED;
  }

  public Finding finding() {
    return new Finding(
        FindingKind.MISSING_COMMIT,
        row.persistenceId(),
        row.batchFirstSequenceNr(),
        row.sequenceNr(),
        "transaction " + transaction());
  }
}
