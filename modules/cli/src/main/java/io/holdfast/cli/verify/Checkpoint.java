// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.holdfast.cli.verify.Knowledge.Batch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The file with which an interrupted verification goes on. It is replaced as a whole. */
final class Checkpoint {
  /** Changes whenever the passes or their parts do. */
  private static final int VERSION = 7;

  /**
   * The content of the file.
   *
   * @param keyspace the keyspace, with the id of its store
   * @param pass the index of the pass that was not finished
   * @param done the finished parts of that pass
   */
  @SuppressWarnings("ArrayRecordComponent") // nobody compares them
  private record Content(
      int version,
      String keyspace,
      int pass,
      long[] done,
      Map<UUID, Long> logEnds,
      Map<UUID, Long> laterPositions,
      long[] logged,
      long[] stored,
      List<Finding> findings,
      Set<Batch> unlogged,
      Set<LoggedBatch> lost,
      Set<UUID> unknownWriters,
      long streams,
      long events) {}

  /** A verification that was not finished. */
  record State(Knowledge knowledge, int pass, BitSet done) {}

  private final Path file;
  private final String keyspace;
  private final CBORMapper mapper = new CBORMapper();

  Checkpoint(Path file, String keyspace) {
    this.file = file;
    this.keyspace = keyspace;
  }

  /**
   * Reads the file, if it exists.
   *
   * @throws IllegalArgumentException if it is of another keyspace or of another version
   */
  Optional<State> load() {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Content content;
    try {
      content = mapper.readValue(file.toFile(), Content.class);
    } catch (IOException e) {
      throw new IllegalArgumentException(file + " is no checkpoint: " + e.getMessage(), e);
    }
    if (content.version() != VERSION || !content.keyspace().equals(keyspace)) {
      throw new IllegalArgumentException(
          "%s is the checkpoint of another keyspace (%s) or of another version of this program: delete it to begin anew"
              .formatted(file, content.keyspace()));
    }
    Knowledge knowledge =
        Knowledge.of(
            content.logEnds(), new KeyFilter(content.logged()), new KeyFilter(content.stored()));
    knowledge.laterPositions().putAll(content.laterPositions());
    knowledge.findings().addAll(content.findings());
    knowledge.unlogged().addAll(content.unlogged());
    knowledge.lost().addAll(content.lost());
    knowledge.unknownWriters().addAll(content.unknownWriters());
    knowledge.streams().add(content.streams());
    knowledge.events().add(content.events());
    return Optional.of(new State(knowledge, content.pass(), BitSet.valueOf(content.done())));
  }

  void save(State state) {
    Knowledge knowledge = state.knowledge();
    Path next = file.resolveSibling(file.getFileName() + ".new");
    try {
      mapper.writeValue(
          next.toFile(),
          new Content(
              VERSION,
              keyspace,
              state.pass(),
              state.done().toLongArray(),
              knowledge.logEnds(),
              knowledge.laterPositions(),
              knowledge.logged().words(),
              knowledge.stored().words(),
              knowledge.findings().all(),
              knowledge.unlogged(),
              knowledge.lost(),
              knowledge.unknownWriters(),
              knowledge.streams().sum(),
              knowledge.events().sum()));
      Files.move(next, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException("The checkpoint cannot be stored: " + e, e);
    }
  }

  void delete() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new UncheckedIOException("The checkpoint cannot be deleted: " + e, e);
    }
  }
}
