// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

import io.holdfast.internal.writerlog.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Formats and parses {@link LogPositions}. In {@code 7:2.40,4-5@2.3.17@w2.38.0}, 7 is the next
 * writer, log 2 continues at row 40, and logs 4–5 are unread. That row of log 2 is used up to entry
 * 3, event 17; a {@link StreamPlace} may stand here instead. Entry 0 of its row 38 is awaited. A
 * {@link DecidedRow} is written like awaited entries, with one leading zero for its last entry and
 * two for each exception. Earlier builds drop the zeros, and so read the row again. {@link
 * FeedPosition#parse} turns the exceptions for a malformed string into one message.
 */
final class LogPositionsText {

  private static final String AWAITED = "@w";

  /**
   * The flags of a {@link PositionInRow} are leading zeros, which earlier builds accept and drop.
   */
  private static final String FLAG = "0";

  private static final String LEFT_OUT = FLAG + FLAG;

  private LogPositionsText() {}

  static String format(LogPositions logPositions) {
    SortedMap<Long, String> logs = new TreeMap<>();
    logPositions.positions().forEach((writer, row) -> logs.put(writer, writer + "." + row));
    // A single unread log is written as one that continues at row 1.
    var unread = logPositions.unread().ranges();
    unread.forEach((from, to) -> logs.put(from, from + (from.equals(to) ? ".1" : "-" + to)));
    StringBuilder text = new StringBuilder();
    text.append(logPositions.nextWriter());
    if (!logs.isEmpty()) {
      text.append(':').append(String.join(",", logs.values()));
    }
    PositionInRow positionInRow = logPositions.positionInRow();
    if (positionInRow != null) {
      text.append('@').append(positionInRow.keepsAwaited() ? FLAG : "");
      text.append(positionInRow.writer()).append('.').append(positionInRow.entry());
      text.append('.')
          .append(positionInRow.isLastMatch() ? FLAG : "")
          .append(positionInRow.sequenceNr());
    }
    StreamPlace streams = logPositions.streams();
    if (streams != null) {
      text.append('@').append(streams);
    }
    logPositions.awaited().forEach(entry -> append(text, "", entry, entry.index()));
    for (DecidedRow row : logPositions.decided()) {
      append(text, FLAG, row.last(), row.last().index());
      row.leftOut().forEach(index -> append(text, LEFT_OUT, row.last(), index));
    }
    return text.toString();
  }

  private static void append(StringBuilder text, String flag, EntryPlace row, int index) {
    text.append(AWAITED).append(flag).append(row.writer()).append('.').append(row.position());
    text.append('.').append(index);
  }

  static LogPositions parse(String text) {
    String[] parts = text.split(AWAITED, -1);
    LogPositions positions = parseWithoutAwaited(parts[0]);
    List<EntryPlace> awaited = new ArrayList<>();
    List<DecidedRow> decided = new ArrayList<>();
    int next = 1;
    while (next < parts.length) {
      String part = parts[next++];
      EntryPlace entry = awaited(part, positions);
      if (part.startsWith(LEFT_OUT)) {
        throw new IllegalArgumentException(part);
      } else if (part.startsWith(FLAG)) {
        String ofSameRow = LEFT_OUT + entry.writer() + "." + entry.position() + ".";
        List<Integer> leftOut = new ArrayList<>();
        while (next < parts.length && parts[next].startsWith(ofSameRow)) {
          leftOut.add(awaited(parts[next++], positions).index());
        }
        decided.add(new DecidedRow(entry, leftOut));
      } else {
        awaited.add(entry);
      }
    }
    return positions.awaiting(awaited).withDecided(List.copyOf(decided));
  }

  /** An awaited entry must be in a row that the reader has reached. */
  private static EntryPlace awaited(String text, LogPositions positions) {
    String[] parts = text.split("\\.", -1);
    EntryPlace entry =
        new EntryPlace(
            positiveNumber(parts[0]), positiveNumber(parts[1]), Integer.parseInt(parts[2]));
    if (parts.length != 3
        || entry.index() < 0
        || entry.writer() >= positions.nextWriter()
        || entry.position() > positions.firstNeeded(entry.writer())) {
      throw new IllegalArgumentException(text);
    }
    return entry;
  }

  /** Parses a string such as {@code 7:2.40,4-5@2.3.17}. The writers' numbers must ascend. */
  private static LogPositions parseWithoutAwaited(String text) {
    int at = text.indexOf('@');
    String logs = at < 0 ? text : text.substring(0, at);
    int colon = logs.indexOf(':');
    long nextWriter = positiveNumber(colon < 0 ? logs : logs.substring(0, colon));
    NumberRanges unread = NumberRanges.EMPTY;
    SortedMap<Long, Long> nextRows = new TreeMap<>();
    long previousWriter = 0;
    for (String log : colon < 0 ? new String[0] : logs.substring(colon + 1).split(",", -1)) {
      boolean isRange = log.indexOf('-') >= 0;
      String[] parts = log.split(isRange ? "-" : "\\.", -1);
      long writer = positiveNumber(parts[0]);
      long last = isRange ? positiveNumber(parts[1]) : writer;
      long nextRow = isRange ? LogRow.FIRST_POSITION : positiveNumber(parts[1]);
      if (parts.length != 2 || writer <= previousWriter || last < writer || last >= nextWriter) {
        throw new IllegalArgumentException(log);
      }
      previousWriter = last;
      if (nextRow == LogRow.FIRST_POSITION) {
        unread = unread.with(writer, last);
      } else {
        nextRows.put(writer, nextRow);
      }
    }
    LogPositions logPositions = new LogPositions(nextWriter, unread, nextRows, null);
    if (at < 0) {
      return logPositions;
    }
    String used = text.substring(at + 1);
    return StreamPlace.isText(used)
        ? logPositions.withStreams(StreamPlace.parse(used))
        : logPositions.at(positionInRow(used, logPositions));
  }

  private static PositionInRow positionInRow(String text, LogPositions logPositions) {
    String[] parts = text.split("\\.", -1);
    PositionInRow positionInRow =
        new PositionInRow(
            positiveNumber(parts[0]),
            Integer.parseInt(parts[1]),
            positiveNumber(parts[2]),
            text.startsWith(FLAG),
            parts[2].startsWith(FLAG));
    boolean isOpen =
        logPositions.positions().containsKey(positionInRow.writer())
            || logPositions.unread().contains(positionInRow.writer());
    if (parts.length != 3 || positionInRow.entry() < 0 || !isOpen) {
      throw new IllegalArgumentException(text);
    }
    return positionInRow;
  }

  private static long positiveNumber(String text) {
    long number = Long.parseLong(text);
    if (number < 1) {
      throw new IllegalArgumentException(text);
    }
    return number;
  }
}
