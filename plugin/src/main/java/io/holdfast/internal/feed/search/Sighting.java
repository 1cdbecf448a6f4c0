// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.feed.search.SearchCursor.LogRange;
import io.holdfast.internal.writerlog.BatchPointer;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A place where a search has met a batch. A batch may have several, but counts only at one: at its
 * last entry in its own writer's log, or else at the pointer to its adoption. So pages need no
 * memory of each other to avoid repeats. Earlier releases left no pointers, so their adoptions
 * count instead.
 *
 * @param place the range that begins with the batch
 */
record Sighting(LogEntry batch, LogRange place, Kind kind) {
  enum Kind {
    ACKNOWLEDGED,
    /** A void or undecided entry, or a pointer. */
    UNCERTAIN,
    ADOPTED
  }

  /** Whether the batch is a part of its stream, and this is the place where it counts. */
  CompletionStage<Boolean> counts(CassandraStorage storage) {
    return kind == Kind.ACKNOWLEDGED
        ? completedFuture(true)
        : readSettled(storage)
            .thenCompose(stored ->
                stored.isPresent() ? isPlaceOf(stored.get(), storage) : completedFuture(false));
  }

  private CompletionStage<Optional<StoredBatch>> readSettled(CassandraStorage storage) {
    long last = batch.lastSequenceNr();
    return new StreamRows(storage)
        .settled(batch.persistenceId(), last)
        .thenCompose(stream ->
            stream.sequenceNr() < last || stream.deletedTo() >= last
                ? completedFuture(Optional.<StoredBatch>empty())
                : storage.readBatch(batch.persistenceId(), last))
        .thenApply(stored -> stored.filter(one -> one.entry().isSame(batch)));
  }

  private CompletionStage<Boolean> isPlaceOf(StoredBatch stored, CassandraStorage storage) {
    LogSearch own = new LogSearch(storage);
    if (kind == Kind.UNCERTAIN) {
      return own.find(stored, place.end())
          .thenApply(entry -> entry.isEmpty() || entry.get().position() == place.position());
    }
    return LogQueries.of(storage)
        .readPointers(stored.writer(), stored.logPosition(), stored.logPosition() + 1)
        .thenCombine(
            own.find(stored),
            (pointers, entry) -> entry.isEmpty() && pointers.stream().noneMatch(this::isAdoption));
  }

  private boolean isAdoption(BatchPointer pointer) {
    return pointer.kind() == BatchPointer.Kind.ADOPTING
        && pointer.batch() == BatchPointer.keyOf(batch);
  }
}
