// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;

/**
 * Stands for a set of an id's rows in the source's table of events. The order of the rows does not
 * matter.
 *
 * @param highest their highest sequence number; 0 for none
 * @param hash the sum of their hashes
 */
record RowSum(long highest, long hash) {
  static final RowSum NONE = new RowSum(0, 0);

  /**
   * The first columns of each query whose rows are added up. The write time shows a payload that
   * was overwritten.
   */
  static final String COLUMNS = "partition_nr, sequence_nr, timestamp, writetime(event)";

  static RowSum of(Row row) {
    long sequenceNr = row.getLong(1);
    return new RowSum(
        sequenceNr,
        Hashes.of(
            row.getLong(0), sequenceNr, Hashes.of(requireNonNull(row.getUuid(2))), row.getLong(3)));
  }

  RowSum plus(RowSum other) {
    return new RowSum(Math.max(highest, other.highest), hash + other.hash);
  }
}
