// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.search.compat;

import static org.agrona.UnsafeAccess.UNSAFE;

import java.lang.reflect.Field;

/** The deprecated calls of {@code Unsafe} that the searches need. */
@SuppressWarnings("removal")
public final class RawMemory {
  private RawMemory() {}

  public static long offset(Field field) {
    return UNSAFE.objectFieldOffset(field);
  }

  public static int arrayBaseOffset(Class<?> type) {
    return UNSAFE.arrayBaseOffset(type);
  }

  public static int arrayIndexScale(Class<?> type) {
    return UNSAFE.arrayIndexScale(type);
  }

  public static Object getObject(Object owner, long offset) {
    return UNSAFE.getObject(owner, offset);
  }

  public static void putObject(Object owner, long offset, Object value) {
    UNSAFE.putObject(owner, offset, value);
  }

  public static int getInt(Object owner, long offset) {
    return UNSAFE.getInt(owner, offset);
  }

  public static void putInt(Object owner, long offset, int value) {
    UNSAFE.putInt(owner, offset, value);
  }
}
