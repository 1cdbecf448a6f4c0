// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a writer's log shows a batch as acknowledged, for claims and reads. A batch
 * names the position that the log had when it was sent, say 40. The search reads on from there,
 * finds the entry in row 41, and its outcome in row 42, the first whose {@code settledTo} is above
 * 41.
 *
 * <p>A row of a busy writer has kilobytes, so the pages begin small, and grow to half of the rows
 * that were read. Thread-safe.
 */
public final class LogSearch {
  /** The most rows to search for a batch. Its entry is at its log position or soon after. */
  private static final int MAX_ROWS = 1_000;

  /** The fewest rows that can show an outcome: one with the entry, and one that decides it. */
  private static final int FIRST_PAGE_ROWS = 2;

  /** The further rows that are read to find a successor. */
  private static final int LOOK_AHEAD_ROWS = 8;

  /** A row is small if its entries have at most this many bytes. */
  private static final int SMALL_ROW_BYTES = 512;

  /** The outcome of an entry, as far as the log shows it. */
  public enum Outcome {
    /** No row decides the entry yet. Its batch may have been acknowledged. */
    OPEN,
    VOID,
    ACKNOWLEDGED
  }

  /**
   * An entry and its place.
   *
   * @param page all rows of the entry's page, and of later pages up to that with its outcome
   */
  public record Found(
      LogEntry entry, long position, int index, Outcome outcome, List<LogRow> page) {
    public boolean isAcknowledged() {
      return outcome == Outcome.ACKNOWLEDGED;
    }

    private boolean getsOutcomeFrom(LogRow row) {
      return outcome == Outcome.OPEN && row.settledTo() > position;
    }

    private Found decidedBy(LogRow row) {
      boolean isVoid = row.voided().getOrDefault(position, Set.of()).contains(index);
      return new Found(entry, position, index, isVoid ? Outcome.VOID : Outcome.ACKNOWLEDGED, page);
    }

    private Found withRows(List<LogRow> more) {
      return new Found(
          entry, position, index, outcome, Stream.concat(page.stream(), more.stream()).toList());
    }
  }

  /** {@code issuedAt} is the position that the batch names; {@code Long.MAX_VALUE} if unknown. */
  private record Query(UUID writer, long from, long to, long issuedAt, Predicate<LogEntry> wanted) {
    int pageRows(long position) {
      return position == from
          ? FIRST_PAGE_ROWS
          : (int) Math.min(MAX_ROWS, Math.max(1, (position - from) / 2));
    }

    /** Whether to stop after a page: at the limit, at a success, or if no entry can follow. */
    boolean endsWith(LogRow last, @Nullable Found found) {
      if (last.position() + 1 >= to) {
        return true;
      }
      if (found == null || found.outcome() == Outcome.VOID) {
        // While a batch may still be logged, its writer keeps deletableTo at or below its position.
        return last.deletableTo() > issuedAt;
      }
      return found.isAcknowledged();
    }
  }

  /** Reads a page like {@link LogReads#readLog(UUID, long, int)}, but may exceed the limit. */
  public interface Pages {
    CompletionStage<List<LogRow>> read(UUID writer, long from, int maxRows);
  }

  private final LogReads storage;
  private final Pages pages;

  public LogSearch(LogReads storage) {
    this(storage, storage::readLog);
  }

  /** A search whose {@code find} reads these pages. */
  public LogSearch(LogReads storage, Pages pages) {
    this.storage = storage;
    this.pages = pages;
  }

  public CompletionStage<Optional<Found>> find(StoredBatch batch) {
    return find(batch, LogRow.FIRST_POSITION);
  }

  /** Does not give up before the position {@code atLeastTo}, however late the batch was logged. */
  public CompletionStage<Optional<Found>> find(StoredBatch batch, long atLeastTo) {
    long from = batch.logPosition();
    if (from == StoredBatch.UNLOGGED) {
      return completedFuture(Optional.empty());
    }
    long to = Math.max(from + MAX_ROWS, atLeastTo);
    Query query = new Query(batch.writer(), from, to, /* issuedAt= */ from, batch.entry()::isSame);
    return readOn(query, from, /* soFar= */ null);
  }

  /**
   * The first entry that matches, or the later one that replaces an early entry. No page is read
   * that begins at {@code to} or later.
   */
  public CompletionStage<Optional<Found>> find(
      UUID writer, long from, long to, Predicate<LogEntry> wanted) {
    Query query = new Query(writer, from, to, /* issuedAt= */ Long.MAX_VALUE, wanted);
    return readOn(query, from, /* soFar= */ null);
  }

  /** Searches from a position on, however long after its issue the batch was logged. */
  public CompletionStage<Optional<Found>> findFrom(long from, StoredBatch batch) {
    Query query =
        new Query(batch.writer(), from, Long.MAX_VALUE, batch.logPosition(), batch.entry()::isSame);
    return readOn(query, from, /* soFar= */ null);
  }

  private CompletionStage<Optional<Found>> readOn(
      Query query, long position, @Nullable Found soFar) {
    return pages
        .read(query.writer(), position, query.pageRows(position))
        .thenCompose(rows -> {
          Found found = scan(rows, query.wanted(), soFar);
          return rows.isEmpty() || query.endsWith(rows.get(rows.size() - 1), found)
              ? completedFuture(Optional.ofNullable(found))
              : readOn(query, position + rows.size(), found);
        });
  }

  /**
   * The stream's next batch of the same epoch, if the rows near an entry show it as acknowledged.
   * With it, a claim notices a last batch that has vanished. Reads a few more rows if they are
   * likely to be small.
   */
  public CompletionStage<Optional<LogEntry>> findSuccessor(UUID writer, Found found) {
    LogEntry entry = found.entry();
    List<LogRow> page = found.page();
    Predicate<LogEntry> follows =
        next ->
            next.epoch() == entry.epoch()
                && next.firstSequenceNr() == entry.lastSequenceNr() + 1
                && next.persistenceId().equals(entry.persistenceId());
    Found seen = scan(page, follows, /* soFar= */ null);
    if (seen != null && seen.isAcknowledged()) {
      return completedFuture(Optional.of(seen.entry()));
    }
    boolean isWorthReadingOn = seen != null || page.stream().allMatch(LogSearch::isSmall);
    if (!isWorthReadingOn) {
      return completedFuture(Optional.empty());
    }
    return storage
        .readLog(writer, page.get(page.size() - 1).position() + 1, LOOK_AHEAD_ROWS)
        .thenApply(rows -> Optional.ofNullable(scan(rows, follows, seen)))
        .thenApply(successor -> successor.filter(Found::isAcknowledged).map(Found::entry));
  }

  private static boolean isSmall(LogRow row) {
    return row.entries().stream().mapToInt(LogEntry::sizeInBytes).sum() <= SMALL_ROW_BYTES;
  }

  /**
   * Continues a search through more rows: finds the entry, and then the row that decides it. A void
   * entry does not end the search, because a slow batch is logged again.
   */
  private static @Nullable Found scan(
      List<LogRow> rows, Predicate<LogEntry> wanted, @Nullable Found soFar) {
    Found found = soFar != null && soFar.outcome() == Outcome.OPEN ? soFar.withRows(rows) : soFar;
    for (LogRow row : rows) {
      if (found != null && found.getsOutcomeFrom(row)) {
        found = found.decidedBy(row);
        if (found.isAcknowledged()) {
          return found;
        }
      }
      for (int i = 0; i < row.entries().size(); i++) {
        LogEntry entry = row.entries().get(i);
        // After the first match, only a further entry of the same batch counts.
        if (found == null ? wanted.test(entry) : found.entry().isSame(entry)) {
          found = new Found(entry, row.position(), i, Outcome.OPEN, rows);
        }
      }
    }
    return found;
  }

  /**
   * Whether the batch was acknowledged in rows that are {@linkplain LogDeletion deleted}. Ask after
   * {@link #find}, because rows may be deleted during that search. A failed batch is recorded as
   * unlogged before its row is deleted, so any other one was acknowledged.
   *
   * @param batch if it is a part of a transaction, true means only that this was decided
   */
  public CompletionStage<Boolean> wasInDeletedRows(StoredBatch batch) {
    return batch.logPosition() == StoredBatch.UNLOGGED
        ? completedFuture(false)
        : storage
            .readLogBegin(batch.writer())
            .thenCompose(begin ->
                batch.logPosition() < begin.position()
                    ? storage.isUnlogged(batch.entry()).thenApply(unlogged -> !unlogged)
                    : completedFuture(false));
  }
}
