// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import io.holdfast.internal.writerlog.LogEntry;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** The streams that the values of a log row name, read by the decoders of this package. */
public final class LoggedStreams {
  /** Only the place of a copy depends on the writer and the position. */
  private static final UUID ANY_WRITER = new UUID(0, 0);

  private static final long ANY_POSITION = Integer.MAX_VALUE;

  private LoggedStreams() {}

  /** Those in {@code batch_entries} or {@code adopted_entries}. */
  public static Stream<String> inColumn(ByteBuffer column) {
    return of(LogEntries.decode(column));
  }

  /** The adopted ones in {@code lane_header}. */
  public static Stream<String> inHeader(ByteBuffer header) {
    return of(LaneHeader.decode(header).row().adopted());
  }

  /** Those in a cell of {@code lane_entries}. */
  public static Stream<String> inCell(ByteBuffer cell) {
    return of(LaneCell.decode(cell, ANY_WRITER, ANY_POSITION));
  }

  private static Stream<String> of(List<LogEntry> entries) {
    return entries.stream().map(LogEntry::persistenceId);
  }
}
