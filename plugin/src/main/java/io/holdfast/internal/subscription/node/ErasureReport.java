// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.serialization.ErasureLog.Mark;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The row in which an instance reports its place in the log of erasures. It has the form of an
 * instance's row, with a negative number that earlier releases never read.
 */
public record ErasureReport(SubscriptionStore store, String name, int instance) {
  /** The number of the row. The lease of replays and the pulses have -1 and -2. */
  public static int rowOf(int instance) {
    return -3 - instance;
  }

  /** Empty if the instance has never run with a callback for erasures. */
  public CompletionStage<Optional<Mark>> read(UUID generation) {
    return store.progress(name, rowOf(instance)).thenApply(found -> markIn(found, generation));
  }

  /** Like {@link #read}, and refuses the reports of other owners from now on. */
  public CompletionStage<Optional<Mark>> take(UUID generation, UUID owner) {
    return store.take(name, rowOf(instance), owner).thenApply(found -> markIn(found, generation));
  }

  /** In another generation, the instance had other streams, or the handler other data. */
  private static Optional<Mark> markIn(Optional<Progress> found, UUID generation) {
    return found.map(
        report -> report.generation().equals(generation) ? Mark.parse(report.state()) : Mark.NONE);
  }

  /** Stores the mark in place of a report's state. Returns false if the row has another owner. */
  public CompletionStage<Boolean> write(UUID generation, UUID owner, Mark mark, Instant now) {
    Progress report = new Progress(generation, FeedOffset.beginning(), mark.text(), 0, null, now);
    return store.checkpoint(name, rowOf(instance), owner, report);
  }
}
