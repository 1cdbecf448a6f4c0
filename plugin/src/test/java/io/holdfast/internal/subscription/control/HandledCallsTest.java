// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.NotHandledException.Reason;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.eventstore.StoreInternals;
import io.holdfast.internal.subscription.handler.EventConsumer;
import io.holdfast.internal.subscription.handler.EventHandling;
import io.holdfast.internal.subscription.instance.MemoryFeed;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.test.Patience;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class HandledCallsTest {
  /** The actor that waits ends before the actor system does, and gets no calls after that. */
  @Test
  @SuppressWarnings("NullAway") // The handler is not called.
  void endWithTheActorSystem() throws Exception {
    CompletableFuture<Void> system = new CompletableFuture<>();
    EventStore store =
        (EventStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {EventStore.class, StoreInternals.class},
                (self, typeChanges, values) -> List.of());
    EventConsumer consumer =
        new EventConsumer(
            "orders", 1, FeedFilter.all(), EventHandling.oneByOne(event -> null), store);
    HandledCalls calls =
        new HandledCalls(
            consumer, CompletableFuture.completedFuture(lost -> {}), Clocks.system(), system);
    CompletionStage<Void> call =
        calls.await(
            List.of(((Delivery.Given) MemoryFeed.event(1)).event().event()), Duration.ofDays(1));
    system.complete(null);
    Throwable failure = Patience.get(call.handle((done, thrown) -> thrown));
    assertThat(failure)
        .isInstanceOfSatisfying(
            NotHandledException.class,
            ended -> assertThat(ended.reason()).isEqualTo(Reason.UNAVAILABLE));
  }
}
