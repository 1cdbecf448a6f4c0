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
 * Ranks streams by the time at which they were last written. Reads the writer logs backwards, until
 * no earlier row can have a stream that is still missing.
 */
final class RecentStreams {
  /** The rows of a log that are read at a time. */
  private static final int ROWS = 100;

  /** A stream whose last event is before so many rows of a log is not found there. */
  private static final int MAX_ROWS = 10_000;

  /** The most rows that are read of all logs. A store may have fewer streams than are asked for. */
  private static final int MAX_ROWS_IN_ALL = 100_000;

  /** A writer logs nothing after a day without a heartbeat, and its clock may be ahead. */
  private static final Duration LATEST_AFTER_HEARTBEAT = Duration.ofDays(2);

  private final Reads reads;
  private final Ranking ranking;
  private int read;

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
      long latest = writer.lastHeartbeat().plus(LATEST_AFTER_HEARTBEAT).toEpochMilli();
      if (latest < ranking.lowestRank() || read >= MAX_ROWS_IN_ALL) {
        return;
      }
      rank(writer);
    }
  }

  private void rank(RegisteredWriter writer) {
    long end = LogEnds.read(reads, writer);
    long kept = reads.get(keyspace -> keyspace.readLogBegin(writer.id())).position();
    long begin = Math.max(kept, end - MAX_ROWS);
    boolean isLateEnough = true;
    for (long to = end; to > begin && isLateEnough; to -= ROWS) {
      isLateEnough = rank(writer, Math.max(begin, to - ROWS), to);
    }
  }

  /** Returns whether earlier rows may be late enough. */
  private boolean rank(RegisteredWriter writer, long from, long to) {
    long earliest = Long.MAX_VALUE;
    long next = from;
    while (next < to) {
      long position = next;
      List<LogRow> rows = reads.get(keyspace -> keyspace.readLog(writer.id(), position));
      if (rows.isEmpty()) {
        break; // The log is damaged there.
      }
      reads.count(rows.size());
      read += rows.size();
      for (LogRow row : rows) {
        long time = row.loggedAt().toEpochMilli();
        earliest = Math.min(earliest, time);
        for (LogEntry entry : row.entries()) {
          if (!entry.isState()) {
            ranking.add(new Ranked(entry.persistenceId(), time, entry.lastSequenceNr()));
          }
        }
      }
      next += rows.size();
    }
    return earliest >= ranking.lowestRank();
  }
}
