// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.AtLeastOne;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.ScanOptions;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.stream.Ranking.Ranked;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "top",
    description = "Lists the streams with the most events, or the most recently written ones.")
final class TopCommand extends KeyspaceCommand {
  enum Order {
    EVENTS,
    TIME
  }

  /**
   * A line of the list.
   *
   * @param events the number of events that are not deleted; null if streams are ordered by time
   * @param writtenAt when the last event was logged; null if streams are ordered by events
   */
  record TopStream(
      String stream, long version, @Nullable Long events, @Nullable Instant writtenAt) {}

  @Option(
      names = "--by",
      paramLabel = "ORDER",
      defaultValue = "events",
      description =
          "'events' reads the end of every stream; 'time' reads the latest rows of the writer logs"
              + " (default: ${DEFAULT-VALUE}).")
  private Order by = Order.EVENTS;

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "20",
      converter = AtLeastOne.class,
      description = "The maximum number of streams to list (default: ${DEFAULT-VALUE}).")
  private int count;

  @Mixin private ScanOptions scan = new ScanOptions();

  @Override
  protected int run(KeyspaceReader keyspace) {
    Reads reads = new Reads(keyspace, scan.maxRowsPerSecond());
    Ranking ranking = new Ranking(count);
    if (by == Order.EVENTS) {
      new PassRunner(reads, scan.threads(), this::tell)
          .run(new LargestStreams(reads, ranking).pass());
    } else if (keyspace.hasFeed()) {
      new RecentStreams(reads, ranking).rank();
    } else {
      throw new IllegalArgumentException(
          "The nodes of keyspace '%s' keep no writer logs (journal.feed is off), so only --by events is possible."
              .formatted(keyspace.keyspace()));
    }
    List<TopStream> streams = ranking.highestFirst().stream().map(this::line).toList();
    Table table = Table.of(by == Order.EVENTS ? "EVENTS" : "WRITTEN", "VERSION", "STREAM");
    for (TopStream stream : streams) {
      table.row(
          by == Order.EVENTS ? stream.events() : stream.writtenAt(),
          stream.version(),
          stream.stream());
    }
    print(streams, table::print);
    return ExitCode.FINE;
  }

  private TopStream line(Ranked stream) {
    return by == Order.EVENTS
        ? new TopStream(stream.stream(), stream.version(), stream.rank(), null)
        : new TopStream(
            stream.stream(), stream.version(), null, Instant.ofEpochMilli(stream.rank()));
  }
}
