// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import com.datastax.oss.driver.api.core.cql.Row;
import java.nio.ByteBuffer;

/**
 * A checksum of a set of an id's rows in the source's table of events. The order of the rows does
 * not matter.
 *
 * <p>The source is the old journal of an import. Sums can be added: if the stored sum of the rows
 * 1–100 plus that of 101–120 equals today's sum of all rows, then 1–100 are unchanged, and the
 * import need not read their payloads again. See {@link Fingerprints}.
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

  static final int PARTITION_NR = 0;
  static final int SEQUENCE_NR = 1;
  private static final int TIMESTAMP = 2;
  private static final int WRITE_TIME = 3;

  static RowSum of(Row row) {
    long sequenceNr = word(row, SEQUENCE_NR, 0);
    return new RowSum(
        sequenceNr,
        Hashes.of(
            word(row, PARTITION_NR, 0),
            sequenceNr,
            // This column is a time UUID, of two words.
            Hashes.of(word(row, TIMESTAMP, 0), word(row, TIMESTAMP, 1)),
            word(row, WRITE_TIME, 0)));
  }

  /** Eight raw bytes of a column; 0 if null. Saves the codec lookup of the driver's getters. */
  private static long word(Row row, int column, int index) {
    ByteBuffer bytes = row.getBytesUnsafe(column);
    return bytes == null ? 0 : bytes.getLong(bytes.position() + index * Long.BYTES);
  }

  RowSum plus(RowSum other) {
    return new RowSum(Math.max(highest, other.highest), hash + other.hash);
  }
}
