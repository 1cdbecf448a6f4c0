// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import io.holdfast.internal.serialization.SerializedObject;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The CRC-32C of a series of values, as {@code docs/internals/storage-format.md} defines it. A
 * number counts as eight bytes. Any other value counts as its length, or -1 if it is unset, and its
 * bytes. Stored rows depend on this, so it never changes. Not thread-safe.
 */
public final class Checksum {
  private static final long UNSET = -1;

  private final CRC32C crc = new CRC32C();
  private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);

  public Checksum add(long value) {
    crc.update(number.putLong(0, value).array());
    return this;
  }

  /** Leaves the buffer's position as it is. */
  public Checksum add(@Nullable ByteBuffer value) {
    if (value == null) {
      return add(UNSET);
    }
    add(value.remaining());
    crc.update(value.duplicate());
    return this;
  }

  public Checksum add(String value) {
    return add(Columns.of(value));
  }

  public Checksum add(ByteString value) {
    add(value.size());
    value.getByteBuffers().forEach(crc::update);
    return this;
  }

  public Checksum add(@Nullable SerializedObject value) {
    return value == null
        ? add(UNSET)
        : add(value.bytes()).add(value.serializerId()).add(value.manifest());
  }

  public int value() {
    return (int) crc.getValue();
  }
}
