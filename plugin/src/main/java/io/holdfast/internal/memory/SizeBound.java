// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.memory;

/**
 * An upper limit for the rows in a range of one stream. Cassandra does not tell the size of a page
 * in advance, so each batch stores this limit for itself and the batches before it. A reader that
 * has it reserves memory for rows of this size instead of the largest possible ones. It affects
 * memory and paging only.
 *
 * @param from the lowest sequence number of the range
 * @param to the highest sequence number of the range
 * @param rowBytes no row of the range is larger
 */
public record SizeBound(long from, long to, int rowBytes) {
  /** Covers no row. Earlier builds stored no limit. */
  public static final SizeBound NONE = new SizeBound(0, 0, 0);

  /** Whether the limit holds for these rows, both inclusive. */
  public boolean covers(long first, long last) {
    return from <= first && last <= to;
  }

  /** The limit after a further batch. It includes this range if that leads up to the batch. */
  public SizeBound then(SizeBound batch) {
    return to > 0 && covers(batch.from - 1, batch.from - 1)
        ? new SizeBound(from, batch.to, Math.max(rowBytes, batch.rowBytes))
        : batch;
  }
}
