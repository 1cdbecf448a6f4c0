// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.DamageException;
import io.holdfast.internal.RecentEntries;
import io.holdfast.internal.Stages;
import io.holdfast.internal.writerlog.BatchNote;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Notes which open early entries have their events, before a claim or a closing ends their epochs.
 * Thread-safe.
 *
 * <p>Writer A logs event 5 early, and dies. A reader later resumes after that row, and meets the
 * adoption of event 5. It has probably delivered the event. But it may have {@linkplain
 * EntryResolver ruled it out}, if the event was still missing when the epoch had ended. Its offset
 * is the same in both cases. So this class reads the event, and then checks that the epoch has not
 * ended. If both hold, no reader of any build can rule the event out, and a {@link BatchNote} says
 * so.
 */
final class Arrivals {
  private static final int MAX_LOGS = 16;

  /** The rows before a log's end that no row decides. */
  private record OpenRows(List<LogRow> rows, long end) {}

  private final FenceStorage<?> storage;
  private final Clocks clocks;
  private final Map<UUID, OpenRows> lastRead =
      Collections.synchronizedMap(new RecentEntries<>(MAX_LOGS));

  Arrivals(FenceStorage<?> storage, Clocks clocks) {
    this.storage = storage;
    this.clocks = clocks;
  }

  /** Stores the notes for some streams of a writer. Damage only prevents notes. */
  CompletionStage<Void> note(UUID writer, Predicate<String> streams) {
    if (!storage.keepsNotes()) {
      return completedFuture(null);
    }
    Queue<BatchNote> notes = new ConcurrentLinkedQueue<>();
    return openRows(writer)
        .thenCompose(
            open -> Stages.tryEach(open.rows(), row -> addNotes(writer, row, streams, notes)))
        .exceptionallyCompose(
            failure ->
                DamageException.in(failure).isPresent()
                    ? completedFuture(null)
                    : failedFuture(failure))
        .thenCompose(
            done ->
                notes.isEmpty() ? completedFuture(null) : storage.insertNotes(List.copyOf(notes)));
  }

  private CompletionStage<Void> addNotes(
      UUID writer, LogRow row, Predicate<String> streams, Queue<BatchNote> notes) {
    if (row.loggedAt().plus(Revocation.RETENTION.dividedBy(2)).isBefore(clocks.wall().instant())) {
      return completedFuture(null); // A reader's revocation may have expired since.
    }
    Consumer<StoredBatch> add =
        batch -> notes.add(BatchNote.of(batch, BatchNote.Kind.ARRIVED, writer, row.position()));
    List<LogEntry> early =
        row.entries().stream()
            .filter(entry -> entry.mayBeEarly() && streams.test(entry.persistenceId()))
            .toList();
    return Stages.tryEach(
        early, entry -> readInEpoch(writer, entry).thenAccept(found -> found.ifPresent(add)));
  }

  /** The entry's batch, if it is stored, and its epoch has not ended after that. */
  private CompletionStage<Optional<StoredBatch>> readInEpoch(UUID writer, LogEntry entry) {
    String id = entry.persistenceId();
    return storage
        .readWholeTail(
            id, new Tail(entry.firstSequenceNr(), entry.lastSequenceNr()), /* deletedTo= */ 0)
        .thenApply(found -> found.filter(batch -> batch.entry().isSame(entry)))
        .thenCompose(
            found ->
                found.isEmpty()
                    ? completedFuture(found)
                    : new EntryResolver(storage, /* revokes= */ false)
                        .hasEnded(writer, id, entry.epoch())
                        .thenApply(ended -> found.filter(batch -> !ended)));
  }

  /** Two small requests if the log has not grown since the last call. */
  private CompletionStage<OpenRows> openRows(UUID writer) {
    OpenRows known = lastRead.get(writer);
    return known == null
        ? readOpenRows(writer)
        : endsAt(writer, known.end())
            .thenCompose(same -> same ? completedFuture(known) : readOpenRows(writer));
  }

  private CompletionStage<Boolean> endsAt(UUID writer, long end) {
    return storage
        .readLog(writer, end, 1)
        .thenCompose(
            next ->
                next.isEmpty()
                    ? storage.readLogBegin(writer).thenApply(begin -> begin.position() <= end)
                    : completedFuture(false));
  }

  private CompletionStage<OpenRows> readOpenRows(UUID writer) {

    return storage
        .readLogEnd(writer)
        .thenCompose(
            end ->
                readBack(writer, end - 1, LogRow.FIRST_POSITION, new ArrayList<>())
                    .thenApply(rows -> new OpenRows(rows, end)))
        .thenApply(
            open -> {
              lastRead.put(writer, open);
              return open;
            });
  }

  private CompletionStage<List<LogRow>> readBack(
      UUID writer, long position, long firstOpen, List<LogRow> rows) {
    if (position < firstOpen) {
      return completedFuture(rows);
    }
    return storage
        .readLog(writer, position, 1)
        .thenCompose(
            found -> {
              rows.addAll(found);
              long decidedTo =
                  found.isEmpty()
                      ? position
                      : Math.max(found.get(0).settledTo(), found.get(0).deletableTo());
              return readBack(writer, position - 1, Math.max(firstOpen, decidedTo), rows);
            });
  }
}
