// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.search.compat;

import static org.agrona.UnsafeAccess.UNSAFE;

import java.lang.reflect.Field;

/** A call that is deprecated from Java 18 on. */
@SuppressWarnings("removal")
public final class FieldOffsets {
  private FieldOffsets() {}

  public static long offset(Field field) {
    return UNSAFE.objectFieldOffset(field);
  }
}
