// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogReads;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Positions in all logs at one moment: where a finite reader ends, or one from "now" begins. All
 * events that were acknowledged earlier are before them. No row before them depends on a row after
 * them, that is, must be read after it because a stream has changed its writer.
 *
 * @param lastWriter the number of the last writer at that moment
 * @param positions for each log that had not ended, the position of the first row that is not
 *     included
 */
public record FeedSnapshot(KnownWriters writers, long lastWriter, Map<UUID, Long> positions) {
  /** The same positions as a beginning for readers. */
  public LogPositions logPositions() {
    SortedMap<Long, Long> open = new TreeMap<>();
    positions.forEach((id, position) -> {
      RegisteredWriter writer = writers.get(writers.numberOf(id).orElseThrow());
      if (position < writer.end().orElse(Long.MAX_VALUE)) {
        open.put(writer.number(), position);
      }
    });
    return LogPositions.of(lastWriter + 1, open);
  }

  /**
   * Takes a snapshot. The ends cannot be read at one instant: log A ends after row 7, then A writes
   * row 8, and B a row that depends on it, and then B's end is read. A reader would never get past
   * B's row. So:
   *
   * <ol>
   *   <li>Read all ends twice. Rows before the first ends depend only on rows before the second.
   *   <li>Read the rows in between, and move the ends past all rows on which they depend.
   *   <li>Begin again if a row may depend on a log that was begun in the meantime.
   * </ol>
   */
  public static CompletionStage<FeedSnapshot> atPresent(LogReads storage, LogCache logs) {
    return logs.readWriters().thenCompose(writers -> atPresent(storage, logs, writers));
  }

  private static CompletionStage<FeedSnapshot> atPresent(
      LogReads storage, LogCache logs, KnownWriters writers) {
    long lastWriter = writers.last();
    List<RegisteredWriter> living = writers.living(RegisteredWriter.FIRST_NUMBER, lastWriter + 1);
    CompletionStage<Map<UUID, Long>> firstEnds = readEnds(logs, living);
    return firstEnds
        .thenCompose(read -> logs.readWriters())
        .thenCompose(reread -> {
          boolean isListReplaced = reread != writers; // New writers join the same object.
          if (isListReplaced || reread.last() > lastWriter) {
            return atPresent(storage, logs, reread);
          }
          CompletionStage<Map<UUID, Long>> secondEnds = readEnds(logs, living);
          return firstEnds
              .thenCombine(
                  secondEnds, (first, second) -> new MovingEnds(writers, lastWriter, first, second))
              .thenCompose(ends -> addDependencies(storage, ends))
              .thenCompose(moved -> finishOrRetry(storage, logs, moved));
        });
  }

  /** Before a retry, {@link LogCache#find} makes sure that the list has the missed writer. */
  private static CompletionStage<FeedSnapshot> finishOrRetry(
      LogReads storage, LogCache logs, MovingEnds moved) {
    UUID retryCause = moved.retryBecauseOf;
    return retryCause == null
        ? completedFuture(new FeedSnapshot(moved.writers, moved.lastWriter, moved.ends))
        : logs.find(retryCause).thenCompose(writers -> atPresent(storage, logs, writers));
  }

  private static CompletionStage<Map<UUID, Long>> readEnds(
      LogCache logs, List<RegisteredWriter> writers) {
    return Stages.resultsByItem(writers, logs::readEnd)
        .thenApply(byWriter -> {
          Map<UUID, Long> ends = new HashMap<>();
          byWriter.forEach((writer, end) -> ends.put(writer.id(), end));
          return ends;
        });
  }

  /** Rows of one log, {@code to} excluded, whose dependencies are not known yet. */
  private record Unread(UUID writer, long from, long to) {}

  /**
   * The ends of the logs at the second read, moved on until no row before them depends on a row
   * after them.
   */
  private static final class MovingEnds {
    final KnownWriters writers;
    final long lastWriter;
    final Map<UUID, Long> ends;

    /**
     * A writer because of which the snapshot must be taken again: a row depends on it and it was
     * not in the list, or rows of its log were deleted before their dependencies were read.
     */
    @Nullable UUID retryBecauseOf;

    final Deque<Unread> unread = new ArrayDeque<>();

    MovingEnds(
        KnownWriters writers, long lastWriter, Map<UUID, Long> first, Map<UUID, Long> second) {
      this.writers = writers;
      this.lastWriter = lastWriter;
      ends = new HashMap<>(second);
      second.forEach((writer, end) -> {
        long before = first.getOrDefault(writer, LogRow.FIRST_POSITION);
        if (before < end) {
          unread.add(new Unread(writer, before, end));
        }
      });
    }

    /** Covers one dependency ({@link LogRow#after}): the writer's rows before the position. */
    private void include(UUID writer, long position) {
      Long end = ends.get(writer);
      if (end != null && position > end) {
        unread.add(new Unread(writer, end, position));
        ends.put(writer, position);
      } else if (end == null && position > LogRow.FIRST_POSITION && wasNotListed(writer)) {
        retryBecauseOf = writer;
      }
    }

    private boolean wasNotListed(UUID writer) {
      return writers.numberOf(writer).orElse(Long.MAX_VALUE) > lastWriter;
    }
  }

  private static CompletionStage<MovingEnds> addDependencies(LogReads storage, MovingEnds ends) {
    Unread next = ends.unread.poll();
    if (next == null) {
      return completedFuture(ends);
    }
    return storage
        .readLog(next.writer(), next.from())
        .thenCompose(rows -> {
          if (rows.isEmpty()) {
            return passMissing(storage, ends, next);
          }
          List<LogRow> wanted = rows.stream().filter(row -> row.position() < next.to()).toList();
          wanted.forEach(row -> row.after().forEach(ends::include));
          long reached = next.from() + wanted.size();
          if (reached < next.to()) {
            ends.unread.add(new Unread(next.writer(), reached, next.to()));
          }
          return addDependencies(storage, ends);
        });
  }

  /** Rows that were deleted meanwhile cause a retry. Those that a damaged log lacks are passed. */
  private static CompletionStage<MovingEnds> passMissing(
      LogReads storage, MovingEnds ends, Unread missing) {
    return storage
        .readLogBegin(missing.writer())
        .thenCompose(begin -> {
          if (missing.from() < begin.position()) {
            ends.retryBecauseOf = missing.writer();
          }
          return addDependencies(storage, ends);
        });
  }
}
