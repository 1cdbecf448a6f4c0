// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static io.holdfast.internal.errors.Invariant.ONE_OWNER;

import org.jspecify.annotations.Nullable;

/**
 * A writer's ownership of one stream: the number of this period of ownership (the epoch), and how
 * the writer obtained it. That is either by a conditional write, or by a cheaper plain write, a
 * {@linkplain Bidding bid}. Cassandra's conditions cannot see bids, so the winner of a bid must
 * store itself as the owner before its first conditional write.
 *
 * @param wonRow the stream's row as it was after the winning bid; {@code null} if a conditional
 *     write has stored the owner
 */
record Tenure(long epoch, @Nullable StreamOwnership wonRow) {
  /** The writer has not owned the stream. */
  static final Tenure NONE = new Tenure(0, null);

  Tenure {
    assert wonRow == null || (!wonRow.isClaimed() && wonRow.epoch() == epoch)
        : ONE_OWNER.violated("a won row has the bid for the epoch", wonRow);
  }

  static Tenure byClaim(long epoch) {
    return new Tenure(epoch, null);
  }

  /** The tenure of the row's only owner. */
  static Tenure of(StreamOwnership row) {
    return new Tenure(row.epoch(), row.isClaimed() ? null : row);
  }

  /** Whether a conditional write has stored this writer as the owner. */
  boolean isClaimed() {
    return epoch > 0 && wonRow == null;
  }
}
