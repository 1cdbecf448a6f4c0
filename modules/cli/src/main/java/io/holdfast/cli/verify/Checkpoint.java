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

/**
 * The file with which an interrupted verification goes on. It is replaced as a whole. It has the
 * {@link Knowledge} so far, and names passes by their index in {@code Verification.passes}.
 *
 * <p>With {@code --checkpoint}, {@link Verification} loads it at the start, saves it each minute
 * and after a failure, and deletes it at the end. A pass consists of numbered <em>parts</em>, such
 * as token ranges, and the finished ones are not run again.
 */
final class Checkpoint {
  /** Changes whenever the passes or their parts do. Files of releases must stay readable. */
  private static final int VERSION = 7;

  /** The versions of the releases 7cf624b5 and 1908ca47, and of this build. */
  private static final Set<Integer> READABLE = Set.of(4, 6, VERSION);

  /** The first pass that version 4 lacks. It and all later ones may be run again. */
  private static final int COPIES_PASS = 6;

  /** The passes that had 16 parts before version 7. Each part is 16 of today's. */
  private static final Set<Integer> COARSE_PASSES = Set.of(2, 6, 8, 9, 10);

  private static final int FINER = 16;
  private static final int VERSION_WITHOUT_COPIES_PASS = 4;
  private static final int FIRST_VERSION_WITH_FINE_PARTS = 7;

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
   * @throws IllegalArgumentException if it is of another keyspace or of an unknown version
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
    if (!READABLE.contains(content.version()) || !content.keyspace().equals(keyspace)) {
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
    return Optional.of(progress(content, knowledge));
  }

  /**
   * The file's progress in the passes and parts of this build.
   *
   * <p>For example, the finished part 2 of a coarse pass becomes the parts 32–47.
   */
  private static State progress(Content content, Knowledge knowledge) {
    if (content.version() == VERSION_WITHOUT_COPIES_PASS && content.pass() >= COPIES_PASS) {
      return new State(knowledge, COPIES_PASS, new BitSet());
    }
    int factor =
        content.version() < FIRST_VERSION_WITH_FINE_PARTS && COARSE_PASSES.contains(content.pass())
            ? FINER
            : 1;
    BitSet done = new BitSet();
    BitSet.valueOf(content.done()).stream()
        .forEach(part -> done.set(part * factor, (part + 1) * factor));
    return new State(knowledge, content.pass(), done);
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
