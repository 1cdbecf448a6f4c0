// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.fence.Writer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Copies streams. A copy has the same events at the same versions, the same deletions and the same
 * properties. If the target has the beginning of a stream, only the rest is written. Thread-safe.
 *
 * <p>{@link KeyspaceCopy} calls {@link #run} for each stream, while the source may be in use. For
 * example, the original has the events 11–90, and an earlier run has copied 1–60:
 *
 * <ol>
 *   <li>Compare the digests of 11–60 on both sides. If they differ, report that, and write nothing.
 *   <li>Take the target's stream over, write 61–90, and delete 1–10.
 *   <li>Read the copy back, and compare the digests of 11–90.
 * </ol>
 */
final class StreamCopy {
  /** The properties of a stream that has none any more: they can be replaced, and not removed. */
  private static final String NO_PROPERTIES = "{}";

  /** The problem if the original is not {@code complete()}: its last batch is in doubt. */
  private static final String IN_DOUBT =
      "a node is taking the original over, or died while it did: copy again; if that does not help,"
          + " use the stream once";

  /**
   * The result for one stream.
   *
   * @param events how many events were written
   * @param problem why the target does not have the whole stream; empty if it has
   */
  record Outcome(long events, String problem) {}

  private final LocalNode source;
  private final WritingNode target;
  private final EventReads originals;
  private final EventReads copies;

  /**
   * @param reads of the source
   */
  StreamCopy(LocalNode source, Reads reads, WritingNode target) {
    this.source = source;
    this.target = target;
    this.originals = new EventReads(source.storage(), reads);
    this.copies = new EventReads(target.storage(), target.reads());
  }

  /**
   * Copies a stream, and compares the copy with the original. Can be retried after a failure.
   *
   * @throws StorageException if events cannot be read or written
   */
  Outcome run(String id) {
    SettledStream original = source.settled(id);
    SettledStream earlierCopy = target.node().settled(id);
    EventDigest originalDigest = new EventDigest(); // Steps 1 and 2 fill it, and step 3 uses it.
    if (!isBeginningOf(id, original, earlierCopy, originalDigest)) {
      return difference(
          id, original, /* written= */ 0, "the target has other events in this stream");
    }
    long written = 0;
    // A killed run may have stored the last batch without logging it. The takeover logs it.
    if (!isUpToDate(original, earlierCopy) || !target.isLogged(id, earlierCopy)) {
      written = write(id, original, earlierCopy, originalDigest);
      if (!readsBackEqual(id, original, originalDigest)) {
        return difference(id, original, written, "the copy differs from the original");
      }
    }
    return new Outcome(written, original.complete() ? "" : IN_DOUBT);
  }

  /**
   * Step 1: whether the earlier copy, which may be empty, is the beginning of the original.
   *
   * @param originalDigest gets the original's events up to the end of that copy
   */
  private boolean isBeginningOf(
      String id, SettledStream original, SettledStream earlierCopy, EventDigest originalDigest) {
    if (earlierCopy.sequenceNr() > original.sequenceNr()) {
      return false;
    }
    long first = original.deletedTo() + 1;
    originals.forEachPage(
        id, first, earlierCopy.sequenceNr(), page -> page.forEach(originalDigest::add));
    return earlierCopy.deletedTo() <= original.deletedTo()
        && copies.digest(id, first, earlierCopy.sequenceNr()).equals(originalDigest.value());
  }

  /** Step 3: whether the target now has the same stream as the source. */
  private boolean readsBackEqual(String id, SettledStream original, EventDigest originalDigest) {
    SettledStream copy = target.node().settled(id);
    long first = original.deletedTo() + 1;
    return isUpToDate(original, copy)
        && copies.digest(id, first, copy.sequenceNr()).equals(originalDigest.value());
  }

  /** Reports a difference. Throws for a retry if a deletion in the source may have caused it. */
  private Outcome difference(String id, SettledStream original, long written, String problem) {
    if (source.settled(id).deletedTo() != original.deletedTo()) {
      throw new StorageException(
          "events of the original were deleted meanwhile: copy again", Effect.NONE);
    }
    return new Outcome(written, original.complete() ? problem : IN_DOUBT);
  }

  private static boolean isUpToDate(SettledStream original, SettledStream copy) {
    return copy.sequenceNr() == original.sequenceNr()
        && copy.deletedTo() == original.deletedTo()
        && copy.truncation().equals(original.truncation())
        && Objects.equals(copy.properties(), properties(original, copy.properties()));
  }

  /** The properties that the copy must get, if it has {@code copied} now. */
  private static @Nullable String properties(SettledStream original, @Nullable String copied) {
    return original.properties() == null && copied != null ? NO_PROPERTIES : original.properties();
  }

  /**
   * Step 2: writes the events that the target lacks, and then the deletion and the properties.
   *
   * @param originalDigest gets these events, so that it then covers the whole original
   * @return the number of events
   */
  private long write(
      String id, SettledStream original, SettledStream earlierCopy, EventDigest originalDigest) {
    RecoveredStream owned = skipDeleted(id, original, takeOver(id, earlierCopy));
    long written = writeEvents(id, original, owned, originalDigest);
    writeDeletionAndProperties(id, original, owned);
    return written;
  }

  private long writeEvents(
      String id, SettledStream original, RecoveredStream owned, EventDigest originalDigest) {
    int maxBatchSize = WritingNode.maxBatchSize(target.reads().keyspace());
    long[] written = new long[1];
    long[] highest = {owned.highestSequenceNr()};
    originals.forEachPage(
        id,
        owned.highestSequenceNr() + 1,
        original.sequenceNr(),
        page -> {
          page.forEach(originalDigest::add);
          target.reads().count(page.size()); // Waits if the rate of rows is exceeded.
          List<Batch<EventRow>> batches = Batches.of(page, highest[0], maxBatchSize);
          batches.forEach(this::commit);
          Answers.get(target.writer().write(id, completedFuture(batches)));
          written[0] += page.size();
          highest[0] = page.get(page.size() - 1).sequenceNr();
        });
    if (highest[0] < original.sequenceNr()) {
      // The original ends with numbers that have no events. The copy must use them up, too.
      Batch<EventRow> fillers = Batch.ofFillers(id, highest[0] + 1, original.sequenceNr());
      Answers.get(target.writer().write(id, completedFuture(List.of(fillers))));
    }
    return written[0];
  }

  private void writeDeletionAndProperties(
      String id, SettledStream original, RecoveredStream owned) {
    String properties = properties(original, owned.properties());
    if (owned.deletedTo() < original.deletedTo()
        || !owned.truncation().equals(original.truncation())
        || !Objects.equals(owned.properties(), properties)) {
      var change =
          new Writer.Change(
              original.deletedTo(),
              Optional.ofNullable(properties),
              Optional.of(original.truncation()));
      Answers.get(target.writer().change(id, _ -> completedFuture(change)));
    }
  }

  /**
   * Stores that the batch's transaction, if it has one, is committed. Without that, the next owner
   * of the stream would take the batch for a part of an undecided transaction, and remove it.
   */
  private void commit(Batch<EventRow> batch) {
    UUID transaction = batch.transaction();
    if (transaction == null) {
      return;
    }
    if (target.change(() -> target.storage().decide(transaction, Decision.COMMIT))
        != Decision.COMMIT) {
      throw new StorageException(
          "transaction %s is aborted in the target".formatted(transaction), Effect.NONE);
    }
  }

  /** Claims the target's stream, if it exists. Fails if it has grown since step 1. */
  private RecoveredStream takeOver(String id, SettledStream earlierCopy) {
    if (target.reads().owner(id).isEmpty()) {
      return new RecoveredStream(
          /* highestSequenceNr= */ 0, /* deletedTo= */ 0, /* properties= */ null);
    }
    RecoveredStream owned = Answers.get(target.writer().recover(id));
    if (owned.highestSequenceNr() != earlierCopy.sequenceNr()) {
      throw new StorageException(
          "somebody else writes to stream '%s' of the target".formatted(id), Effect.NONE);
    }
    return owned;
  }

  /** If the source has deleted beyond the copy's end, empties the copy and skips those numbers. */
  private RecoveredStream skipDeleted(String id, SettledStream original, RecoveredStream owned) {
    if (owned.highestSequenceNr() >= original.deletedTo()) {
      return owned;
    }
    if (owned.highestSequenceNr() > owned.deletedTo()) {
      Answers.get(target.writer().deleteTo(id, owned.highestSequenceNr()));
    }
    return Answers.get(target.writer().skipTo(id, original.deletedTo()));
  }
}
