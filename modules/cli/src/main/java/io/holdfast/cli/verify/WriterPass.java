// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.LogEnds;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.fence.WriterSettings;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Checks the list of writers, and the ends of their logs.
 *
 * <p>Each writer has a log of its batches, and takes the next number on the list, where readers of
 * the feed find it. This pass of a {@link Verification} reports gaps in the numbers, logs that have
 * lost their end, logs of dead writers that nobody has ended, and logs whose writer is not listed.
 */
final class WriterPass {
  /**
   * A silent writer's log is usually closed within minutes. Below schema version 9, other writers
   * end it only after three days, and look for such logs each hour.
   */
  private static final Duration SILENCE = Duration.ofDays(3).plusHours(2);

  private final Reads reads;
  private final Knowledge knowledge;

  WriterPass(Reads reads, Knowledge knowledge) {
    this.reads = reads;
    this.knowledge = knowledge;
  }

  /** A pass of one part. */
  Pass writers() {
    return new Pass("Writers", 1, index -> knowledge.findings().addAll(findLasting()));
  }

  /** Repeats {@link #find} for a moment while it finds something, to rule out writes in flight. */
  private List<Finding> findLasting() {
    return reads.confirm(List.of("the whole list"), onlySuspect -> find());
  }

  private List<Finding> find() {
    List<RegisteredWriter> writers = reads.get(KeyspaceReader::readWriters);
    List<Finding> found = new ArrayList<>(checkListed(writers));
    found.addAll(findUnlisted(writers));
    return found;
  }

  private List<Finding> checkListed(List<RegisteredWriter> writers) {
    List<Finding> found = new ArrayList<>();
    long next = RegisteredWriter.FIRST_NUMBER;
    for (RegisteredWriter writer : writers) {
      if (writer.number() > next) {
        found.add(new Finding(FindingKind.MISSING_WRITER, "writers", next, writer.number() - 1));
      }
      next = writer.number() + 1;
      checkLogEnd(writer).ifPresent(found::add);
      checkHeartbeat(writer).ifPresent(found::add);
    }
    return found;
  }

  /** Judges the writers that {@link EventPasses} has found in events, but not on the list. */
  private List<Finding> findUnlisted(List<RegisteredWriter> writers) {
    List<Finding> found = new ArrayList<>();
    Set<UUID> listed = writers.stream().map(RegisteredWriter::id).collect(Collectors.toSet());
    for (UUID writer : knowledge.unknownWriters()) {
      // A writer that died before it logged anything was never on the list.
      if (!listed.contains(writer) && hasLogged(writer)) {
        found.add(
            new Finding(
                FindingKind.UNLISTED_WRITER, writer.toString(), /* first= */ 0, /* last= */ 0));
      }
    }
    return found;
  }

  /** Whether there is a row of the log, or its first rows were deleted. */
  private boolean hasLogged(UUID writer) {
    return reads.get(keyspace -> keyspace.findLogRow(writer, LogRow.FIRST_POSITION)).isPresent()
        || new LogBegins(reads).isDeleted(writer, LogRow.FIRST_POSITION);
  }

  /**
   * Finds rows that are lost at a log's end. Each event names its writer's next free log position,
   * so the log should reach it. But the last rows may have been in flight when the writer died.
   * Their number depends on a setting of that node, so this allows for the highest possible value.
   */
  private Optional<Finding> checkLogEnd(RegisteredWriter writer) {
    Long highestNamed = knowledge.laterPositions().get(writer.id());
    if (highestNamed == null) {
      return Optional.empty(); // No event names a position after the log's end.
    }
    long end = LogEnds.readStored(reads, writer);
    return highestNamed - end > WriterSettings.MOST_OPEN_LOG_ROWS
        ? Optional.of(
            new Finding(
                FindingKind.MISSING_LOG_ROWS, writer.id().toString(), end, highestNamed - 1))
        : Optional.empty();
  }

  private static Optional<Finding> checkHeartbeat(RegisteredWriter writer) {
    return writer.end().isEmpty() && writer.lastHeartbeat().isBefore(Instant.now().minus(SILENCE))
        ? Optional.of(
            new Finding(
                FindingKind.SILENT_WRITER,
                writer.id().toString(),
                /* first= */ 0,
                /* last= */ 0,
                "number %s, last heard of at %s"
                    .formatted(writer.number(), writer.lastHeartbeat())))
        : Optional.empty();
  }
}
