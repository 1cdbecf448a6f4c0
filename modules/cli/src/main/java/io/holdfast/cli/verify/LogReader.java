// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.MergedLogs;
import io.holdfast.internal.writerlog.MergedLogs.Taken;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/**
 * Reads a part of a writer's log, with the same rules as readers of the feed. Only a later row
 * <em>decides</em> which batches of a row are void, so {@link MergedLogs} holds each row back until
 * then. At a gap or at the log's end, the rows that still wait are passed on as undecided.
 *
 * <p>A batch is <em>void</em> if it was logged but not acknowledged. For example, {@link LogPasses}
 * asks for the rows 1–6, and row 4 is missing. Each row decides the one before:
 *
 * <ol>
 *   <li>The rows 1 and 2 are passed on as decided, without their void batches.
 *   <li>The read at 4 finds nothing, so row 3 is passed on as undecided.
 *   <li>Row 4 is still missing a moment later, and is reported as a gap.
 *   <li>Reading begins anew at 5. Row 7 is read only to decide row 6.
 * </ol>
 */
public final class LogReader {
  /**
   * A part of a log, within one partition.
   *
   * @param to exclusive; all rows before it must exist
   */
  public record Part(UUID writer, long from, long to) {
    /** The parts of a log between two positions. */
    public static List<Part> of(UUID writer, long from, long to) {
      List<Part> parts = new ArrayList<>();
      long next;
      for (long begin = from; begin < to; begin = next) {
        next =
            begin - begin % KeyspaceReader.LOG_PARTITION_SIZE + KeyspaceReader.LOG_PARTITION_SIZE;
        parts.add(new Part(writer, begin, Math.min(to, next)));
      }
      return parts;
    }
  }

  public interface Batches {
    /**
     * Gets the batches of one row.
     *
     * @param row a row with its batches, without those that are void
     * @param decided whether it is certain that they were acknowledged or adopted
     */
    void accept(Taken row, boolean decided);
  }

  /** Gets positions without rows. */
  public interface Gaps {
    /** Both positions are inclusive. */
    void accept(long first, long last);
  }

  /** For the rate limit, this many entries count as one row. */
  private static final int ENTRIES_TO_A_ROW = 10;

  private final Reads reads;
  private final LogBegins begins;

  public LogReader(Reads reads) {
    this(reads, new LogBegins(reads));
  }

  LogReader(Reads reads, LogBegins begins) {
    this.reads = reads;
    this.begins = begins;
  }

  /**
   * Reads a part, and as many later rows as say what became of its entries. Rows that were deleted
   * because of {@code feed.retention} are passed over.
   */
  public void read(Part part, Batches batches, Gaps gaps) {
    UUID writer = part.writer();
    long nextToPass = firstKept(part, part.from());
    MergedLogs log = openAt(writer, nextToPass);
    while (nextToPass < part.to()) {
      long nextToRead = log.nextToRead(writer); // Ahead by the rows that are held back.
      List<LogRow> rows = readPage(writer, nextToRead);
      boolean isAtGapOrEnd = rows.isEmpty();
      log.read(writer, rows);
      Optional<Taken> row = take(log, writer, isAtGapOrEnd);
      while (row.isPresent() && nextToPass < part.to()) {
        batches.accept(row.get(), /* decided= */ !isAtGapOrEnd);
        nextToPass++;
        row = take(log, writer, isAtGapOrEnd);
      }
      if (isAtGapOrEnd && nextToPass < part.to()) {
        nextToPass = skip(part, nextToRead, gaps);
        log = openAt(writer, nextToPass);
      }
    }
  }

  /** If no more rows follow, the last ones count as they are. */
  private static Optional<Taken> take(MergedLogs log, UUID writer, boolean ended) {
    Optional<Taken> row = log.take(writer);
    return row.isEmpty() && ended && log.undecided(writer).isPresent()
        ? Optional.of(log.decide(writer, /* voided= */ Set.of()))
        : row;
  }

  /** Treats all other logs as finished, so that no row waits for theirs. */
  private static MergedLogs openAt(UUID writer, long position) {
    MergedLogs log = new MergedLogs(other -> true);
    log.add(writer, position);
    return log;
  }

  private List<LogRow> readPage(UUID writer, long position) {
    List<LogRow> rows = reads.get(keyspace -> keyspace.readLog(writer, position));
    int entries = rows.stream().mapToInt(row -> row.entries().size()).sum();
    reads.count(rows.size() + entries / ENTRIES_TO_A_ROW);
    return rows;
  }

  /** The first position, from the given one on, that is after the part or was not deleted. */
  private long firstKept(Part part, long position) {
    return Math.min(part.to(), begins.firstKept(part.writer(), position));
  }

  /**
   * Returns where the log goes on after a missing row. Reports a gap, unless the row was deleted,
   * or was in flight and appears within a moment.
   */
  private long skip(Part part, long missing, Gaps gaps) {
    long kept = firstKept(part, missing);
    if (kept > missing) {
      return kept;
    }
    reads.waitAMoment();
    OptionalLong found = reads.get(keyspace -> keyspace.findLogRow(part.writer(), missing));
    long next = Math.min(part.to(), found.orElse(part.to()));
    if (next > missing) {
      gaps.accept(missing, next - 1);
    }
    return next;
  }
}
