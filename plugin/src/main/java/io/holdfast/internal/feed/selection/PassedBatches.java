// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.DamageException;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.EntryPlace;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.writerlog.BatchNote;
import io.holdfast.internal.writerlog.EarlierWriters;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.internal.writerlog.LogStorage;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Tells whether a reader at some positions has delivered a batch from another row. A wrong yes
 * would lose an event, so an entry counts only if <em>every</em> reader that has passed it got its
 * batch:
 *
 * <ul>
 *   <li>An adoption always counts. {@link BatchNote}s lead to it.
 *   <li>The <em>original</em> entry, in the log of the batch's writer, counts if it is
 *       acknowledged. While it is open, it counts if it is not early, or if its event has
 *       {@linkplain BatchNote.Kind#ARRIVED arrived} in time. It never counts if it is void or
 *       awaited.
 *   <li>In a finished log, no row counts that lies at or after the limit of a closing.
 * </ul>
 *
 * <p>So a reader may still repeat a batch that it got from an entry which others have skipped. An
 * instance serves the entries of one row, which share its reads. Thread-safe.
 */
final class PassedBatches {
  private record Place(UUID log, long position) {}

  private record Page(UUID log, long from, Lanes lane) {}

  private final LogCache logs;
  private final LogStorage storage;
  private final LogPositions positions;
  private final Map<Place, CompletionStage<List<BatchNote>>> notes = new ConcurrentHashMap<>();
  private final Map<Place, CompletionStage<List<LogRow>>> rows = new ConcurrentHashMap<>();
  private final Map<Page, CompletionStage<List<LogRow>>> pages = new ConcurrentHashMap<>();
  private final Map<UUID, CompletionStage<Long>> passedTo = new ConcurrentHashMap<>();

  PassedBatches(LogCache logs, LogPositions positions) {
    this.logs = logs;
    this.storage = logs.storage();
    this.positions = positions;
  }

  /**
   * Damage proves nothing. The reader meets it when it fetches the events.
   *
   * @param orOriginal whether to look at the original entry, too
   */
  CompletionStage<Boolean> contains(LogEntry entry, boolean orOriginal) {
    return storage
        .readBatch(entry.persistenceId(), entry.lastSequenceNr())
        .thenApply(found -> found.filter(batch -> batch.entry().isSame(entry)))
        .thenCompose(
            found ->
                found.isEmpty()
                    ? completedFuture(false)
                    : notesOn(found.get())
                        .thenCompose(noted -> isInPassedRow(found.get(), noted, orOriginal)))
        .exceptionallyCompose(
            failure ->
                DamageException.in(failure).isPresent()
                    ? completedFuture(false)
                    : failedFuture(failure));
  }

  private CompletionStage<List<BatchNote>> notesOn(StoredBatch batch) {
    long key = BatchNote.keyOf(batch.entry());
    return notesAt(batch.writer(), batch.logPosition())
        .thenApply(all -> all.stream().filter(note -> note.batch() == key).toList());
  }

  private CompletionStage<List<BatchNote>> notesAt(UUID log, long position) {
    return notes.computeIfAbsent(
        new Place(log, position), absent -> logs.queries().readNotes(log, position, position + 1));
  }

  private CompletionStage<Boolean> isInPassedRow(
      StoredBatch batch, List<BatchNote> noted, boolean orOriginal) {
    boolean hasArrived =
        !batch.entry().mayBeEarly()
            || noted.stream().anyMatch(note -> note.kind() == BatchNote.Kind.ARRIVED);
    CompletionStage<Boolean> any =
        orOriginal ? hasPassedOriginal(batch, hasArrived) : completedFuture(false);
    for (BatchNote note : noted) {
      if (note.kind() != BatchNote.Kind.ARRIVED) {
        any =
            any.thenCompose(
                found -> found ? completedFuture(true) : hasPassedAdoption(batch.entry(), note));
      }
    }
    return any;
  }

  private CompletionStage<Boolean> hasPassedOriginal(StoredBatch batch, boolean hasArrived) {
    // A reader of some lanes may have seen a voiding row that a read of all lanes finds incomplete.
    int slice = FeedFilter.sliceOf(batch.entry().persistenceId());
    LogSearch.Pages ofLane =
        (log, from, maxRows) -> read(new Page(log, from, Lanes.ofSlices(slice, slice)));
    LogSearch search = new LogSearch(storage, ofLane);
    return passedTo(batch.writer())
        .thenCompose(
            end ->
                search
                    .find(batch)
                    .thenCompose(
                        found ->
                            found.isEmpty()
                                ? wasPassedAndDeleted(search, batch, end)
                                : wasDelivered(batch.writer(), found.get(), end, hasArrived)));
  }

  /** The loss of a log's last row leaves no gap. Only the notes show what that row has voided. */
  private CompletionStage<Boolean> wasDelivered(
      UUID log, LogSearch.Found entry, long passedTo, boolean hasArrived) {
    if (!counts(entry, passedTo, hasArrived) || isAwaited(log, entry)) {
      return completedFuture(false);
    }
    return notesAt(log, entry.position())
        .thenApply(noted -> noted.stream().noneMatch(note -> note.mayVoid(entry.index())));
  }

  /**
   * The reader may have seen a voiding row that is lost by now, so no row may be missing or filled.
   */
  private static boolean counts(LogSearch.Found entry, long passedTo, boolean hasArrived) {
    List<LogRow> read = entry.page();
    boolean isOpen =
        entry.outcome() == LogSearch.Outcome.OPEN
            && passedTo <= read.get(read.size() - 1).position() + 1;
    return entry.position() < passedTo
        && (entry.isAcknowledged() || (isOpen && hasArrived))
        && IntStream.range(1, read.size()).noneMatch(i -> read.get(i).mayBeFilled(read.get(i - 1)));
  }

  /**
   * The row of a deleted entry is unknown, so the reader must have passed all that could have it.
   */
  private CompletionStage<Boolean> wasPassedAndDeleted(
      LogSearch search, StoredBatch batch, long passedTo) {
    if (passedTo <= batch.logPosition() || !positions.awaited().isEmpty()) {
      return completedFuture(false);
    }
    return rowAt(batch.writer(), passedTo - 1)
        .thenCompose(
            last ->
                last.isEmpty() || last.get(0).deletableTo() <= batch.logPosition()
                    ? completedFuture(false)
                    : search.wasInDeletedRows(batch));
  }

  private CompletionStage<List<LogRow>> rowAt(UUID log, long position) {
    return rows.computeIfAbsent(
        new Place(log, position), absent -> storage.readLog(log, position, 1));
  }

  private CompletionStage<List<LogRow>> read(Page page) {
    return pages.computeIfAbsent(
        page,
        absent ->
            logs.queries().read(page.log(), page.from(), page.lane()).thenApply(LogPage::rows));
  }

  private boolean isAwaited(UUID log, LogSearch.Found entry) {
    long number = logs.writers().numberOf(log).orElse(0);
    return positions.awaited().contains(new EntryPlace(number, entry.position(), entry.index()));
  }

  private CompletionStage<Boolean> hasPassedAdoption(LogEntry batch, BatchNote note) {
    return passedTo(note.log())
        .thenCompose(
            end -> note.position() < end ? isAdopted(batch, note) : completedFuture(false));
  }

  /** Reads the row, because its writer or a repair may have stored an empty one in its place. */
  private CompletionStage<Boolean> isAdopted(LogEntry batch, BatchNote note) {
    return rowAt(note.log(), note.position())
        .thenCompose(
            found ->
                found.isEmpty()
                    ? storage
                        .readLogBegin(note.log())
                        .thenApply(
                            begin ->
                                note.kind() == BatchNote.Kind.ADOPTED
                                    && note.position() < begin.position())
                    : completedFuture(found.get(0).adopted().stream().anyMatch(batch::isSame)));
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
            .thenApply(limit -> Math.min(limit, known.get(number).end().orElse(0)));
  }
}
