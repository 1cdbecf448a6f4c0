// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.order;

import static io.holdfast.internal.errors.Invariant.WHOLE_FEED;

import io.holdfast.internal.feed.offset.DecidedRow;
import io.holdfast.internal.feed.offset.EntryPlace;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.offset.NumberRanges;
import io.holdfast.internal.feed.offset.PositionInRow;
import io.holdfast.internal.writerlog.LogRow;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One feed reader's current position in every writer log. It advances row by row, and {@link
 * #current} takes the immutable snapshot, {@link LogPositions}, from which offsets are made. Not
 * thread-safe.
 *
 * <p>Writers are numbered. To keep offsets short, only partly read logs have an entry in {@code
 * positions}. A log is unread if its number is in {@code unread}, or is at least {@code
 * nextWriter}. All other logs are finished.
 *
 * <p>Two lists cover rare cases after a writer's crash. {@code awaited} has passed entries whose
 * events may still arrive. {@code decided} has rows whose outcomes the reader determined itself, so
 * that it does not deliver their batches again from another log.
 */
public final class ReadingPositions {
  private long nextWriter;
  private NumberRanges unread;
  private final SortedMap<Long, Long> positions;
  private @Nullable PositionInRow positionInRow;
  private List<EntryPlace> awaited;
  private List<DecidedRow> decided;
  private final Set<Long> closed = new HashSet<>();

  /** The cached snapshot; {@code null} after a change. */
  private @Nullable LogPositions current;

  public ReadingPositions(LogPositions begin) {
    this.nextWriter = begin.nextWriter();
    this.unread = begin.unread();
    this.positions = new TreeMap<>(begin.positions());
    this.positionInRow = begin.positionInRow();
    this.awaited = begin.awaited();
    this.decided = begin.decided();
  }

  /** A snapshot of the positions, between two rows. */
  public LogPositions current() {
    LogPositions now = current;
    if (now == null) {
      now =
          new LogPositions(
              nextWriter, unread, new TreeMap<>(positions), null, null, awaited, decided);
      current = now;
    }
    return now;
  }

  long nextWriter() {
    return nextWriter;
  }

  NumberRanges unread() {
    return unread;
  }

  /** Where the reader resumes within its next row; null if it starts between rows. */
  public @Nullable PositionInRow positionInRow() {
    return positionInRow;
  }

  /** The numbers of the partly read logs. */
  List<Long> begun() {
    return List.copyOf(positions.keySet());
  }

  /** The position of the next row in a log that is not finished. */
  public long of(long writer) {
    return positions.getOrDefault(writer, LogRow.FIRST_POSITION);
  }

  public boolean isFinished(long writer) {
    return closed.contains(writer)
        || (writer < nextWriter && !unread.contains(writer) && !positions.containsKey(writer));
  }

  /** Adds the logs of new writers, up to this one. */
  void addWriters(long last) {
    unread = unread.with(nextWriter, last);
    nextWriter = last + 1;
    current = null;
  }

  /** Advances past a row, and any rows that were skipped with it. */
  void use(long writer, long position, long next) {
    assert position == of(writer) && !isFinished(writer)
        : WHOLE_FEED.violated("an offset moves row by row", current());
    positionInRow = null;
    unread = unread.without(writer);
    positions.put(writer, next);
    current = null;
  }

  /** Replaces the {@linkplain LogPositions#awaited awaited} entries. */
  public void await(Collection<EntryPlace> entries) {
    awaited = List.copyOf(entries);
    current = null;
  }

  /** Replaces the {@linkplain LogPositions#decided decided} rows. */
  public void decide(List<DecidedRow> rows) {
    decided = rows;
    current = null;
  }

  /**
   * Finishes a log that other nodes have closed because its writer was silent. The reader may have
   * taken rows that readers who learned of the closing sooner never take, and only its position
   * shows that. So offsets keep the position until {@code OffsetPruning} calls {@link #finish}.
   */
  void close(long writer) {
    closed.add(writer);
  }

  public Set<Long> closed() {
    return closed;
  }

  public void finish(long writer) {
    closed.remove(writer);
    unread = unread.without(writer);
    positions.remove(writer);
    current = null;
  }
}
