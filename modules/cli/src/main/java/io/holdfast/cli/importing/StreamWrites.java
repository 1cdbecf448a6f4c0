// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.copy.Batches;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.Writer;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes an import's changes to one persistence id in Holdfast. The first change of the stream takes
 * it over. Not thread-safe.
 *
 * <p>{@link IdImport} calls {@link #add} for each new event, and at the end {@link #advanceTo},
 * which writes the buffered rest. Events keep their sequence numbers, but a stream cannot have
 * gaps. So missing numbers are used up in one of two ways:
 *
 * <ul>
 *   <li>The old tables begin at event 501. No earlier event is to be kept, so 1–500 are
 *       <em>skipped</em>: they count as deleted, and need no rows.
 *   <li>The old tables have 1–7 and 10. Then 8 and 9 get <em>fillers</em>, which are rows without
 *       an event.
 * </ul>
 */
final class StreamWrites {
  private static final int MAX_EVENTS = 1_000;
  private static final int MAX_BYTES = 256 << 10;

  /** The most missing sequence numbers that are filled with one wait for an answer. */
  private static final int MAX_FILLERS = 1_000;

  private final Target target;
  private final WritingNode node;
  private final Writer<EventRow> writer;
  private final String id;
  private final long sourceDeletedTo;
  private final long sourceSnapshot;
  private final List<EventRow> waiting = new ArrayList<>();
  private long waitingBytes;
  private boolean owned;

  /** The stream's highest sequence number, without the events that are still {@link #waiting}. */
  private long highest;

  private long deletedTo;
  private long written;

  /**
   * @param sourceSnapshot the sequence number of the source's latest snapshot; -1 for none
   */
  StreamWrites(Target target, String id, Copy found, long sourceDeletedTo, long sourceSnapshot) {
    this.target = target;
    this.node = target.node();
    this.writer = node.writer();
    this.id = id;
    this.sourceDeletedTo = sourceDeletedTo;
    this.sourceSnapshot = sourceSnapshot;
    this.highest = found.highest();
    this.deletedTo = found.deletedTo();
  }

  /** The number of events that were written. */
  long written() {
    return written;
  }

  /** Whether the stream was taken over. */
  boolean owns() {
    return owned;
  }

  long deletedTo() {
    return deletedTo;
  }

  /** Takes the stream over, which also logs its last batch. */
  void own() {
    if (owned) {
      return;
    }
    RecoveredStream stream = target.own(id);
    if (stream.highestSequenceNr() != highest || stream.deletedTo() != deletedTo) {
      throw new StorageException("somebody else writes to it in Holdfast", Effect.NONE);
    }
    owned = true;
  }

  void add(EventRow event) {
    long bytes = Limits.sizeOf(event);
    boolean isBufferFull = waiting.size() == MAX_EVENTS || waitingBytes + bytes > MAX_BYTES;
    boolean followsGap = event.sequenceNr() != highest + waiting.size() + 1;
    if (isBufferFull || followsGap) {
      advanceTo(event.sequenceNr() - 1);
    }
    waiting.add(event);
    waitingBytes += bytes;
  }

  /**
   * Writes the waiting events, and uses up the sequence numbers after them. An actor then never
   * gets a number that a snapshot or a deletion hides.
   */
  void advanceTo(long sequenceNr) {
    if (!waiting.isEmpty()) {
      write(Batches.of(waiting, highest, WritingNode.maxBatchSize(node.reads().keyspace())));
      written += waiting.size();
      waiting.clear();
      waitingBytes = 0;
    }
    boolean keepsNoEvent = highest <= Math.max(sourceDeletedTo, deletedTo);
    long skippedTo = lastToSkip(sequenceNr);
    if (skippedTo > highest && keepsNoEvent) {
      delete(); // Only a stream without events can skip numbers.
      skipTo(skippedTo);
    }
    while (sequenceNr > highest) {
      node.reads().count(1); // Keeps to the command's rate limit.
      write(List.of(Batch.ofFillers(id, highest + 1, Math.min(sequenceNr, highest + MAX_FILLERS))));
    }
  }

  /** Skipped numbers count as deleted, so a gap after the snapshot would fail the recovery. */
  private long lastToSkip(long endOfGap) {
    boolean canFill =
        sourceSnapshot >= sourceDeletedTo && endOfGap - sourceSnapshot <= Limits.MAX_GAP;
    return canFill ? Math.min(endOfGap, sourceSnapshot) : endOfGap;
  }

  private void skipTo(long sequenceNr) {
    own();
    Answers.get(writer.skipTo(id, sequenceNr));
    highest = sequenceNr;
    deletedTo = sequenceNr;
  }

  private void write(List<Batch<EventRow>> batches) {
    own();
    Answers.get(writer.write(id, completedFuture(batches)));
    highest = batches.get(batches.size() - 1).lastSequenceNr();
  }

  /** Deletes the events that the source has deleted. */
  void delete() {
    long to = Math.min(sourceDeletedTo, highest);
    if (to > deletedTo) {
      own();
      Answers.get(writer.deleteTo(id, to));
      deletedTo = to;
    }
  }

  void save(SnapshotRow snapshot, int chunkBytes) {
    if (highest == 0) {
      skipTo(0); // Creates an empty stream, whose owner shows that the snapshot is imported.
    }
    Answers.get(node.snapshots().save(snapshot, chunkBytes));
  }

  void deleteSnapshot(long sequenceNr) {
    Answers.get(node.snapshots().delete(id, SnapshotCriteria.between(sequenceNr, sequenceNr)));
  }
}
