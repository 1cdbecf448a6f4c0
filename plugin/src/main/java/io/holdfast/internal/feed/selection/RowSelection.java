// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.feed.offset.EntryPlace;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.offset.PositionInRow;
import io.holdfast.internal.feed.order.LogMerge;
import io.holdfast.internal.feed.order.ReadingPositions;
import io.holdfast.internal.feed.selection.AwaitedEntries.Awaited;
import io.holdfast.internal.fence.EntryResolver.Verdict;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.MergedLogs.Taken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies one feed reader's filter to each row of the writer logs, and advances the reader's
 * positions past the row. A row lists batches of events. The matching ones become a {@link
 * WantedRow}, whose events a later stage fetches. Not thread-safe.
 *
 * <p>This class also defines each event's offset. It consists of the positions before the row and a
 * {@link PositionInRow} such as "entry 3, event 17", after which a restarted reader resumes. The
 * row's last event gets the positions after the row.
 *
 * <p>Rarely, a reader must pass an entry whose event is not stored yet but may still arrive. Such
 * entries are kept in {@link AwaitedEntries}, and delivered later.
 */
public record RowSelection(
    String storeId,
    EntryFilter filter,
    ReadingPositions positions,
    AwaitedEntries awaited,
    DecidedRows decided,
    Clocks clocks,
    Measurements measurements) {
  /**
   * Advances the positions past a row. If the row continues the stream of an awaited event, that
   * event is delivered first.
   *
   * @param taken the row, with the indexes of the entries to skip
   * @param isDecided whether the reader determined the outcome of any valid entry itself, because
   *     the writer did not publish it
   * @param missing the row's entries whose events are missing but may still arrive
   * @param wanted gets the events to deliver
   */
  public void pass(
      Taken taken,
      boolean isDecided,
      List<Awaited> missing,
      LogMerge logs,
      List<WantedRow> wanted) {
    List<Awaited> relogged = new ArrayList<>();
    if (!awaited.isEmpty() || !missing.isEmpty()) {
      deliver(awaited.overtakenBy(taken, relogged), wanted);
      awaited.addAll(missing, Verdict.UNREVOKED);
    }
    selectAndPass(taken, isDecided, relogged, logs).ifPresent(wanted::add);
  }

  /** Delivers awaited entries whose events have arrived. Each has one event, and so one offset. */
  public void deliver(List<Awaited> arrived, List<WantedRow> wanted) {
    for (Awaited one : arrived) {
      LogPositions before = positions.current();
      awaited.remove(one); // The positions list the awaited entries, so this changes them.
      decide(one.place().writer(), one.row(), one.place().index());
      LogEntry entry = one.entry();
      if (filter.wants(entry, entry.firstSequenceNr())) {
        FeedPosition after = FeedPosition.afterRow(storeId, positions.current(), before);
        WantedRow.Offsets onlyOffset = (selected, sequenceNr) -> after;
        SelectedEntry event = new SelectedEntry(entry, /* index= */ 0, entry.firstSequenceNr());
        wanted.add(new WantedRow(onlyOffset, after, List.of(event)));
      }
    }
  }

  /**
   * Whether the reader needs to know the outcome of an entry of the next row. It does not for a
   * batch that it has begun to deliver, which must be stored, or for one that it awaits already.
   */
  public boolean needs(long writerNr, LogRow row, int index) {
    PositionInRow resumed = positions.positionInRow();
    return filter.selects(row.entries().get(index))
        && (resumed == null || index > resumed.entry())
        && !isAwaited(writerNr, row, index);
  }

  private boolean isAwaited(long writerNr, LogRow row, int index) {
    return !awaited.isEmpty() && awaited.contains(new EntryPlace(writerNr, row.position(), index));
  }

  /** Selects the row's wanted entries, and advances past the row. Empty if none is wanted. */
  private Optional<WantedRow> selectAndPass(
      Taken taken, boolean isDecided, List<Awaited> relogged, LogMerge logs) {
    measurements.add(Quantity.FEED_ROWS, 1);
    long writerNr = logs.numberOf(taken.writer());
    List<SelectedEntry> wanted = selectEntries(taken, writerNr);
    PositionInRow resumed = positions.positionInRow();
    // An offset within the row is made of "before" and a PositionInRow. If the lists of awaited
    // entries or decided rows change within the row, "atEntries" replaces "before" for each entry.
    LogPositions before = wanted.isEmpty() ? null : positions.current();
    Map<Integer, LogPositions> atEntries =
        isDecided || !relogged.isEmpty()
            ? passEntries(taken, writerNr, isDecided, relogged)
            : Map.of();
    logs.pass(taken);
    if (before == null) {
      return Optional.empty();
    }
    if (measurements.isBound()) {
      measurements.add(
          Quantity.FEED_DELAY,
          Math.max(0, clocks.wall().millis() - taken.row().loggedAt().toEpochMilli()));
    }
    // A reader that has resumed in this row without the flag may have an incomplete awaited list.
    boolean keepsAwaited =
        !taken.row().adopted().isEmpty() && (resumed == null || resumed.keepsAwaited());
    SelectedEntry last = wanted.get(wanted.size() - 1);
    PositionInRow lastEvent =
        new PositionInRow(writerNr, last.index(), last.entry().lastSequenceNr(), keepsAwaited);
    // The offset after the row also names the event to which it belongs.
    FeedPosition after =
        FeedPosition.afterRow(
            storeId,
            positions.current(),
            atEntries.getOrDefault(last.index(), before).at(lastEvent));
    WantedRow.Offsets withinRow =
        (selected, sequenceNr) -> {
          PositionInRow inRow =
              new PositionInRow(writerNr, selected.index(), sequenceNr, keepsAwaited);
          return FeedPosition.of(atEntries.getOrDefault(selected.index(), before).at(inRow))
              .in(storeId);
        };
    return Optional.of(new WantedRow(withinRow, after, wanted, countCopies(taken, wanted)));
  }

  /**
   * Stops awaiting the events that this row logs again, and records the entries that the reader
   * decided itself. Returns the positions at each entry. These still list an awaited event until
   * the entry that logs it again, or {@link Repeats} would consider it delivered after a restart.
   */
  private Map<Integer, LogPositions> passEntries(
      Taken taken, long writerNr, boolean isDecided, List<Awaited> relogged) {
    Map<Integer, LogPositions> atEntries = new HashMap<>();
    PositionInRow resumed = positions.positionInRow();
    taken.forEach((entry, index) -> {
      relogged.stream()
          .filter(one ->
              one.entry().persistenceId().equals(entry.persistenceId())
                  && one.entry().lastSequenceNr() <= entry.lastSequenceNr())
          .forEach(awaited::remove);
      atEntries.put(index, positions.current());
      if (isDecided
          && (resumed == null || index >= resumed.entry())
          && !isAwaited(writerNr, taken.row(), index)) {
        decide(writerNr, taken.row(), index);
      }
    });
    return atEntries;
  }

  private void decide(long writerNr, LogRow row, int index) {
    decided.add(writerNr, row, index);
    positions.decide(decided.inOffset());
  }

  private List<SelectedEntry> selectEntries(Taken taken, long writerNr) {
    PositionInRow resumed = positions.positionInRow();
    List<SelectedEntry> wanted = new ArrayList<>();
    taken.forEach((entry, index) -> {
      long from = entry.firstSequenceNr();
      if (resumed != null && index <= resumed.entry()) {
        // The reader resumes within this row: skip earlier entries, and the delivered events.
        from = index < resumed.entry() ? Long.MAX_VALUE : resumed.sequenceNr() + 1;
      }
      if (!isAwaited(writerNr, taken.row(), index) && filter.wants(entry, from)) {
        wanted.add(new SelectedEntry(entry, index, from));
      }
    });
    return wanted;
  }

  /** Counts the row's batches that have a cached copy. All are fetched together, wanted or not. */
  private static int countCopies(Taken taken, List<SelectedEntry> wanted) {
    int copies = 0;
    if (wanted.stream().anyMatch(selected -> selected.entry().copy() != null)) {
      for (LogEntry entry : taken.row().entries()) {
        copies += entry.copy() == null ? 0 : 1;
      }
    }
    return copies;
  }
}
