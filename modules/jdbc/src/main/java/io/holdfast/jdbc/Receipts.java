// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.eventstore.Blocking;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.store.SubscriptionStore;
import java.time.Instant;
import java.util.List;

/**
 * Remembers in Cassandra which parked events were replayed. After a restore, the {@link Ledger} may
 * list an event as parked that the subscription does not. With a receipt, the database has lost its
 * replay; without one, an operator has discarded it. All methods block.
 */
record Receipts(LocalSubscription local) {
  /** Receipts are rows of parked events, in a partition that no instance has. */
  private static final int PARTITION = -1;

  void add(String stream, long version) {
    Blocking.await(
        store()
            .park(
                local.name(),
                new ParkedEvent(
                    PARTITION,
                    stream,
                    version,
                    FeedOffset.beginning(),
                    0,
                    "replayed",
                    Instant.now(),
                    SubscriptionStore.newOwner())));
  }

  boolean has(String stream, long version) {
    return !read(stream, version).isEmpty();
  }

  void remove(String stream, long version) {
    read(stream, version).forEach(row -> Blocking.await(store().removeParked(local.name(), row)));
  }

  private List<ParkedEvent> read(String stream, long version) {
    return Blocking.await(store().parked(local.name(), PARTITION, stream, version, version));
  }

  private SubscriptionStore store() {
    return local.registry().store();
  }
}
