// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.ShownOwner;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.verify.Finding;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Tail;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.List;
import java.util.Optional;

/**
 * Takes a stream over, as the next node does that uses it. That deletes the rows that a deletion or
 * an earlier take-over has left, and logs the batches that are in no log.
 *
 * <p>The fence makes this safe at any time. If a node uses the stream at this moment, its actor
 * recovers, and nothing is lost. Since that may fail requests, the stream is left alone if somebody
 * has taken it or deleted events after the change was planned.
 *
 * @param findings all of one stream
 * @param found the stream's row when the change was planned
 * @param owner the owner in that row
 */
record TakeOver(List<Finding> findings, StreamOwnership found, ShownOwner owner) implements Mend {
  @Override
  public String change() {
    return "take the stream over from " + owner.name();
  }

  @Override
  public Deletion deletion(Reads reads) {
    DeletedEvents events = new DeletedEvents(reads, subject());
    return Deletion.sum(
        List.of(
            events.upTo(found.deletedTo(), found.deletedTo()),
            events.after(end(reads), Long.MAX_VALUE)));
  }

  /** A claim keeps the last batch if it is whole, of the present owner, and committed. */
  private long end(Reads reads) {
    Tail tail =
        reads.get(
            keyspace -> keyspace.tails().readTail(subject(), found.head(), found.deletedTo()));
    if (tail.sequenceNr() <= found.settledTo()) {
      return found.settledTo();
    }
    Optional<StoredBatch> whole =
        reads.get(keyspace -> keyspace.tails().readWholeTail(subject(), tail, found.deletedTo()));
    if (whole.isPresent() && !found.hasEpoch(whole.get().entry().epoch())) {
      return found.settledTo();
    }
    return whole.isPresent() && reads.get(keyspace -> keyspace.parts().isCommitted(whole.get()))
        ? tail.sequenceNr()
        : Math.max(found.settledTo(), tail.batchFirstSequenceNr() - 1);
  }

  /** Returns why the stream was left alone; empty if it was taken over. */
  @Override
  public Optional<String> apply(WritingNode node) {
    String persistenceId = subject(); // the stream that the findings are about
    if (!node.reads().owner(persistenceId).equals(Optional.of(found))) {
      return Optional.of("the stream was used meanwhile");
    }
    // A recovery claims the stream for the tool's own writer.
    node.change(() -> node.writer().recover(persistenceId));
    // Throws unless the stream has a later epoch now, and the leftover rows are gone.
    ReadBack.takenOver(node.reads(), findings, found);
    return Optional.empty();
  }
}
