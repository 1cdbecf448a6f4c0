// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.writerlog.LogRow;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How far a feed reader has come in the logs of all writers. This is the main content of an offset.
 * Immutable.
 *
 * <p>Writers are numbered, and there may be thousands. To keep offsets short, only partly read logs
 * have a position. A log is unread if its number is in {@code unread}, or is at least {@code
 * nextWriter}. All other logs are finished.
 *
 * @param nextWriter the number of the first writer that the reader does not know yet
 * @param unread the numbers of the known logs of which nothing has been delivered
 * @param positions for each partly read log, by number, the first row that is not completely
 *     delivered; never the log's first row
 * @param positionInRow set if the reader stands in the middle of one of those rows
 * @param streams how far the reader has come in its scan of the stored streams, if it makes one
 *     before it reads the logs; otherwise {@code null}
 * @param awaited log entries that the reader has passed while their events were missing. It still
 *     needs these events if they arrive
 * @param decided rows whose batches the reader delivered without their writer's acknowledgement. It
 *     must skip these batches if they are logged again
 */
public record LogPositions(
    long nextWriter,
    NumberRanges unread,
    SortedMap<Long, Long> positions,
    @Nullable PositionInRow positionInRow,
    @Nullable StreamPlace streams,
    List<EntryPlace> awaited,
    List<DecidedRow> decided) {
  public static final long FIRST_WRITER = 1;

  public LogPositions(
      long nextWriter,
      NumberRanges unread,
      SortedMap<Long, Long> positions,
      @Nullable PositionInRow positionInRow) {
    this(nextWriter, unread, positions, positionInRow, null, List.of(), List.of());
  }

  /** Creates the positions from those in all logs that are not finished. */
  public static LogPositions of(long nextWriter, SortedMap<Long, Long> open) {
    NumberRanges unread = NumberRanges.EMPTY;
    SortedMap<Long, Long> positions = new TreeMap<>();
    for (Map.Entry<Long, Long> log : open.entrySet()) {
      if (log.getValue() == LogRow.FIRST_POSITION) {
        unread = unread.with(log.getKey(), log.getKey());
      } else {
        positions.put(log.getKey(), log.getValue());
      }
    }
    return new LogPositions(nextWriter, unread, positions, null);
  }

  /** The first row that a reader needs of a log; {@code Long.MAX_VALUE} if it is finished. */
  public long firstNeeded(long writer) {
    return writer >= nextWriter || unread.contains(writer)
        ? LogRow.FIRST_POSITION
        : positions.getOrDefault(writer, Long.MAX_VALUE);
  }

  /** The numbers of the writers, up to the last one, whose logs are not finished; ascending. */
  public LongStream unfinished(long lastWriter) {
    return Stream.of(
            positions.keySet().stream().mapToLong(Long::longValue),
            unread.ranges().entrySet().stream()
                .flatMapToLong(range ->
                    LongStream.rangeClosed(range.getKey(), Math.min(lastWriter, range.getValue()))),
            LongStream.rangeClosed(nextWriter, lastWriter))
        .flatMapToLong(numbers -> numbers)
        .filter(number -> number <= lastWriter)
        .sorted();
  }

  /** The same positions, just after an event within a row. */
  public LogPositions at(PositionInRow event) {
    return new LogPositions(nextWriter, unread, positions, event, null, awaited, decided);
  }

  /** Whether these positions point just after an event, inside a log row or a stream. */
  boolean namesEvent() {
    return positionInRow != null || (streams != null && !streams.equals(StreamPlace.BEGINNING));
  }

  boolean isLastMatch() {
    return positionInRow != null && positionInRow.isLastMatch();
  }

  LogPositions withLastMatch(boolean isLast) {
    return positionInRow == null ? this : at(positionInRow.withLastMatch(isLast));
  }

  /** Whether both name the same event, however far they have read other logs. */
  boolean namesSameEvent(LogPositions other) {
    return positionInRow == null
        ? Objects.equals(streams, other.streams)
        : positionInRow.endsWithSameEvent(other.positionInRow)
            && firstNeeded(positionInRow.writer()) == other.firstNeeded(positionInRow.writer());
  }

  /** The positions from which the event that these name is read again. */
  LogPositions beforeEvent() {
    return positionInRow == null
        ? withStreams(requireNonNull(streams).beforeEvent())
        : at(positionInRow.beforeEvent());
  }

  /** The same positions, with the streams to read before the logs. */
  public LogPositions withStreams(StreamPlace place) {
    return new LogPositions(nextWriter, unread, positions, null, place, awaited, decided);
  }

  /** The same positions, with only the logs to read. */
  public LogPositions withoutStreams() {
    return new LogPositions(nextWriter, unread, positions, null, null, awaited, decided);
  }

  public LogPositions awaiting(Collection<EntryPlace> entries) {
    return new LogPositions(
        nextWriter, unread, positions, positionInRow, streams, List.copyOf(entries), decided);
  }

  public LogPositions withDecided(List<DecidedRow> rows) {
    return new LogPositions(nextWriter, unread, positions, positionInRow, streams, awaited, rows);
  }

  /** Moves the positions back to the rows of awaited entries, which the reader still needs. */
  public LogPositions beforeAwaited() {
    LogPositions before =
        new LogPositions(nextWriter, unread, positions, null, streams, List.of(), List.of());
    for (EntryPlace entry : awaited) {
      before = before.withLogFrom(entry.writer(), entry.position(), /* end= */ Long.MAX_VALUE);
    }
    return before;
  }

  /** The same for decided rows, too, which a reader looks up when it resumes. */
  public LogPositions beforeNamedEntries() {
    return awaiting(
            Stream.concat(awaited.stream(), decided.stream().map(DecidedRow::last)).toList())
        .beforeAwaited();
  }

  /**
   * Moves the position in one log back to a row. Never moves it forward.
   *
   * @param end the position after the log's last row; {@code Long.MAX_VALUE} if it may grow
   */
  public LogPositions withLogFrom(long writer, long position, long end) {
    if (writer >= nextWriter
        || unread.contains(writer)
        || position >= positions.getOrDefault(writer, end)) {
      return this;
    }
    boolean needsWholeLog = position == LogRow.FIRST_POSITION;
    SortedMap<Long, Long> earlier = new TreeMap<>(positions);
    earlier.remove(writer);
    if (!needsWholeLog) {
      earlier.put(writer, position);
    }
    NumberRanges nowUnread = needsWholeLog ? unread.with(writer, writer) : unread;
    return new LogPositions(
        nextWriter, nowUnread, earlier, positionInRow, streams, awaited, List.of());
  }
}
