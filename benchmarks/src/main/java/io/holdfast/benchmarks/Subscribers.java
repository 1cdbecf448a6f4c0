// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;

/**
 * Subscribers of the feed that divide the slices among them, as the instances of a projection do.
 *
 * @param count 1 to the number of slices
 */
record Subscribers(EventStore store, ActorSystem<?> system, int count) {
  /** The time in which subscribers find the end of the feed. */
  private static final long START_MILLIS = 1_000;

  /**
   * Runs the subscribers during a measurement, and adds the rate of deliveries and the heap to its
   * figures. Fails if a subscriber has failed.
   */
  Figures during(Callable<Figures> measurement, Duration window) throws Exception {
    LongAdder delivered = new LongAdder();
    SharedKillSwitch end = KillSwitches.shared("subscribers");
    CompletableFuture<?>[] ended = new CompletableFuture<?>[count];
    int slices = FeedFilter.NUMBER_OF_SLICES;
    for (int i = 0; i < count; i++) {
      FeedFilter share = FeedFilter.all().slices(i * slices / count, (i + 1) * slices / count - 1);
      ended[i] =
          store
              .subscribeAll(share, FeedOffset.now())
              .via(end.flow())
              .runForeach(event -> delivered.increment(), system)
              .toCompletableFuture();
    }
    Map<String, Double> values;
    try {
      TimeUnit.MILLISECONDS.sleep(START_MILLIS);
      values = new LinkedHashMap<>(measurement.call().values());
      values.put(Figures.DELIVERED, delivered.sum() * 1e9 / window.toNanos());
      values.put(Figures.HEAP, UsedHeap.bytes() / 1e6);
    } finally {
      end.shutdown();
    }
    CompletableFuture.allOf(ended).get(1, TimeUnit.MINUTES);
    return new Figures(values);
  }
}
