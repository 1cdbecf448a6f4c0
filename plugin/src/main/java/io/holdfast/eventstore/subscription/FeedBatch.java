// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.FeedEvent;
import java.util.List;
import java.util.Optional;

/**
 * The work of one transaction of a {@link TransactionalFeedHandler}.
 *
 * @param events the events to handle, in feed order. Empty if only the offset changes, because an
 *     event was parked, replayed, discarded or deleted, because none came for a long time, or
 *     because the number of instances changes
 * @param offset the change of the stored offset that belongs to the transaction. It is present in
 *     every batch of a subscription, also in the replay of a parked event
 */
public record FeedBatch(List<FeedEvent> events, Optional<OffsetChange> offset) {
  public FeedBatch {
    events = List.copyOf(requireNonNull(events, "events"));
    requireNonNull(offset, "offset");
  }

  /**
   * Replaces the stored offset of one instance. The offsets are strings that are only stored and
   * compared; they may be several thousand characters long.
   *
   * @param instance the number of the instance, from 0
   * @param before the offset that must currently be stored; empty if there must be none. If another
   *     one is stored, another instance has taken over, and the transaction must fail
   * @param after the offset to store
   */
  public record OffsetChange(int instance, Optional<String> before, String after) {
    public OffsetChange {
      requireNonNull(before, "before");
      requireNonNull(after, "after");
    }
  }
}
