// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/** Numbers in groups of seven bits, the lowest first. A set high bit says that more follow. */
public final class Varints {
  public static final int MAX_BYTES = 10;

  private Varints() {}

  public static void put(ByteBuffer bytes, long... numbers) {
    for (long number : numbers) {
      long rest = number;
      for (; (rest >>> 7) != 0; rest >>>= 7) {
        bytes.put((byte) (rest | 0x80));
      }
      bytes.put((byte) rest);
    }
  }

  public static long number(ByteBuffer bytes) {
    long number = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte digit = bytes.get();
      number |= (digit & 0x7fL) << shift;
      if (digit >= 0) {
        return number;
      }
    }
    throw new BufferUnderflowException();
  }
}
