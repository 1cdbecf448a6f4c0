// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Unpacks all members of a gzip file (RFC 1952). The JDK's {@code GZIPInputStream} ends in silence
 * at a member whose header is cut off or damaged, and overflows the stack on many empty members.
 */
final class GzipMembers extends BlockInput {
  private static final int HEADER_CRC = 2;
  private static final int EXTRA = 4;
  private static final int NAME = 8;
  private static final int COMMENT = 16;

  private final InputStream in;
  private final Inflater inflater = new Inflater(true);
  private final CRC32 crc = new CRC32();
  private final byte[] buffer = new byte[1 << 16];
  private int position;
  private int end;
  private boolean isInMember;

  GzipMembers(InputStream in) {
    this.in = in;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    while (length > 0 && (isInMember || readHeader())) {
      if (inflater.needsInput()) {
        requireMore();
        inflater.setInput(buffer, position, end - position);
        position = end;
      }
      int count;
      try {
        count = inflater.inflate(target, offset, length);
      } catch (DataFormatException e) {
        throw damaged(String.valueOf(e.getMessage()));
      }
      crc.update(target, offset, count);
      if (inflater.finished()) {
        position = end - inflater.getRemaining();
        isInMember = false;
        if (number(4) != crc.getValue() || (int) number(4) != (int) inflater.getBytesWritten()) {
          throw damaged("wrong checksum");
        }
      }
      if (count > 0) {
        return count;
      }
    }
    return length == 0 ? 0 : -1;
  }

  /** Returns whether another member follows. */
  private boolean readHeader() throws IOException {
    // Some tools fill the last block with zeros.
    while (hasMore() && buffer[position] == 0) {
      position++;
    }
    if (!hasMore()) {
      return false;
    } else if (number(1) != 0x1f || number(2) != 0x088b) {
      throw damaged("bytes that are no gzip");
    }
    long flags = number(1);
    number(6);
    for (long left = (flags & EXTRA) == 0 ? 0 : number(2); left > 0; left--) {
      number(1);
    }
    for (int text : new int[] {NAME, COMMENT}) {
      boolean isOpen = (flags & text) != 0;
      while (isOpen) {
        isOpen = number(1) != 0;
      }
    }
    number((flags & HEADER_CRC) == 0 ? 0 : 2);
    inflater.reset();
    crc.reset();
    isInMember = true;
    return true;
  }

  /** Reads a little-endian number. */
  private long number(int bytes) throws IOException {
    long number = 0;
    for (int i = 0; i < bytes; i++) {
      requireMore();
      number |= (buffer[position++] & 0xffL) << (8 * i);
    }
    return number;
  }

  private void requireMore() throws IOException {
    if (!hasMore()) {
      throw new UnreadableLogException(
          "cannot be read: its gzip data is cut off; copy or compress it again");
    }
  }

  private boolean hasMore() throws IOException {
    if (position == end) {
      position = 0;
      end = Math.max(0, in.read(buffer));
    }
    return position < end;
  }

  private static UnreadableLogException damaged(String how) {
    return new UnreadableLogException(
        "cannot be read: its gzip data is damaged (%s); copy or compress it again".formatted(how));
  }

  /** Leaves the underlying stream open. */
  @Override
  public void close() {
    inflater.end();
  }
}
