// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.LogEnds;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.stream.Ranking.Ranked;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * Finds the streams that were written last, by reading the writer logs backwards. A stream's rank
 * is the time of its last write, in milliseconds since 1970.
 *
 * <p>The {@link Ranking} keeps a fixed number of streams. Once it has that many, nothing older than
 * its {@link Ranking#lowestRank} can enter it, so the reading stops at that time.
 */
final class RecentStreams {
  private static final int PAGE_ROWS = 100;

  /** Only the end of each log is read. A stream that was last written before it is not found. */
  private static final int MAX_ROWS_PER_LOG = 10_000;

  /** The most rows that are read of all logs. A store may have fewer streams than are asked for. */
  private static final int MAX_ROWS_IN_ALL = 100_000;

  /** A writer logs nothing after a day without a heartbeat, and its clock may be ahead. */
  private static final Duration LATEST_AFTER_HEARTBEAT = Duration.ofDays(2);

  private final Reads reads;
  private final Ranking ranking;
  private int rowsRead;

  RecentStreams(Reads reads, Ranking ranking) {
    this.reads = reads;
    this.ranking = ranking;
  }

  void rank() {
    List<RegisteredWriter> latestFirst =
        reads.get(KeyspaceReader::readWriters).stream()
            .sorted(Comparator.comparing(RegisteredWriter::lastHeartbeat).reversed())
            .toList();
    for (RegisteredWriter writer : latestFirst) {
      long latestMillis = writer.lastHeartbeat().plus(LATEST_AFTER_HEARTBEAT).toEpochMilli();
      if (latestMillis < ranking.lowestRank() || rowsRead >= MAX_ROWS_IN_ALL) {
        return;
      }
      rankLog(writer);
    }
  }

  private void rankLog(RegisteredWriter writer) {
    long end = LogEnds.read(reads, writer);
    long firstRetained = reads.get(keyspace -> keyspace.readLogBegin(writer.id())).position();
    long begin = Math.max(firstRetained, end - MAX_ROWS_PER_LOG);
    boolean mayFindMore = true;
    for (long to = end; to > begin && mayFindMore; to -= PAGE_ROWS) {
      mayFindMore = rankRows(writer, Math.max(begin, to - PAGE_ROWS), to);
    }
  }

  /** Returns whether earlier rows may still be recent enough to enter the ranking. */
  private boolean rankRows(RegisteredWriter writer, long from, long to) {
    long earliestMillis = Long.MAX_VALUE;
    long next = from;
    while (next < to) {
      long position = next;
      List<LogRow> rows = reads.get(keyspace -> keyspace.readLog(writer.id(), position));
      if (rows.isEmpty()) {
        break; // The log is damaged there.
      }
      reads.count(rows.size()); // Waits if the tool's rate limit is exceeded.
      rowsRead += rows.size();
      for (LogRow row : rows) {
        long time = row.loggedAt().toEpochMilli();
        earliestMillis = Math.min(earliestMillis, time);
        for (LogEntry entry : row.entries()) {
          if (!entry.isState()) {
            ranking.add(new Ranked(entry.persistenceId(), time, entry.lastSequenceNr()));
          }
        }
      }
      next += rows.size();
    }
    return earliestMillis >= ranking.lowestRank();
  }
}
