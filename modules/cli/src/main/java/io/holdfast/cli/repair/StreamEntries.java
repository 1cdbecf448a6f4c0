// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.LogEnds;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.verify.LogReader;
import io.holdfast.cli.verify.LogReader.Part;
import io.holdfast.cli.verify.LoggedBatch;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The entries that the writer logs have for some streams, without the void ones. Nothing leads from
 * a stream whose rows are gone to its logs, so all logs are read.
 */
final class StreamEntries {
  private final Map<String, Map<LoggedBatch, LogEntry>> byStream = new ConcurrentHashMap<>();

  private StreamEntries() {}

  /** Blocks. */
  static StreamEntries read(Reads reads, PassRunner runner, Set<String> streams) {
    List<Part> parts = new ArrayList<>();
    LogEnds.read(reads)
        .forEach((writer, end) -> parts.addAll(Part.of(writer, LogRow.FIRST_POSITION, end)));
    StreamEntries found = new StreamEntries();
    LogReader logs = new LogReader(reads);
    LogReader.Batches collect =
        (row, decided) ->
            row.entries()
                .forEach((index, entry) -> {
                  if (!entry.isState() && streams.contains(entry.persistenceId())) {
                    found.of(entry.persistenceId()).put(LoggedBatch.of(row, index, entry), entry);
                  }
                });
    runner.run(
        new Pass(
            "Writer logs",
            parts.size(),
            index -> logs.read(parts.get(index), collect, (first, last) -> {})));
    return found;
  }

  Map<LoggedBatch, LogEntry> of(String stream) {
    return byStream.computeIfAbsent(stream, id -> new ConcurrentHashMap<>());
  }
}
