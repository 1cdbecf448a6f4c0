// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.writerlog.BatchPointer;
import io.holdfast.internal.writerlog.EarlierWriters;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LogStorage;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells whether a reader at some positions has delivered a batch from another row. A wrong yes
 * would lose an event, so an entry counts only if every reader that has passed it got its batch:
 *
 * <ul>
 *   <li>An adoption always counts. {@link BatchPointer}s lead to it.
 *   <li>The original entry, in the log of the batch's writer, counts if it is acknowledged, and not
 *       awaited.
 *   <li>In a finished log, no row counts that lies at or after the limit of a closing, unless
 *       retention has given it up.
 * </ul>
 *
 * <p>A reader keeps track of its other deliveries in {@link DecidedRows}. An instance serves the
 * entries of one row, which share its reads. Thread-safe.
 */
final class PassedBatches {
  private record Place(UUID log, long position) {}

  private final LogCache logs;
  private final LogStorage storage;
  private final LogPositions positions;
  private final Map<Place, CompletionStage<List<BatchPointer>>> pointers =
      new ConcurrentHashMap<>();
  private final Map<Place, CompletionStage<List<LogRow>>> rows = new ConcurrentHashMap<>();
  private final PassedOriginals originals;
  private final Map<UUID, CompletionStage<Long>> passedTo = new ConcurrentHashMap<>();

  PassedBatches(LogCache logs, RowSelection reader) {
    this.originals =
        new PassedOriginals(logs, reader.awaited().with(any -> true), reader.filter().keys());
    this.logs = logs;
    this.storage = logs.storage();
    this.positions = reader.positions().current();
  }

  /**
   * Damage proves nothing. The reader meets it when it fetches the events.
   *
   * @param orOriginal whether to look at the original entry, too
   */
  CompletionStage<Boolean> contains(LogEntry entry, boolean orOriginal) {
    return lookUp(entry, orOriginal, /* ifGone= */ false);
  }

  CompletionStage<Boolean> containsOrIsGone(LogEntry entry) {
    return lookUp(entry, /* orOriginal= */ true, /* ifGone= */ true);
  }

  /**
   * Whether the reader is past all adoptions of some batches of a row in a finished log. The
   * pointers name those that have begun. A void batch must have had one: its writer may retire
   * while the stream's next owner has yet to store the pointer.
   */
  CompletionStage<Boolean> includesAdoptions(UUID log, long position, Set<Long> batchKeys) {
    return logs.queries()
        .readPointers(log, LogRow.FIRST_POSITION, position + 1)
        .thenApply(all -> all.stream().filter(one -> batchKeys.contains(one.batch())).toList())
        .thenCompose(own ->
            Stages.results(
                own,
                pointer ->
                    switch (pointer.kind()) {
                      case ADOPTING -> isPast(pointer);
                      case VOID -> hasPassedAny(adoptionsOf(pointer.batch(), own));
                    }))
        .thenApply(arePassed -> !arePassed.contains(false));
  }

  private CompletionStage<Boolean> isPast(BatchPointer pointer) {
    return new EarlierWriters(storage, logs.writers())
        .find(pointer.log())
        .thenApply(known -> known.numberOf(pointer.log()).orElse(Long.MAX_VALUE))
        .thenApply(number -> pointer.position() < positions.firstNeeded(number));
  }

  private static List<BatchPointer> adoptionsOf(long batchKey, List<BatchPointer> pointers) {
    return pointers.stream()
        .filter(
            pointer -> pointer.kind() == BatchPointer.Kind.ADOPTING && pointer.batch() == batchKey)
        .toList();
  }

  private CompletionStage<Boolean> lookUp(LogEntry entry, boolean orOriginal, boolean ifGone) {
    return storage
        .readBatch(entry.persistenceId(), entry.lastSequenceNr())
        .thenApply(found -> found.filter(batch -> batch.entry().isSame(entry)))
        .thenCompose(found ->
            found.isEmpty()
                ? completedFuture(ifGone)
                : pointersFor(found.get())
                    .thenCompose(adoptions -> isInPassedRow(found.get(), adoptions, orOriginal)))
        .exceptionallyCompose(failure ->
            DamageException.in(failure).isPresent()
                ? completedFuture(false)
                : failedFuture(failure));
  }

  private CompletionStage<List<BatchPointer>> pointersFor(StoredBatch batch) {
    long key = BatchPointer.keyOf(batch.entry());
    return pointersAt(batch.writer(), batch.logPosition()).thenApply(all -> adoptionsOf(key, all));
  }

  private CompletionStage<List<BatchPointer>> pointersAt(UUID log, long position) {
    return pointers.computeIfAbsent(
        new Place(log, position),
        absent -> logs.queries().readPointers(log, position, position + 1));
  }

  private CompletionStage<Boolean> isInPassedRow(
      StoredBatch batch, List<BatchPointer> adoptions, boolean orOriginal) {
    CompletionStage<Boolean> original =
        orOriginal ? hasPassedOriginal(batch) : completedFuture(false);
    return original.thenCompose(found -> found ? completedFuture(true) : hasPassedAny(adoptions));
  }

  private CompletionStage<Boolean> hasPassedAny(List<BatchPointer> adoptions) {
    CompletionStage<Boolean> any = completedFuture(false);
    for (BatchPointer pointer : adoptions) {
      any = any.thenCompose(found -> found ? completedFuture(true) : hasPassedAdoption(pointer));
    }
    return any;
  }

  private CompletionStage<Boolean> hasPassedOriginal(StoredBatch batch) {
    return batch.logPosition() == StoredBatch.UNLOGGED
        ? completedFuture(false)
        : passedTo(batch.writer()).thenCompose(end -> originals.contains(batch, end));
  }

  private CompletionStage<List<LogRow>> rowAt(UUID log, long position) {
    return rows.computeIfAbsent(
        new Place(log, position), absent -> storage.readLog(log, position, 1));
  }

  private CompletionStage<Boolean> hasPassedAdoption(BatchPointer pointer) {
    return passedTo(pointer.log())
        .thenCompose(end -> pointer.position() < end ? isAdopted(pointer) : completedFuture(false));
  }

  /** Reads the row, because its writer or a repair may have stored an empty one in its place. */
  private CompletionStage<Boolean> isAdopted(BatchPointer pointer) {
    return rowAt(pointer.log(), pointer.position())
        .thenCompose(found ->
            found.isEmpty()
                ? logs.queries().readKeptRow(pointer.log(), pointer.position())
                : completedFuture(Optional.of(found.get(0))))
        .thenApply(row ->
            row.isPresent()
                && row.get().adopted().stream()
                    .anyMatch(entry -> BatchPointer.keyOf(entry) == pointer.batch()));
  }

  private CompletionStage<Long> passedTo(UUID log) {
    return passedTo.computeIfAbsent(
        log,
        absent ->
            new EarlierWriters(storage, logs.writers())
                .find(log)
                .thenCompose(known -> readPassedTo(log, known)));
  }

  /** Nodes that close a log together may record different ends, but none before its limit. */
  private CompletionStage<Long> readPassedTo(UUID log, KnownWriters known) {
    long number = known.numberOf(log).orElse(Long.MAX_VALUE);
    long next = positions.firstNeeded(number);
    return next < Long.MAX_VALUE
        ? completedFuture(next)
        : storage
            .readLogLimit(log)
            .thenCompose(limit -> lowestEnd(log, limit, known.get(number).end().orElse(0)));
  }

  /**
   * No recorded end lies before the log's beginning either, even if a paused node has lowered the
   * limit since: retention stays below each earlier limit, and a closing reads the end after it has
   * stored its limit.
   */
  private CompletionStage<Long> lowestEnd(UUID log, long limit, long end) {
    return end <= limit
        ? completedFuture(end)
        : storage.readLogBegin(log).thenApply(begin -> Math.clamp(begin.position(), limit, end));
  }
}
