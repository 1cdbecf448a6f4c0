// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.verify.LogReader;
import io.holdfast.cli.verify.LoggedBatch;
import io.holdfast.internal.writerlog.LogBegin;
import io.holdfast.internal.writerlog.LogRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Reads the writer logs of a backup, which may end early, have gaps, or be missing from the list.
 */
final class BackupLogs {
  private final Reads reads;
  private final Timeline timeline;
  private final LogReader reader;

  /** For each log that was read, the position after its last row. */
  private final Map<UUID, Long> ends = new ConcurrentHashMap<>();

  private final Set<UUID> named = ConcurrentHashMap.newKeySet();

  BackupLogs(Reads reads, Timeline timeline) {
    this.reads = reads;
    this.timeline = timeline;
    this.reader = new LogReader(reads);
  }

  /** Notes a writer that the list, an event or another log names. */
  void add(UUID writer) {
    named.add(writer);
  }

  /** Adds the rows of all logs that are new since the last call to the timeline. */
  void readTimes(PassRunner runner) {
    while (named.size() > ends.size()) {
      List<UUID> unread = named.stream().filter(writer -> !ends.containsKey(writer)).toList();
      runner.run(
          new Pass("Times of the writer logs", unread.size(), i -> readTimes(unread.get(i))));
    }
  }

  private void readTimes(UUID writer) {
    LogBegin begin = reads.get(keyspace -> keyspace.readLogBegin(writer));
    if (begin.position() > LogRow.FIRST_POSITION) {
      timeline.addRow(
          writer, begin.position() - 1, begin.position(), begin.loggedAt().toEpochMilli());
    }
    long end = begin.position();
    for (OptionalLong next = findRow(writer, end); next.isPresent(); next = findRow(writer, end)) {
      end = next.getAsLong();
      for (List<LogRow> rows = read(writer, end); !rows.isEmpty(); rows = read(writer, end)) {
        for (LogRow row : rows) {
          timeline.addRow(writer, row.position(), row.settledTo(), row.loggedAt().toEpochMilli());
          named.addAll(row.after().keySet());
        }
        end += rows.size();
      }
    }
    ends.put(writer, end);
  }

  private List<LogRow> read(UUID writer, long from) {
    List<LogRow> rows = reads.get(keyspace -> keyspace.readLog(writer, from));
    reads.count(rows.size());
    return rows;
  }

  /** The backup may have the log's next partition from a later moment. */
  private OptionalLong findRow(UUID writer, long from) {
    OptionalLong found = reads.get(keyspace -> keyspace.findLogRow(writer, from));
    long size = KeyspaceReader.LOG_PARTITION_SIZE;
    return found.isPresent()
        ? found
        : reads.get(keyspace -> keyspace.findLogRow(writer, (from / size + 1) * size));
  }

  /** A pass over the entries of events that are not void, row by row. */
  Pass entries(Consumer<List<LoggedBatch>> action) {
    List<LogReader.Part> parts = new ArrayList<>();
    ends.forEach(
        (writer, end) -> parts.addAll(LogReader.Part.of(writer, LogRow.FIRST_POSITION, end)));
    LogReader.Batches ofRow =
        (row, decided) ->
            action.accept(
                row.entries().entrySet().stream()
                    .filter(entry -> !entry.getValue().isState())
                    .map(entry -> LoggedBatch.of(row, entry.getKey(), entry.getValue()))
                    .toList());
    return new Pass(
        "Entries of the writer logs",
        parts.size(),
        i -> reader.read(parts.get(i), ofRow, (first, last) -> {}));
  }

  /** The writers whose logs have rows. */
  Set<UUID> writers() {
    Set<UUID> writers = new HashSet<>(ends.keySet());
    writers.removeIf(writer -> ends.getOrDefault(writer, 0L) <= LogRow.FIRST_POSITION);
    return writers;
  }
}
