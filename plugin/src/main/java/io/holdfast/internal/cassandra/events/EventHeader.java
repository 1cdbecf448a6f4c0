// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.internal.cassandra.events.EventRow.ActorEvent;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.serialization.SerializedObject;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The part of a row of {@code events} that people need not read. It is one column, because each
 * column costs Cassandra more than a microsecond for each event that is written.
 *
 * <p>The format is described in {@code docs/internals/storage-format.md}. Numbers are big-endian. A
 * length is a number in base 128, lowest digit first, with the high bit set in all bytes except the
 * last. A string is its length in bytes, followed by its UTF-8 bytes. Additional bytes at the end
 * are ignored. Other formats, such as that of copies, share the static methods for these parts.
 *
 * <p>Before schema version 3, a header did not say where its batch ends and which columns its row
 * has. Later builds appended the transaction, the checksums and the sizes, so a header may end
 * before each of these. One checksum covers the header itself, since claims decide by headers which
 * rows they clear.
 *
 * @param batchLastSequenceNr the last sequence number of the row's batch; {@link #UNKNOWN} before
 *     schema version 3
 * @param logPosition the writer's next free log position when it issued the batch
 * @param timestampMillis when the event was recorded, in milliseconds since 1970
 * @param writerUuid the persistent actor's incarnation; may be empty
 * @param manifest the event adapter's manifest; may be empty
 * @param serializer only for an event that a Pekko serializer wrote
 * @param metadata only for a persistent actor's event
 * @param columns which {@link ContentColumn}s the row has, as bits; 0 for a row that fills the
 *     number of a rejected event; {@link #UNKNOWN} before schema version 3
 * @param transaction the transaction of which the row's batch is a part; {@code null} for none
 * @param checksums {@code null} in rows of earlier builds
 * @param sizes a size limit for a range of rows that ends with the batch; stored after checksums
 */
public record EventHeader(
    long batchFirstSequenceNr,
    long batchLastSequenceNr,
    UUID writer,
    long logPosition,
    long timestampMillis,
    String writerUuid,
    String manifest,
    Set<String> tags,
    @Nullable Serializer serializer,
    @Nullable SerializedObject metadata,
    int columns,
    @Nullable UUID transaction,
    @Nullable EventChecksums checksums,
    SizeBound sizes) {
  public static final int UNKNOWN = -1;

  private static final byte FORM = 1;
  private static final int FIXED_BYTES = 1 + 5 * Long.BYTES;
  private static final int MAX_LENGTH_BYTES = 5;
  private static final int TRANSACTION_BYTES = 1 + 2 * Long.BYTES;
  private static final int CHECKSUM_BYTES = 3 * Integer.BYTES;

  /** The Pekko serializer that reads the event. The manifest may be empty. */
  record Serializer(int id, String manifest) {}

  /** The values that all rows of one batch share. */
  record Place(
      long batchFirstSequenceNr,
      long batchLastSequenceNr,
      UUID writer,
      long logPosition,
      @Nullable UUID transaction,
      SizeBound sizes) {
    Place(long batchFirstSequenceNr, long batchLastSequenceNr, UUID writer, long logPosition) {
      this(batchFirstSequenceNr, batchLastSequenceNr, writer, logPosition, null, SizeBound.NONE);
    }
  }

  static EventHeader of(Place place, EventRow row, int columns, EventChecksums checksums) {
    Serializer serializer =
        row.content() instanceof ActorEvent actor
            ? new Serializer(actor.event().serializerId(), actor.event().manifest())
            : null;
    return new EventHeader(
        place.batchFirstSequenceNr(),
        place.batchLastSequenceNr(),
        place.writer(),
        place.logPosition(),
        row.timestampMillis(),
        row.writerUuid(),
        row.manifest(),
        row.tags(),
        serializer,
        row.metadata(),
        columns,
        place.transaction(),
        checksums,
        place.sizes());
  }

  static EventHeader ofFiller(Place place, @Nullable EventChecksums checksums) {
    return new EventHeader(
        place.batchFirstSequenceNr(),
        place.batchLastSequenceNr(),
        place.writer(),
        place.logPosition(),
        /* timestampMillis= */ 0,
        /* writerUuid= */ "",
        /* manifest= */ "",
        /* tags= */ Set.of(),
        /* serializer= */ null,
        /* metadata= */ null,
        /* columns= */ 0,
        place.transaction(),
        checksums,
        place.sizes());
  }

  /** The type by which the feed selects events, if the row has no event type of its own. */
  String type() {
    return !manifest.isEmpty() || serializer == null ? manifest : serializer.manifest();
  }

  ByteBuffer encode() {
    return encode(/* padding= */ 0);
  }

  /**
   * Encodes the first length with this many leading zeros. They mean nothing to a reader, but each
   * one makes the bytes sort higher; see {@link EventRewrite}.
   */
  ByteBuffer encode(int padding) {
    ByteBuffer bytes = ByteBuffer.allocate(maxSize() + padding);
    bytes
        .put(FORM)
        .putLong(batchFirstSequenceNr)
        .putLong(writer.getMostSignificantBits())
        .putLong(writer.getLeastSignificantBits())
        .putLong(logPosition)
        .putLong(timestampMillis);
    put(bytes, writerUuid, padding);
    put(bytes, manifest);
    putLength(bytes, tags.size());
    for (String tag : tags.size() > 1 ? new TreeSet<>(tags) : tags) {
      put(bytes, tag);
    }
    bytes.put((byte) (serializer == null ? 0 : 1));
    if (serializer != null) {
      bytes.putInt(serializer.id());
      put(bytes, serializer.manifest());
    }
    bytes.put((byte) (metadata == null ? 0 : 1));
    if (metadata != null) {
      bytes.putInt(metadata.serializerId());
      put(bytes, metadata.manifest());
      putLength(bytes, metadata.bytes().size());
      bytes.put(metadata.bytes().asByteBuffer());
    }
    putLength(bytes, Math.toIntExact(batchLastSequenceNr - batchFirstSequenceNr));
    bytes.put((byte) columns);
    if (transaction != null) {
      bytes
          .put((byte) 1)
          .putLong(transaction.getMostSignificantBits())
          .putLong(transaction.getLeastSignificantBits());
    } else if (checksums != null) {
      bytes.put((byte) 0);
    }
    if (checksums != null) {
      bytes.putInt(checksums.names()).putInt(checksums.content());
      bytes.putInt(checksumFrom(0, bytes));
      if (!sizes.equals(SizeBound.NONE)) {
        putLength(bytes, (int) Math.min(Integer.MAX_VALUE, sizes.to() - sizes.from() + 1));
        putLength(bytes, sizes.rowBytes());
      }
    }
    return bytes.flip();
  }

  /** The padding with which a header was encoded. */
  static int paddingOf(ByteBuffer header) {
    int padding = 0;
    for (int at = header.position() + FIXED_BYTES; header.get(at) < 0; at++) {
      padding = (header.get(at + 1) & 0x7f) == 0 ? padding + 1 : 0;
    }
    return padding;
  }

  /** The checksum of the bytes from an index up to the buffer's position. */
  public static int checksumFrom(int start, ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(start, bytes.position() - start));
    return (int) crc.getValue();
  }

  /** An upper limit for the number of bytes. */
  private int maxSize() {
    int size = FIXED_BYTES + maxSize(writerUuid) + maxSize(manifest);
    size += 2 * MAX_LENGTH_BYTES + 3; // the counts of tags and rows, two flags, and the columns
    for (String tag : tags) {
      size += maxSize(tag);
    }
    if (serializer != null) {
      size += Integer.BYTES + maxSize(serializer.manifest());
    }
    if (metadata != null) {
      size += Integer.BYTES + maxSize(metadata.manifest());
      size += MAX_LENGTH_BYTES + metadata.bytes().size();
    }
    return size + TRANSACTION_BYTES + CHECKSUM_BYTES + 2 * MAX_LENGTH_BYTES; // two for the sizes
  }

  /** No character takes more than three bytes. */
  static int maxSize(String text) {
    return MAX_LENGTH_BYTES + 3 * text.length();
  }

  public static void put(ByteBuffer bytes, String text) {
    put(bytes, text, /* padding= */ 0);
  }

  private static void put(ByteBuffer bytes, String text, int padding) {
    byte[] encoded = text.getBytes(UTF_8);
    putLength(bytes, encoded.length);
    for (int i = 0; i < padding; i++) {
      int last = bytes.position() - 1;
      bytes.put(last, (byte) (bytes.get(last) | 0x80)).put((byte) 0);
    }
    bytes.put(encoded);
  }

  public static void putLength(ByteBuffer bytes, int length) {
    int rest = length;
    while (rest >= 0x80) {
      bytes.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    bytes.put((byte) rest);
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws IllegalStateException if it was changed, or if a later version of Holdfast wrote it
   */
  public static EventHeader decode(ByteBuffer bytes) {
    try {
      return decodeFields(bytes);
    } catch (BufferUnderflowException e) {
      throw new IllegalStateException("its header is malformed", e);
    }
  }

  private static EventHeader decodeFields(ByteBuffer bytes) {
    int start = bytes.position();
    byte form = bytes.get();
    if (form != FORM) {
      throw new IllegalStateException(
          "its header has form %s, but this version of Holdfast knows form %s; if a later version wrote it, use that one"
              .formatted(form, FORM));
    }
    long batchFirst = bytes.getLong();
    UUID writer = new UUID(bytes.getLong(), bytes.getLong());
    long logPosition = bytes.getLong();
    long timestampMillis = bytes.getLong();
    String writerUuid = text(bytes);
    String manifest = text(bytes);
    Set<String> tags = tags(bytes);
    Serializer serializer = serializer(bytes);
    SerializedObject metadata = metadata(bytes);
    boolean hasBatchEnd = bytes.hasRemaining();
    long batchLast = hasBatchEnd ? batchFirst + length(bytes) : UNKNOWN;
    int columns = hasBatchEnd ? bytes.get() : UNKNOWN;
    boolean hasTransactionFlag = bytes.hasRemaining();
    UUID transaction =
        hasTransactionFlag && bytes.get() == 1 ? new UUID(bytes.getLong(), bytes.getLong()) : null;
    // The flag for "no transaction" is written only if checksums follow.
    boolean hasChecksums = transaction == null ? hasTransactionFlag : bytes.hasRemaining();
    EventChecksums checksums = hasChecksums ? verifiedChecksums(start, bytes) : null;
    return new EventHeader(
        batchFirst,
        batchLast,
        writer,
        logPosition,
        timestampMillis,
        writerUuid,
        manifest,
        tags,
        serializer,
        metadata,
        columns,
        transaction,
        checksums,
        readSizes(batchLast, bytes));
  }

  /** No checksum covers these bytes. They decide nothing about events, so bad ones are ignored. */
  private static SizeBound readSizes(long batchLast, ByteBuffer bytes) {
    try {
      int rows = bytes.hasRemaining() ? length(bytes) : 0;
      int rowBytes = rows > 0 ? length(bytes) : 0;
      return rowBytes > 0
          ? new SizeBound(batchLast - rows + 1, batchLast, rowBytes)
          : SizeBound.NONE;
    } catch (BufferUnderflowException cut) {
      return SizeBound.NONE;
    }
  }

  private static EventChecksums verifiedChecksums(int start, ByteBuffer bytes) {
    EventChecksums checksums = new EventChecksums(bytes.getInt(), bytes.getInt());
    int found = checksumFrom(start, bytes);
    if (bytes.getInt() != found) {
      throw new IllegalStateException("its header does not match its checksum");
    }
    return checksums;
  }

  /** The result is immutable, so that the objects of an event need not copy it. */
  public static Set<String> tags(ByteBuffer bytes) {
    int size = length(bytes);
    if (size == 0 || size == 1) {
      return size == 0 ? Set.of() : Set.of(text(bytes));
    }
    Set<String> tags = new HashSet<>();
    for (int i = 0; i < size; i++) {
      tags.add(text(bytes));
    }
    return Set.copyOf(tags);
  }

  private static @Nullable Serializer serializer(ByteBuffer bytes) {
    return bytes.get() == 0 ? null : new Serializer(bytes.getInt(), text(bytes));
  }

  public static @Nullable SerializedObject metadata(ByteBuffer bytes) {
    return bytes.get() == 0
        ? null
        : new SerializedObject(
            bytes.getInt(), text(bytes), ByteString.fromArrayUnsafe(array(bytes)));
  }

  public static String text(ByteBuffer bytes) {
    return text(bytes, length(bytes));
  }

  /** Reads this many bytes of UTF-8. */
  public static String text(ByteBuffer bytes, int length) {
    if (length < 0 || length > bytes.remaining()) {
      throw new BufferUnderflowException();
    } else if (length == 0) {
      return "";
    }
    int start = bytes.position();
    bytes.position(start + length);
    return bytes.hasArray()
        ? new String(bytes.array(), bytes.arrayOffset() + start, length, UTF_8)
        : UTF_8.decode(bytes.slice(start, length)).toString();
  }

  public static byte[] array(ByteBuffer bytes) {
    int length = length(bytes);
    if (length < 0 || length > bytes.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] array = new byte[length];
    bytes.get(array);
    return array;
  }

  public static int length(ByteBuffer bytes) {
    int length = 0;
    for (int shift = 0; ; shift += 7) {
      byte digit = bytes.get();
      length |= (digit & 0x7f) << shift;
      if (digit >= 0) {
        return length;
      }
    }
  }
}
