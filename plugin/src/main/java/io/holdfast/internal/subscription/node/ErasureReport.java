// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.reserved.SubscriptionInstancesKeys;
import io.holdfast.internal.serialization.ErasureLog.Cursor;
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
  private int row() {
    return SubscriptionInstancesKeys.erasureReport(instance);
  }

  /** Empty if the instance has never run with a callback for erasures. */
  public CompletionStage<Optional<Cursor>> read(UUID generation) {
    return store.progress(name, row()).thenApply(found -> cursorIn(found, generation));
  }

  /** Like {@link #read}, and refuses the reports of other owners from now on. */
  public CompletionStage<Optional<Cursor>> take(UUID generation, UUID owner) {
    return store.take(name, row(), owner).thenApply(found -> cursorIn(found, generation));
  }

  /** In another generation, the instance had other streams, or the handler other data. */
  private static Optional<Cursor> cursorIn(Optional<Progress> found, UUID generation) {
    return found.map(report ->
        report.generation().equals(generation) ? Cursor.parse(report.state()) : Cursor.NONE);
  }

  /** Stores the cursor in place of a report's state. Returns false if the row has another owner. */
  public CompletionStage<Boolean> write(UUID generation, UUID owner, Cursor cursor, Instant now) {
    Progress report = new Progress(generation, FeedOffset.beginning(), cursor.text(), 0, null, now);
    return store.checkpoint(name, row(), owner, report);
  }
}
