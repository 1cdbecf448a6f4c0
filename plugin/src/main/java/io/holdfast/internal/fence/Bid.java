// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

/**
 * A writer's offer to own a stream that nobody owns, see {@link Bidding}.
 *
 * @param endedEpoch the epoch of the sealed owner; 0 in a birth
 * @param head the highest sequence number at the end of that epoch
 */
public record Bid(Owner owner, long endedEpoch, long head) {
  /** The bid for a new stream. */
  public static Bid birth(Owner owner) {
    return new Bid(owner, 0, 0);
  }

  public boolean isBirth() {
    return endedEpoch == 0;
  }
}
