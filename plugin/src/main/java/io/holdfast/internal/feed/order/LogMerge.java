// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.order;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.feed.logs.FeedRange;
import io.holdfast.internal.feed.offset.PositionInRow;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.MergedLogs;
import io.holdfast.internal.writerlog.MergedLogs.Taken;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Manages the writer logs that one feed reader is reading: it opens and closes them, and advances
 * the reader's position in each. {@link MergedLogs} puts their rows in order. Not thread-safe.
 *
 * <p>Each start of a node creates a new log, so there may be thousands, but a log costs nothing
 * until it is opened. The logs of running writers (living logs) are opened at once. Those that have
 * ended are opened a few at a time: the oldest first, and any on which rows of other logs depend.
 *
 * <p>For the reader, a log is unread until it has passed a row, and finished when it has passed
 * all. A reader's range may stop before a log's end; {@code isAtEnd} always refers to that range.
 * Positions identify a log by its writer's number. A reader that resumes in the middle of a row
 * also has a {@link PositionInRow}.
 *
 * <p>The reader's cursor repeats these calls: {@link #update} the open logs, {@link #add} rows to
 * each that {@link #needsRows}, {@link #take} the next row, and {@link #pass} it.
 */
public final class LogMerge {
  /** A log is read further when at most this many of its rows are left. */
  private static final int ROWS_AHEAD = 30;

  /** The most ended logs that are read at a time. More are opened when half are finished. */
  private static final int MAX_ENDED_LOGS = 64;

  private final KnownWriters writers;
  private final FeedRange range;
  private final ReadingPositions positions;
  private final MergedLogs merged;

  /** The logs that are opened and not finished, with the numbers of their writers. */
  private final Map<UUID, Long> open = new HashMap<>();

  /** All ended logs of writers below this number have been opened. */
  private long nextEnded = RegisteredWriter.FIRST_NUMBER;

  public LogMerge(KnownWriters writers, FeedRange range, ReadingPositions positions) {
    this.writers = writers;
    this.range = range;
    this.positions = positions;
    // A writer that is not listed yet counts as the newest, so its log is not finished.
    this.merged =
        new MergedLogs(id -> positions.isFinished(writers.numberOf(id).orElse(Long.MAX_VALUE)));
    positions.begun().forEach(this::openLog); // the partly read logs
    openLiving(RegisteredWriter.FIRST_NUMBER);
    PositionInRow resumed = positions.positionInRow();
    if (resumed != null) {
      openIfUnread(resumed.writer());
    }
  }

  public KnownWriters writers() {
    return writers;
  }

  public Set<UUID> ids() {
    return open.keySet();
  }

  public long numberOf(UUID id) {
    return requireNonNull(open.get(id), "the log is not open");
  }

  /**
   * Closes finished logs, and opens those of new writers, more ended ones, and any that rows depend
   * on.
   *
   * @param unknown gets the writers that rows depend on, but that are not in the list
   */
  public void update(Consumer<UUID> unknown) {
    long lastNewWriter = Math.min(writers.last(), range.lastWriter());
    long firstNewWriter = positions.nextWriter();
    if (firstNewWriter <= lastNewWriter) {
      positions.addWriters(lastNewWriter); // Their logs are unread now.
      openLiving(firstNewWriter);
    }
    List.copyOf(open.keySet()).forEach(this::finishIfAllPassed);
    openEnded();
    for (UUID id : merged.awaited()) {
      writers.numberOf(id).ifPresentOrElse(this::openIfUnread, () -> unknown.accept(id));
    }
  }

  private void openLiving(long firstNumber) {
    writers
        .living(firstNumber, positions.nextWriter())
        .forEach(writer -> openIfUnread(writer.number()));
  }

  private void openIfUnread(long number) {
    if (positions.unread().contains(number)) {
      openLog(number);
    }
  }

  private void openEnded() {
    long endedInUse =
        ids().stream().filter(id -> finishOf(id).isPresent() && !merged.isAtEnd(id)).count();
    if (endedInUse > MAX_ENDED_LOGS / 2) {
      return;
    }
    for (OptionalLong next = nextUnread();
        next.isPresent() && endedInUse < MAX_ENDED_LOGS;
        next = nextUnread()) {
      nextEnded = next.getAsLong() + 1;
      if (openLog(next.getAsLong())) { // Living logs are open already, so this one has ended.
        endedInUse++;
      }
    }
  }

  private OptionalLong nextUnread() {
    return positions.unread().ceiling(nextEnded);
  }

  /** Returns whether one more log is open now: not if it was open, or has nothing to read. */
  private boolean openLog(long number) {
    UUID id = writers.get(number).id();
    if (open.putIfAbsent(id, number) != null) {
      return false;
    }
    merged.add(id, positions.of(number));
    range.endOf(id).ifPresent(end -> merged.endAt(id, end));
    finishIfAllPassed(id);
    return open.containsKey(id);
  }

  private void finishIfAllPassed(UUID id) {
    long number = numberOf(id);
    if (positions.of(number) >= finishOf(id).orElse(Long.MAX_VALUE)) {
      merged.finish(id);
      open.remove(id);
      if (writers.get(number).closing().isClosed()
          && positions.of(number) > LogRow.FIRST_POSITION) {
        positions.close(number);
      } else {
        positions.finish(number);
      }
    }
  }

  /**
   * The position at which the reader finishes a log; empty if the log has not ended. If other nodes
   * have closed the log, the reader may already have begun a row after its end. It then completes
   * that row.
   */
  private OptionalLong finishOf(UUID id) {
    long number = numberOf(id);
    OptionalLong end = writers.get(number).end();
    PositionInRow resumed = positions.positionInRow();
    return end.isPresent() && resumed != null && resumed.writer() == number
        ? OptionalLong.of(Math.max(end.getAsLong(), positions.of(number) + 1))
        : end;
  }

  /** Whether all rows of the range have been taken. */
  public boolean isAtEnd() {
    return range.end().isPresent()
        && nextUnread().isEmpty()
        && open.keySet().stream().allMatch(merged::isAtEnd);
  }

  /** Whether the reader knows of a row that it has not taken. */
  public boolean isBehind() {
    return positions.positionInRow() != null
        || open.keySet().stream().anyMatch(this::hasUntakenRow);
  }

  private boolean hasUntakenRow(UUID id) {
    return !merged.isAtEnd(id) && (merged.ahead(id) > 0 || nextToRead(id) < storedTo(id));
  }

  /** Whether a log is open, and all rows that were read of it have been taken. */
  public boolean isDrained(UUID id) {
    return open.containsKey(id) && merged.ahead(id) == 0;
  }

  /** The logs whose next row has not been found, although a row of another log waits for it. */
  public List<UUID> lacking() {
    return merged.awaited().stream().filter(id -> isDrained(id) && !merged.isAtEnd(id)).toList();
  }

  /** Whether a log has ended, and all of its rows have been read. */
  public boolean isReadWhole(UUID id) {
    return nextToRead(id) >= finishOf(id).orElse(Long.MAX_VALUE);
  }

  public boolean needsRows(UUID id) {
    return merged.ahead(id) <= ROWS_AHEAD && !merged.isAtEnd(id) && !isReadWhole(id);
  }

  public long nextToRead(UUID id) {
    return merged.nextToRead(id);
  }

  /** A position below which the log is known to have all rows. */
  public long storedTo(UUID id) {
    return Math.max(range.endOf(id).orElse(0L), finishOf(id).orElse(0L));
  }

  /** Whether the outcomes of all buffered rows of a log are known. */
  public boolean areAllFinal(UUID id) {
    return merged.areAllFinal(id);
  }

  /**
   * Skips to a position in a {@linkplain #isDrained drained} log, once these dependencies are met.
   */
  public void skip(UUID id, long to, Map<UUID, Long> after) {
    merged.skip(id, to, after);
  }

  /** Adds rows from {@link #nextToRead} on. */
  public void add(UUID id, List<LogRow> rows) {
    if (open.containsKey(id)) {
      merged.read(id, rows);
    }
  }

  /**
   * The next row, if one may be taken. A partly delivered row comes before all others.
   *
   * @param reading the logs with a read in flight, which may turn out to have the oldest row
   */
  public Optional<Taken> take(Set<UUID> reading) {
    PositionInRow resumed = positions.positionInRow();
    if (resumed != null) {
      UUID id = writers.get(resumed.writer()).id();
      return open.containsKey(id) ? merged.take(id) : Optional.empty();
    }
    return reading.stream().anyMatch(this::isDrained) ? Optional.empty() : merged.take();
  }

  /** The next row of a log, if all that it waits for is a later row with its entries' outcomes. */
  public Optional<LogRow> undecided(UUID id) {
    PositionInRow resumed = positions.positionInRow();
    return open.containsKey(id) && (resumed == null || resumed.writer() == numberOf(id))
        ? merged.undecided(id)
        : Optional.empty();
  }

  /** Takes the {@link #undecided} row, given the indexes of the entries to skip. */
  public Taken decide(UUID id, Set<Integer> voided) {
    return merged.decide(id, voided);
  }

  /** Advances the reader's position past a row that was taken. */
  public void pass(Taken taken) {
    positions.use(numberOf(taken.writer()), taken.row().position(), taken.next());
    finishIfAllPassed(taken.writer());
  }
}
