// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.common.WriterState;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "list",
    description =
        "Lists the writers that have not ended. Each start of a node that writes is a new writer.")
final class WritersListCommand extends KeyspaceCommand {
  /**
   * A line of the list.
   *
   * @param lastHeartbeat when the writer last reported, by its clock
   * @param endedAt when it was recorded that the writer has ended; null if it has not
   */
  record ListedWriter(
      long number,
      WriterState state,
      Instant startedAt,
      Instant lastHeartbeat,
      @Nullable Instant endedAt,
      String address,
      UUID id) {
    static ListedWriter of(WriterRow row, Instant now) {
      RegisteredWriter entry = row.entry();
      return new ListedWriter(
          entry.number(),
          WriterState.of(entry, now),
          row.startedAt(),
          entry.lastHeartbeat(),
          row.endedAt(),
          row.address(),
          entry.id());
    }
  }

  @Option(names = "--all", description = "Lists the writers that have ended, too.")
  private boolean all;

  @Override
  protected boolean onlyDiagnoses() {
    return true;
  }

  @Override
  protected int run(KeyspaceReader keyspace) {
    Instant now = Instant.now();
    List<ListedWriter> writers =
        new Reads(keyspace)
            .get(KeyspaceReader::readWriterRows).stream()
                .map(row -> ListedWriter.of(row, now))
                .filter(writer -> all || writer.state() != WriterState.ENDED)
                .toList();
    Table table = Table.of("NUMBER", "STATE", "STARTED", "LAST HEARTBEAT", "ADDRESS", "ID");
    for (ListedWriter writer : writers) {
      table.row(
          writer.number(),
          writer.state().name().toLowerCase(Locale.ROOT),
          writer.startedAt(),
          writer.lastHeartbeat(),
          writer.address(),
          writer.id());
    }
    print(writers, table::print);
    if (!keyspace.hasFeed()) {
      tell("Nodes of this keyspace do not list themselves, since journal.feed is off.");
    }
    return ExitCode.FINE;
  }
}
