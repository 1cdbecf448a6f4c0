// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.datastax.oss.driver.api.core.cql.Row;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Helpers for tables of which thousands of rows are written or read within a second. The driver
 * would look up each column by its name, and a codec for each value by its Java type and its CQL
 * type. These lookups are most of the cost of binding a value.
 */
public final class Columns {
  private Columns() {}

  /** The index of a column in a comma-separated list. It parses the list, so keep the result. */
  public static int indexOf(String column, String columns) {
    int index = List.of(columns.split(", ", -1)).indexOf(column);
    if (index < 0) {
      throw new IllegalArgumentException(
          "there is no column '%s' among '%s'".formatted(column, columns));
    }
    return index;
  }

  public static int count(String columns) {
    return columns.split(", ", -1).length;
  }

  /** A {@code bigint} or, in milliseconds since 1970, a {@code timestamp}. */
  public static ByteBuffer of(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(0, value);
  }

  /** The value of a {@code bigint}; 0 if it is unset. */
  public static long bigint(Row row, int index) {
    ByteBuffer value = row.getBytesUnsafe(index);
    return value == null || !value.hasRemaining() ? 0 : value.getLong(value.position());
  }

  public static ByteBuffer of(int value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(0, value);
  }

  public static ByteBuffer of(String value) {
    return ByteBuffer.wrap(value.getBytes(UTF_8));
  }

  /** The total size of the columns in bytes. */
  public static int sizeOf(Row row) {
    int bytes = 0;
    for (int i = 0; i < row.size(); i++) {
      ByteBuffer value = row.getBytesUnsafe(i);
      bytes += value == null ? 0 : value.remaining();
    }
    return bytes;
  }
}
