// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.Delivery;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;

/** The events of the feed that belong to one instance. */
interface InstanceFeed {
  /**
   * Reads the feed from an offset on. Both callbacks are called on any thread.
   *
   * @param onDelivery receives the next deliveries, at least one, when the stage of the previous
   *     ones has completed
   * @param onEnd receives the reason if the feed ends by itself
   * @return stops reading; can be repeated
   * @throws RuntimeException if the feed cannot be read
   */
  Runnable open(
      FeedOffset from,
      Function<List<Delivery>, CompletionStage<Done>> onDelivery,
      Consumer<Throwable> onEnd);

  /** Whether the handler takes the deliveries that come together one by one. */
  default boolean isOneByOne() {
    return false;
  }
}
