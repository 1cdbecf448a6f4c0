// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static io.holdfast.internal.errors.Invariant.TRUE_ANSWERS;
import static io.holdfast.internal.errors.Invariant.WHOLE_FEED;
import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/**
 * Merges the logs of all writers into one sequence of rows, in which each stream's batches are in
 * order and none is missing. It only buffers and orders rows; its caller reads them. Not
 * thread-safe.
 *
 * <p>The rows of each log are taken in the order of their positions, and each must meet two
 * conditions:
 *
 * <ul>
 *   <li>It is final: it has no entries, or a later row has said which of them failed and are
 *       <em>void</em>. If no later row comes, {@link #undecided} returns the row, so that the
 *       caller can find the outcomes by other means.
 *   <li>Its dependencies are met. If B has taken a stream over from A, B's row with {@code after =
 *       {A: 8}} is taken only after A's row 7.
 * </ul>
 *
 * <p>Among the rows that may be taken, the one with the earliest timestamp goes first. Clocks thus
 * affect only the order between streams, not correctness. An unacknowledged batch is in the
 * sequence only if a takeover has kept it in its stream.
 */
public final class MergedLogs {
  /**
   * The next row of the merged sequence, as {@link MergedLogs#take()} returns it.
   *
   * @param writer the writer whose log has the row
   * @param voided the indexes of the row's entries that readers skip
   * @param next the position at which that log continues
   */
  public record Taken(UUID writer, LogRow row, Set<Integer> voided, long next) {
    /**
     * Visits the entries that are not void, with their indexes. They are either new or re-logged.
     */
    public void forEach(ObjIntConsumer<LogEntry> action) {
      List<LogEntry> batches = row.entries().isEmpty() ? row.adopted() : row.entries();
      for (int i = 0; i < batches.size(); i++) {
        if (voided.isEmpty() || !voided.contains(i)) {
          action.accept(batches.get(i), i);
        }
      }
    }

    /** The row's valid entries, by their index in the row. */
    public Map<Integer, LogEntry> entries() {
      Map<Integer, LogEntry> valid = new TreeMap<>();
      forEach((entry, index) -> valid.put(index, entry));
      return valid;
    }
  }

  /** The rows that were read of one log and not taken yet. */
  private static final class Log {
    long position; // of the next row to take
    long skipped; // how many further rows the next one replaces
    long decidedTo; // Rows below it are final.
    final Deque<LogRow> rows = new ArrayDeque<>();
    final SortedMap<Long, Set<Integer>> voided = new TreeMap<>(); // entries' indexes, by row

    /** No row is taken from this position on. */
    long end = Long.MAX_VALUE;

    Log(long position) {
      this.position = position;
    }

    boolean isFinal(LogRow row) {
      return row.entries().isEmpty() || row.position() < decidedTo;
    }
  }

  private final Map<UUID, Log> logs = new TreeMap<>();
  private final Predicate<UUID> isFinished;

  /**
   * @param isFinished for logs that are not being read: whether all their rows have been taken and
   *     no more will follow
   */
  public MergedLogs(Predicate<UUID> isFinished) {
    this.isFinished = isFinished;
  }

  /** Begins to take a log's rows at a position, unless the log was added before. */
  public void add(UUID writer, long position) {
    logs.computeIfAbsent(writer, id -> new Log(position));
  }

  /** Takes no row of a log from that position on. These rows may still be read. */
  public void endAt(UUID writer, long end) {
    log(writer).end = end;
  }

  public void finish(UUID writer) {
    logs.remove(writer);
  }

  /** Whether all rows of a log that are to be taken have been taken. */
  public boolean isAtEnd(UUID writer) {
    return log(writer).position >= log(writer).end;
  }

  /** How many rows of a log were read but not taken yet. */
  public int ahead(UUID writer) {
    return log(writer).rows.size();
  }

  public long nextToRead(UUID writer) {
    Log log = log(writer);
    return log.position + log.skipped + log.rows.size();
  }

  /** Adds rows that were read, from {@link #nextToRead} on, without gaps. */
  public void read(UUID writer, List<LogRow> rows) {
    Log log = log(writer);
    for (LogRow row : rows) {
      if (row.position() != nextToRead(writer)) {
        throw new IllegalArgumentException(
            "row %s of log %s instead of %s".formatted(row.position(), writer, nextToRead(writer)));
      }
      log.rows.add(row);
      log.decidedTo = Math.max(log.decidedTo, row.settledTo());
      log.voided.putAll(row.voided());
    }
  }

  /** Whether no row that was read of a log waits for its outcome. */
  public boolean areAllFinal(UUID writer) {
    Log log = log(writer);
    return log.rows.stream().allMatch(log::isFinal);
  }

  /**
   * Skips to a position, by adding one empty row with these dependencies in place of all rows
   * before it. The log must have no buffered rows.
   */
  public void skip(UUID writer, long to, Map<UUID, Long> after) {
    Log log = log(writer);
    assert log.rows.isEmpty() && to > log.position
        : WHOLE_FEED.violated("a reader skips only rows that it has not read", to);
    log.rows.add(
        new LogRow(log.position, List.of(), 0, Map.of(), after, List.of(), 0, Instant.MIN));
    log.skipped = Math.min(to, log.end) - log.position - 1;
  }

  /** Takes the next row, if there is one that may be taken. */
  public Optional<Taken> take() {
    return logs.entrySet().stream()
        .filter(one -> mayBeTaken(one.getValue()))
        .min(Comparator.comparing(one -> one.getValue().rows.element().loggedAt()))
        .map(one -> take(one.getKey(), one.getValue()));
  }

  /** Takes the next row of one log, if it may be taken. */
  public Optional<Taken> take(UUID writer) {
    Log log = log(writer);
    return mayBeTaken(log) ? Optional.of(take(writer, log)) : Optional.empty();
  }

  private boolean mayBeTaken(Log log) {
    LogRow row = log.rows.peek();
    return row != null
        && row.position() < log.end
        && log.isFinal(row)
        && areDependenciesReached(row);
  }

  private boolean areDependenciesReached(LogRow row) {
    return row.after().entrySet().stream()
        .allMatch(needed -> isReached(needed.getKey(), needed.getValue()));
  }

  /**
   * Whether a log has been taken up to a position. A writer that has logged nothing may not be in
   * the list of writers, so nothing is awaited from it.
   */
  private boolean isReached(UUID writer, long position) {
    Log log = logs.get(writer);
    return position <= LogRow.FIRST_POSITION
        || (log == null ? isFinished.test(writer) : log.position >= position);
  }

  private Taken take(UUID writer, Log log) {
    LogRow row = log.rows.remove();
    assert log.isFinal(row) : TRUE_ANSWERS.violated("a reader takes only final rows", row);
    assert row.position() == log.position && areDependenciesReached(row)
        : WHOLE_FEED.violated("a reader takes a row after all that precede it", row);
    log.position += 1 + log.skipped;
    log.skipped = 0;
    Set<Integer> voided = requireNonNull(log.voided.getOrDefault(row.position(), Set.of()));
    log.voided.headMap(log.position).clear();
    return new Taken(writer, row, voided, log.position);
  }

  /**
   * The next row of a log, if none of the rows that were read decides it.
   *
   * @return empty if the row must wait for other logs in any case
   */
  public Optional<LogRow> undecided(UUID writer) {
    Log log = log(writer);
    return Optional.ofNullable(log.rows.peek())
        .filter(row -> row.position() < log.end && !log.isFinal(row))
        .filter(this::areDependenciesReached);
  }

  /**
   * Takes the row that {@link #undecided} returned.
   *
   * @param voided the indexes of the row's entries whose batches will never be in their streams
   */
  public Taken decide(UUID writer, Set<Integer> voided) {
    Log log = log(writer);
    LogRow row = log.rows.element();
    log.decidedTo = Math.max(log.decidedTo, row.position() + 1);
    log.voided.put(row.position(), voided);
    return take(writer, log);
  }

  /** The logs for which the next row of some log waits. */
  public Set<UUID> awaited() {
    Set<UUID> awaited = new HashSet<>();
    for (Log log : logs.values()) {
      LogRow row = log.rows.peek();
      if (row != null) {
        for (Map.Entry<UUID, Long> needed : row.after().entrySet()) {
          if (!isReached(needed.getKey(), needed.getValue())) {
            awaited.add(needed.getKey());
          }
        }
      }
    }
    return awaited;
  }

  private Log log(UUID writer) {
    Log log = logs.get(writer);
    if (log == null) {
      throw new IllegalArgumentException("the log of writer %s was not added".formatted(writer));
    }
    return log;
  }
}
