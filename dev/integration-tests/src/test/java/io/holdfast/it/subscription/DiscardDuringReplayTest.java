// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A replay that finds its event discarded must leave the discard's mark, or the event is parked
 * again.
 */
@Tag("slow")
@Tag("feed")
class DiscardDuringReplayTest {
  record Paid() {}

  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "discards",
          ConfigFactory.parseString("holdfast.subscription.max-attempts = 1")
              .withFallback(TestConfig.PATIENT)
              .withFallback(ConfigFactory.load()));
  private final Ledger ledger = new Ledger();
  private volatile Runnable beforeRead = () -> {};

  private final TransactionalFeedHandler handler =
      new TransactionalFeedHandler() {
        @Override
        public CompletionStage<Optional<String>> offset(int instance) {
          beforeRead.run();
          return ledger.offset(instance);
        }

        @Override
        public CompletionStage<?> handle(FeedBatch batch) {
          return ledger.handle(batch);
        }
      };

  @AfterEach
  void stop() {
    Stages.end(system);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void theEventStaysDiscarded(int atReadOfOffset) {
    EventStore store =
        InMemoryEventStore.builder(system).serializer(JsonEventSerializer.of(Paid.class)).start();
    ledger.events.refuse("Order|1@1");
    get(store.streams("Order", Paid.class).append("1", new Paid(), new Paid()));
    DurableSubscription subscription =
        DurableSubscription.named("ledger")
            .onFailure(FailurePolicy.parkStream())
            .startInTransactions(store, 10, handler);
    ParkedEvent first =
        await().until(() -> get(subscription.parked()), all -> all.size() == 2).get(0);
    AtomicInteger reads = new AtomicInteger();
    CompletableFuture<Void> discarded = new CompletableFuture<>();
    beforeRead =
        () -> {
          if (reads.incrementAndGet() == atReadOfOffset) {
            discarded.complete(get(subscription.discardParked(first)));
          }
        };

    get(subscription.replayParked());
    get(discarded);
    get(subscription.awaitCaughtUp(Patience.LIMIT));

    assertThat(ledger.events.all()).containsExactly("Order|1@2");
  }
}
