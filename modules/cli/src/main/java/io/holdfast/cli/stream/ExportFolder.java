// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.EventLines;
import io.holdfast.cli.common.Json;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.ActorEvent;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of an export of many streams. Until the export is {@linkplain #complete complete}, the
 * folder and each file have {@code .incomplete} in their names. Not thread-safe.
 *
 * <p>An import holds a whole file in memory, so a full file ends with its current stream. A stream
 * is divided only if the file reaches twice that size, or at a gap in its versions, which an import
 * refuses within a file. Each later part gets a file of its own, since {@code --after} needs that.
 */
final class ExportFolder implements AutoCloseable {
  /** Twice this size fits an import with a heap of 256 MiB. */
  static final long FULL_FILE_BYTES = 10 << 20;

  static final String ACTORS_FILE = "actors.jsonl";
  private static final String INCOMPLETE = ".incomplete";

  private final Path target;
  private final Path draft;
  private final long fullFileBytes;
  private final EventLines lines = new EventLines();
  private @Nullable Output events;
  private @Nullable Output actors;
  private int eventFiles;
  private boolean isComplete;

  // The last event in the current file of events, and whether that file continues its stream.
  private String lastId = "";
  private long lastVersion;
  private boolean isContinuation;

  /**
   * Creates the draft beside the target. Only its owner can read it.
   *
   * @throws IllegalArgumentException if the target exists, or the draft cannot be created
   */
  ExportFolder(Path target, long fullFileBytes) {
    this.target = target.toAbsolutePath().normalize();
    this.fullFileBytes = fullFileBytes;
    if (Files.exists(this.target, LinkOption.NOFOLLOW_LINKS)) {
      throw new IllegalArgumentException(
          "%s exists already. Name a new folder with --out.".formatted(this.target));
    }
    try {
      Path parent = Objects.requireNonNull(this.target.getParent());
      if (!Files.isDirectory(parent)) { // createDirectories refuses a link to a folder.
        Files.createDirectories(parent);
      }
      this.draft = Files.createTempDirectory(parent, this.target.getFileName() + INCOMPLETE + "-");
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "%s cannot be created (%s). Name another folder with --out.".formatted(this.target, e),
          e);
    }
  }

  /** Writes an event. Those of one stream must follow each other, in the order of versions. */
  void add(EventRow row, StreamReply.Info stream) {
    try {
      byte[] line = Json.MAPPER.writeValueAsBytes(lines.export(row, stream));
      (row.content() instanceof ActorEvent ? actorsFile() : fileFor(row)).write(line);
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  private Output actorsFile() throws IOException {
    if (actors == null) {
      actors = new Output(draft.resolve(ACTORS_FILE + INCOMPLETE));
    }
    return actors;
  }

  private Output fileFor(EventRow row) throws IOException {
    boolean isSameStream = row.persistenceId().equals(lastId);
    Output file = events;
    if (file == null || !fits(file, isSameStream, row.sequenceNr())) {
      if (file != null) {
        file.finish();
      }
      String name = String.format(Locale.ROOT, "events-%06d.jsonl", ++eventFiles);
      file = new Output(draft.resolve(name + INCOMPLETE));
      events = file;
      isContinuation = isSameStream;
    }
    lastId = row.persistenceId();
    lastVersion = row.sequenceNr();
    return file;
  }

  private boolean fits(Output file, boolean isSameStream, long version) {
    return isSameStream
        ? version == lastVersion + 1 && file.bytes < 2 * fullFileBytes
        : !isContinuation && file.bytes < fullFileBytes;
  }

  /** The number of files, without that of actors. */
  int eventFiles() {
    return eventFiles;
  }

  /** Syncs the files, because their events may be deleted next, and gives them their names. */
  void complete() {
    try {
      for (Output file : openFiles()) {
        file.finish();
      }
      for (Path file : drafts()) {
        String name = String.valueOf(file.getFileName());
        Files.move(file, draft.resolve(name.substring(0, name.length() - INCOMPLETE.length())));
      }
      syncNames(draft);
      Files.move(draft, target);
      isComplete = true;
      syncNames(Objects.requireNonNull(target.getParent()));
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  private static void syncNames(Path folder) {
    try (FileChannel names = FileChannel.open(folder)) {
      names.force(/* metaData= */ true);
    } catch (IOException e) {
      // Windows and some network file systems cannot sync a folder.
    }
  }

  /** Deletes the draft of an export that is not complete. */
  @Override
  public void close() {
    if (isComplete) {
      return;
    }
    try {
      for (Output file : openFiles()) {
        file.unbuffered.close();
      }
      for (Path file : drafts()) {
        Files.delete(file);
      }
      Files.delete(draft);
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  private List<Output> openFiles() {
    return Stream.concat(Stream.ofNullable(events), Stream.ofNullable(actors)).toList();
  }

  private List<Path> drafts() throws IOException {
    try (Stream<Path> files = Files.list(draft)) {
      return files.toList();
    }
  }

  private UncheckedIOException unwritable(IOException cause) {
    return new UncheckedIOException(
        "%s cannot be written (%s). Check its disk, or name another folder with --out."
            .formatted(target, cause),
        cause);
  }

  private static final class Output {
    private final FileOutputStream unbuffered;
    private final OutputStream out;
    private long bytes;

    Output(Path file) throws IOException {
      unbuffered = new FileOutputStream(file.toFile());
      out = new BufferedOutputStream(unbuffered, 1 << 16);
    }

    void write(byte[] line) throws IOException {
      out.write(line);
      out.write('\n');
      bytes += line.length + 1;
    }

    void finish() throws IOException {
      out.flush();
      unbuffered.getFD().sync();
      unbuffered.close();
    }
  }
}
