// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.Delivery;
import io.holdfast.internal.subscription.EventHandling;
import io.holdfast.internal.subscription.MemorySubscriptions;
import io.holdfast.internal.subscription.store.ParkedRows;
import io.holdfast.internal.subscription.store.SubscriptionStore;
import io.holdfast.test.Patience;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;

/** An instance comes to an event that is parked. */
class UnparkingTest {
  private final SubscriptionStore store =
      new MemorySubscriptions(
          (EventStore)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {EventStore.class},
                  (self, method, values) -> completedFuture(values[0])));

  @Test
  void removesItOnlyAsTheOwnerWhoHasNotPassedIt() throws Exception {
    ParkedRows rows =
        new ParkedRows(
            store, "test", Patience.get(store.register("test", 1, FeedOffset.beginning())));
    // Earlier builds have stored a row for each reset.
    for (int i = 0; i < 2; i++) {
      rows.park(
          new ParkedEvent(
              0,
              "s",
              2,
              MemoryFeed.after(2),
              1,
              "no",
              Instant.ofEpochSecond(i),
              UUID.randomUUID()));
    }
    InstanceStore owned =
        new InstanceStore(
            rows, EventHandling.oneByOne(CompletableFuture::completedFuture), 0, UUID.randomUUID());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "unparking");
    try {
      LongFunction<CompletionStage<List<Delivery>>> readAfter =
          version ->
              Unparking.of(
                      Source.single(MemoryFeed.event(2)),
                      owned,
                      TestHost.withoutReplays(owned),
                      MemoryFeed.after(version))
                  .runWith(Sink.<Delivery>seq(), system);

      assertThatThrownBy(() -> Patience.get(readAfter.apply(1)))
          .hasMessageContaining("started elsewhere");
      owned.take();
      assertThat(Patience.get(readAfter.apply(3))).as("a repetition of the feed").isEmpty();
      assertThat(Patience.get(rows.all())).hasSize(1);

      assertThat(Patience.get(readAfter.apply(1))).hasSize(1);
      assertThat(Patience.get(rows.all())).isEmpty();
    } finally {
      system.terminate();
    }
  }
}
