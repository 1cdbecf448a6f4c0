// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.common.EventLines;
import io.holdfast.cli.common.Json;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.RawRows;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRows;
import io.holdfast.internal.cassandra.events.EventsTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;

/** Saves events before a command deletes them, in the format of {@code stream export}. */
public final class SavedEvents {
  private SavedEvents() {}

  static Path save(Reads reads, List<StoredEvent> events, Path folder) {
    return save(
        folder,
        "deleted-events-",
        file -> events.forEach(event -> file.accept(read(reads, event))));
  }

  /**
   * Writes events to a new file that only its owner can read, and syncs it.
   *
   * @param prefix of the file's name
   * @param events passes each event to its argument
   * @throws IllegalArgumentException if the file cannot be written
   */
  public static Path save(Path folder, String prefix, Consumer<Consumer<EventRow>> events) {
    EventLines lines = new EventLines();
    try {
      Path file = Files.createTempFile(Files.createDirectories(folder), prefix, ".jsonl");
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
          Writer out = Channels.newWriter(channel, StandardCharsets.UTF_8)) {
        events.accept(row ->
            write(EventLines.forImport(lines.write(row), row, /* beginsAnew= */ false), out));
        out.flush();
        channel.force(/* metaData= */ true);
      }
      return file;
    } catch (IOException | UncheckedIOException e) {
      throw new IllegalArgumentException(
          "Nothing was changed, since the events cannot be saved in %s (%s). Name another folder with --save-to."
              .formatted(folder.toAbsolutePath(), e),
          e);
    }
  }

  private static void write(ObjectNode line, Writer out) {
    try {
      out.write(Json.MAPPER.writeValueAsString(line) + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static EventRow read(Reads reads, StoredEvent event) {
    String id = event.persistenceId();
    long version = event.sequenceNr();
    return reads
        .get(keyspace ->
            new RawRows(keyspace)
                .scan(EventsTable.SCAN_PARTITION, id, event.partitionNr(), version, version)
                .all())
        .stream()
        .findFirst()
        .flatMap(row -> EventRows.read(id, row))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "Nothing was changed, since stream '%s' was used meanwhile. Run the command again."
                    .formatted(id)));
  }
}
