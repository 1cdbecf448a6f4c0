// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.holdfast.feed.FeedOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/** The application's handler, as one instance calls it. Every failure comes in the stage. */
@FunctionalInterface
public interface InstanceHandler {
  /** Handles events together. */
  CompletionStage<Done> handle(List<Delivery> deliveries);

  /** Whether the handler stores the offset itself. */
  default boolean storesOffset() {
    return false;
  }

  /** Whether it is a {@link LedgerHandler}, whose offset may change at any time. */
  default boolean hasLedger() {
    return false;
  }

  /**
   * Whether the stored offset is still one that this instance has read or written, by a read that
   * begins after this call.
   */
  default CompletionStage<Boolean> isCurrent() {
    return completedStage(true);
  }

  /** The offset that the handler has stored; empty if there is none. */
  default CompletionStage<Optional<FeedOffset>> offset() {
    return completedStage(Optional.empty());
  }

  /**
   * Moves on to a later offset without an event, if the handler stores the offset: the event was
   * parked, or there was none for a long time.
   */
  default CompletionStage<Done> moveTo(FeedOffset offset) {
    return completedStage(Done.getInstance());
  }

  /** Moves on past an event whose parts were parked. */
  default CompletionStage<Done> parked(List<Delivery> parked) {
    return moveTo(parked.get(parked.size() - 1).offset());
  }

  /**
   * If the handler stores the offset, makes it final: no transaction of this number of instances
   * can change it any more. May be retried.
   *
   * @param check fails if the handover is over; is called between reading and changing the offset
   * @return the final offset; empty if there is none
   */
  default CompletionStage<Optional<FeedOffset>> seal(Supplier<CompletionStage<Void>> check) {
    return completedStage(Optional.empty());
  }

  /**
   * If the handler stores offsets, stores the first one of one of a new number of instances. May be
   * retried.
   *
   * @param check as for {@link #seal}
   */
  default CompletionStage<Done> assign(
      int instance, int instances, FeedOffset offset, Supplier<CompletionStage<Void>> check) {
    return completedStage(Done.getInstance());
  }
}
