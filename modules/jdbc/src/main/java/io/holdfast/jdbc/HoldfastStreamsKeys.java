// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.internal.jdbc.LedgerKeys;
import java.util.Set;

/**
 * The reserved values of {@code holdfast_streams.stream_key}: the parts of the {@link
 * RestoreRule}'s stamp. The {@linkplain LedgerKeys key of a stream} begins with {@code #} only if a
 * hash follows.
 */
final class HoldfastStreamsKeys {
  /** The part that names the server, if its replicas create their own tables. */
  static final String SERVER = "#server";

  static final String FIRST_TABLE = ofTable(LedgerSchema.FIRST_TABLE);
  static final String OFFSETS_TABLE = ofTable("holdfast_offsets");

  /** All parts that a stamp may have. */
  static final Set<String> STAMP =
      Set.of(
          SERVER,
          FIRST_TABLE,
          OFFSETS_TABLE,
          ofTable("holdfast_streams"),
          ofTable("holdfast_batches"),
          ofTable("holdfast_parked"));

  private HoldfastStreamsKeys() {}

  /** The part that identifies the creation of a table. */
  static String ofTable(String table) {
    return "#" + table;
  }
}
