// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.holdfast.internal.feed.offset.StreamPlace;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The work that a search has left. Its string fits into a URL, and is never stored. */
sealed interface SearchCursor {
  /** After an event of the scan of all streams. */
  record InStreams(ScanReason reason, StreamPlace after) implements SearchCursor {
    @Override
    public String toString() {
      return "s-%s-%s-%s"
          .formatted(
              reason,
              HexFormat.of().formatHex(after.persistenceId().getBytes(UTF_8)),
              after.sequenceNr());
    }
  }

  /** The unfinished ranges; {@code rows} is the size of all ranges at the search's beginning. */
  record InLogs(long rows, List<LogRange> ranges) implements SearchCursor {
    static long rowsLeft(List<LogRange> ranges) {
      return ranges.stream().mapToLong(range -> range.end() - range.position() + 1).sum();
    }

    @Override
    public String toString() {
      return "l-" + rows + ranges.stream().map(range -> "-" + range).collect(Collectors.joining());
    }
  }

  /**
   * The rows {@code first} to before {@code end} of the log with the number {@code writer}. The
   * position {@code end} stands for the batches of these rows' time that other logs have adopted.
   *
   * @param position with {@code entry}, the next batch
   * @param millis no unread row was logged earlier
   * @param lagSeconds how much older than their rows the events may be
   */
  record LogRange(
      long writer, long first, long end, long position, int entry, long millis, long lagSeconds) {
    LogRange at(long nextPosition, int nextEntry) {
      return new LogRange(writer, first, end, nextPosition, nextEntry, millis, lagSeconds);
    }

    LogRange since(Instant time) {
      return new LogRange(writer, first, end, position, entry, time.toEpochMilli(), lagSeconds);
    }

    Instant searchedTo() {
      return Instant.ofEpochMilli(millis).minusSeconds(lagSeconds);
    }

    boolean isFinished() {
      return position > end;
    }

    private static LogRange parse(String text) {
      long[] parts =
          Stream.of(text.split("\\.", -1))
              .mapToLong(part -> Long.parseLong(part, Character.MAX_RADIX))
              .toArray();
      return new LogRange(
          parts[0], parts[1], parts[2], parts[3], Math.toIntExact(parts[4]), parts[5], parts[6]);
    }

    @Override
    public String toString() {
      return LongStream.of(writer, first, end, position, entry, millis, lagSeconds)
          .mapToObj(part -> Long.toString(part, Character.MAX_RADIX))
          .collect(Collectors.joining("."));
    }
  }

  /** The string for callers. Its hash ties it to the store and the times, and shows a cut. */
  default String encode(String storeId, SearchQuery query) {
    String all =
        String.join(" ", storeId, query.from().toString(), query.to().toString(), toString());
    return Integer.toHexString(all.hashCode()) + "-" + this;
  }

  static SearchCursor decode(String storeId, SearchQuery query) {
    String[] parts = requireNonNull(query.cursor()).split("-", -1);
    SearchCursor cursor;
    try {
      cursor =
          parts[1].equals("s")
              ? new InStreams(
                  ScanReason.valueOf(parts[2]),
                  new StreamPlace(
                      new String(HexFormat.of().parseHex(parts[3]), UTF_8),
                      Long.parseLong(parts[4])))
              : new InLogs(
                  Long.parseLong(parts[2]), Stream.of(parts).skip(3).map(LogRange::parse).toList());
    } catch (IllegalArgumentException | IndexOutOfBoundsException | ArithmeticException malformed) {
      throw query.foreignCursor();
    }
    if (!cursor.encode(storeId, query).equals(query.cursor())) {
      throw query.foreignCursor();
    }
    return cursor;
  }
}
