// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.PassedOffsets;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How far a {@link PassCheck} has seen each instance handle all events. The stored offset trails by
 * up to a checkpoint, so frequent checks would list the same events many times. Thread-safe.
 */
final class HandledPlaces {
  /** It counts only while the row is the same: not after a reset, a rescale or a rollout. */
  private record Place(Subscription row, ParkedEvent last) {}

  private final Map<Integer, Place> byInstance = new ConcurrentHashMap<>();

  /** A handler's own offsets do not trail, and may fall back with its database. */
  void add(LocalSubscription local, Subscription row, Map<Integer, Delivery> handled) {
    if (!local.progress().storesOffsets()) {
      handled.forEach(
          (instance, last) -> byInstance.put(instance, new Place(row, placeOf(local, last))));
    }
  }

  void forget(int instance) {
    byInstance.remove(instance);
  }

  /** The offset from which an instance's events must be listed. */
  FeedOffset orStored(LocalSubscription local, Subscription row, int instance, FeedOffset stored) {
    Place place = byInstance.get(instance);
    return place == null
            || !place.row().equals(row)
            || PassedOffsets.hasPassed(stored, place.last())
        ? stored
        : place.last().offset();
  }

  /** An event's place without its payload, which may be personal. */
  static ParkedEvent placeOf(LocalSubscription local, Delivery event) {
    return local.newRow(event.streamId(), event.version(), event.offset(), 0, "");
  }
}
