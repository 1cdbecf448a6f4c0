// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the entry of a batch in a writer log, and its outcome. Thread-safe. */
public final class LogSearch {
  /**
   * The most rows of a log that are searched for one batch. Its entry is at its log position or
   * soon after.
   */
  private static final int MAX_ROWS = 1_000;

  /** The outcome of an entry, as far as the log shows it. */
  public enum Outcome {
    /** No row settles the entry yet. Its batch may have been acknowledged. */
    OPEN,
    VOID,
    ACKNOWLEDGED
  }

  /**
   * An entry and its place.
   *
   * @param page the rows that were read last
   */
  public record Found(
      LogEntry entry, long position, int index, Outcome outcome, List<LogRow> page) {
    public boolean isAcknowledged() {
      return outcome == Outcome.ACKNOWLEDGED;
    }

    /** The stream's next batch of the same epoch, if the page shows it as acknowledged. */
    Optional<LogEntry> successor() {
      Predicate<LogEntry> follows =
          next ->
              next.epoch() == entry.epoch()
                  && next.firstSequenceNr() == entry.lastSequenceNr() + 1
                  && next.persistenceId().equals(entry.persistenceId());
      return Optional.ofNullable(scan(page, follows, null))
          .filter(Found::isAcknowledged)
          .map(Found::entry);
    }
  }

  private final LogReads storage;

  public LogSearch(LogReads storage) {
    this.storage = storage;
  }

  /** The entry of a batch in its writer's log. */
  public CompletionStage<Optional<Found>> find(StoredBatch batch) {
    long from = batch.logPosition();
    return from == StoredBatch.UNLOGGED
        ? completedFuture(Optional.empty())
        : find(batch.writer(), from, from + MAX_ROWS, batch.entry()::isSame);
  }

  /**
   * The first entry that matches, or the later one that replaces an early entry. No page is read
   * that begins at {@code to} or later.
   */
  public CompletionStage<Optional<Found>> find(
      UUID writer, long from, long to, Predicate<LogEntry> wanted) {
    return find(writer, from, to, wanted, null);
  }

  private CompletionStage<Optional<Found>> find(
      UUID writer, long from, long to, Predicate<LogEntry> wanted, @Nullable Found open) {
    return storage
        .readLog(writer, from)
        .thenCompose(
            rows -> {
              Found found = scan(rows, wanted, open);
              long next = from + rows.size();
              return rows.isEmpty() || next >= to || (found != null && found.isAcknowledged())
                  ? completedFuture(Optional.ofNullable(found))
                  : find(writer, next, to, wanted, found);
            });
  }

  private static @Nullable Found scan(
      List<LogRow> rows, Predicate<LogEntry> wanted, @Nullable Found open) {
    Found found = open;
    for (LogRow row : rows) {
      if (found != null && found.outcome() == Outcome.OPEN && row.settledTo() > found.position()) {
        boolean isVoid =
            row.voided().getOrDefault(found.position(), Set.of()).contains(found.index());
        found =
            new Found(
                found.entry(),
                found.position(),
                found.index(),
                isVoid ? Outcome.VOID : Outcome.ACKNOWLEDGED,
                rows);
        if (!isVoid) {
          return found;
        }
      }
      for (int i = 0; i < row.entries().size(); i++) {
        LogEntry entry = row.entries().get(i);
        if (found == null ? wanted.test(entry) : found.entry().isSame(entry)) {
          found = new Found(entry, row.position(), i, Outcome.OPEN, rows);
        }
      }
    }
    return found;
  }

  /**
   * Whether the batch was acknowledged in rows that are {@linkplain LogDeletion deleted}. Ask after
   * {@link #find}: a missing row is known to be deleted only after it was missed, and a failed
   * batch is recorded before its row is deleted.
   *
   * @param batch no part of an aborted transaction
   */
  public CompletionStage<Boolean> wasInDeletedRows(StoredBatch batch) {
    return batch.logPosition() == StoredBatch.UNLOGGED
        ? completedFuture(false)
        : storage
            .readLogBegin(batch.writer())
            .thenCompose(
                begin ->
                    batch.logPosition() < begin.position()
                        ? storage.isUnlogged(batch.entry()).thenApply(unlogged -> !unlogged)
                        : completedFuture(false));
  }
}
