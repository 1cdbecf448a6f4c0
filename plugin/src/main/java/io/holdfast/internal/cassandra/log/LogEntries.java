// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.internal.cassandra.events.EventHeader;
import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the entries of a log row as the bytes of a {@code list<tuple<text, bigint, bigint,
 * bigint, set<text>, set<text>>>}, in a column that is a {@code blob} for Cassandra.
 *
 * <p>Every write and every event that is read for the feed uses this code. The driver's codecs look
 * up each field of each tuple and take several times as long. Cassandra would take a list apart to
 * check it, which was a tenth of its CPU time for a write. The format is that of section 6 of the
 * native protocol's specification, version 4: every value follows its length, and a negative length
 * stands for null.
 */
final class LogEntries {
  private LogEntries() {}

  /** Encodes only the list. The buffer has spare room for {@link #encode(List, long)}. */
  static ByteBuffer encode(List<LogEntry> entries) {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + maxSize(entries) + entries.size());
    bytes.putInt(entries.size());
    for (LogEntry entry : entries) {
      int start = reserveLength(bytes);
      put(bytes, entry.persistenceId());
      put(bytes, entry.firstSequenceNr());
      put(bytes, entry.lastSequenceNr());
      put(bytes, entry.epoch());
      put(bytes, entry.eventTypes());
      put(bytes, entry.tags());
      fillInLength(bytes, start);
    }
    return bytes.flip();
  }

  /**
   * Encodes the list of the row at a position. If any entry has a copy, a copy code byte follows
   * for each: 0 for no copy, 1 for one at this position, 2 at the one before, etc.
   */
  static ByteBuffer encode(List<LogEntry> entries, long position) {
    ByteBuffer bytes = encode(entries);
    if (entries.stream().allMatch(entry -> entry.copy() == null)) {
      return bytes;
    }
    bytes.position(bytes.limit()).limit(bytes.capacity()); // continues in the spare bytes
    for (LogEntry entry : entries) {
      CopyPlace copy = entry.copy();
      long copyCode = copy == null ? 0 : 1 + position - copy.position();
      bytes.put((byte) (copyCode > 0xff ? 0 : copyCode)); // too far: readers use the stream
    }
    return bytes.flip();
  }

  /** Reads what {@link #encode(List, long)} wrote. */
  static List<LogEntry> decode(@Nullable ByteBuffer column, UUID writer, long position) {
    List<LogEntry> entries = decode(column); // leaves only the copy codes, if any
    if (column != null && column.remaining() >= entries.size()) {
      for (int i = 0; i < entries.size(); i++) {
        int copyCode = column.get() & 0xff;
        if (copyCode > 0) {
          entries.set(i, entries.get(i).copiedAt(new CopyPlace(writer, 1 + position - copyCode)));
        }
      }
    }
    return entries;
  }

  /** An upper limit for the number of bytes: no character takes more than three. */
  private static int maxSize(List<LogEntry> entries) {
    int size = 0;
    for (LogEntry entry : entries) {
      size += (1 + 6) * Integer.BYTES; // the lengths of the tuple and of its six fields
      size += 3 * Long.BYTES; // two sequence numbers and the epoch
      size += maxSizeOfTexts(List.of(entry.persistenceId()));
      size += maxSizeOfTexts(entry.eventTypes()) + maxSizeOfTexts(entry.tags());
    }
    return size;
  }

  private static int maxSizeOfTexts(Collection<String> texts) {
    int size = Integer.BYTES;
    for (String text : texts) {
      size += Integer.BYTES + 3 * text.length();
    }
    return size;
  }

  /** Leaves room for a length, and returns the position where the counted bytes begin. */
  private static int reserveLength(ByteBuffer bytes) {
    bytes.putInt(0);
    return bytes.position();
  }

  private static void fillInLength(ByteBuffer bytes, int start) {
    bytes.putInt(start - Integer.BYTES, bytes.position() - start);
  }

  private static void put(ByteBuffer bytes, long value) {
    bytes.putInt(Long.BYTES).putLong(value);
  }

  private static void put(ByteBuffer bytes, String text) {
    byte[] encoded = text.getBytes(UTF_8);
    bytes.putInt(encoded.length).put(encoded);
  }

  private static void put(ByteBuffer bytes, Set<String> texts) {
    int start = reserveLength(bytes);
    bytes.putInt(texts.size());
    texts.forEach(text -> put(bytes, text));
    fillInLength(bytes, start);
  }

  /** Reads the list, and moves the buffer behind it. */
  static List<LogEntry> decode(@Nullable ByteBuffer column) {
    if (column == null) {
      return List.of();
    }
    int size = readSize(column);
    List<LogEntry> entries = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      column.getInt(); // skips the tuple's length, because all of it is read
      String persistenceId = text(column);
      long first = number(column);
      long last = number(column);
      long epoch = number(column);
      Set<String> types = texts(column);
      Set<String> tags = texts(column);
      entries.add(new LogEntry(persistenceId, first, last, epoch, types, tags));
    }
    return entries;
  }

  /** A length or a count. A damaged one must not allocate memory. */
  private static int readSize(ByteBuffer bytes) {
    int size = bytes.getInt();
    if (size < 0 || size > bytes.remaining()) {
      throw new BufferUnderflowException();
    }
    return size;
  }

  private static long number(ByteBuffer bytes) {
    bytes.getInt(); // skips the length
    return bytes.getLong();
  }

  private static String text(ByteBuffer bytes) {
    return EventHeader.text(bytes, bytes.getInt());
  }

  private static Set<String> texts(ByteBuffer bytes) {
    if (bytes.getInt() < 0) { // The set is null.
      return Set.of();
    }
    int size = readSize(bytes);
    if (size <= 1) {
      return size == 1 ? Set.of(text(bytes)) : Set.of();
    }
    Set<String> texts = new HashSet<>();
    for (int i = 0; i < size; i++) {
      texts.add(text(bytes));
    }
    return texts;
  }
}
