// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import io.holdfast.internal.serialization.Utf8Strings;
import java.util.Locale;

/**
 * Checks which persistence ids can be stored, so that two different ids are never treated as the
 * same. For Holdfast's own packages.
 */
public final class PersistenceIds {
  /**
   * The longest id, in bytes of UTF-8. Cassandra's keys are limited to 64 KiB, and five hundred ids
   * are sent together when their streams move to another node.
   */
  static final int MAX_BYTES = 32 << 10;

  private PersistenceIds() {}

  /** Like {@link #check}, and returns the id. */
  public static String checked(String persistenceId) {
    check(persistenceId);
    return persistenceId;
  }

  /** Throws an {@link IllegalArgumentException} that says why the id is refused. */
  public static void check(String persistenceId) {
    if (persistenceId.isEmpty()) {
      throw new IllegalArgumentException("the persistence id is empty");
    }
    int bytes = Utf8Strings.length(persistenceId);
    if (bytes > MAX_BYTES) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "the persistence id '%s…' has %,d bytes in UTF-8, above the limit of %,d; use a shorter one",
              persistenceId.substring(0, 40),
              bytes,
              MAX_BYTES));
    }
    Utf8Strings.checked("the persistence id", persistenceId);
  }
}
