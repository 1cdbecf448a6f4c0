// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.ActorEvents;
import io.holdfast.eventstore.EventSearch;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.subscription.Cart.CartEvent;
import io.holdfast.it.subscription.Cart.CheckedOut;
import io.holdfast.it.subscription.Cart.ItemAdded;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * An application that has only a journal, in a store of its own: no event store, and no cluster.
 */
@Tag("slow")
class ActorsWithoutClusterTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String SETTINGS =
      Cart.SETTINGS
          + """
          shop = ${holdfast} { subscription.max-attempts = 2 }
          shop.journal.max-batch-bytes = 16 KiB # Less than the event store's limits.
          pekko.persistence.journal.plugin = "shop.journal"
          """;

  private final String keyspace = KEYSPACES.empty();
  private final List<CartEvent> handled = new CopyOnWriteArrayList<>();

  private void run(BiConsumer<ActorSystem<?>, DurableSubscription> steps) {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "alone", TestConfig.journal(CASSANDRA, keyspace, SETTINGS));
    try {
      steps.accept(
          system,
          get(
              DurableSubscription.named("carts")
                  .instances(2)
                  .onFailure(FailurePolicy.parkStream())
                  .start(
                      ActorEvents.of(system, "shop").streams("Cart", CartEvent.class),
                      event -> completedFuture(handled.add(event.payload())))
                  .started()));
    } finally {
      Stages.end(system);
    }
  }

  @Test
  void aSearchFindsTheEventsOfActorsAndListsUnreadableOnes() {
    Cart.UNKNOWN_ITEMS.add("relic");
    run((system, subscription) -> {
      EventSearch search = EventSearch.between(Instant.now().minusMillis(1), Instant.MAX);
      Cart.store(system, "Cart|1", new ItemAdded("relic"), new CheckedOut());
      for (EventSearch one : List.of(search, search.inAllStreams())) {
        EventSearch.Page page = get(one.readPage(ActorEvents.of(system, "shop").store()));
        assertThat(page.events())
            .<Object>extracting(event -> event.payload())
            .containsExactly(new CheckedOut());
        assertThat(page.unreadable()).hasSize(1);
      }
    });
  }

  @Test
  void parksAnUnreadableEventAndReplaysItAfterItsDeletionAndARestart() {
    Cart.UNKNOWN_ITEMS.add("rarity");
    run((system, subscription) -> {
      Cart.store(system, "Cart|1", new ItemAdded("rarity"), new CheckedOut());
      Cart.store(system, "Cart|2", new ItemAdded("a"));
      get(subscription.awaitHandled("Cart|2", 1, Patience.LIMIT));
      await().until(() -> get(subscription.parked()).size() == 2);
      List<ParkedEvent> parked = get(subscription.parked());
      assertThat(parked.get(0).error()).contains("unknown item rarity");
      TestKit actor = new TestKit(system.classicSystem());
      Persistence.get(system.classicSystem())
          .journalFor("shop.journal", ConfigFactory.empty())
          .tell(new JournalProtocol.DeleteMessagesTo("Cart|1", 2, actor.getRef()), actor.getRef());
      assertThat(actor.receiveOne(Patience.LIMIT)).isInstanceOf(DeleteMessagesSuccess.class);
    });
    assertThat(handled).containsExactly(new ItemAdded("a"));

    run((system, subscription) -> {
      get(subscription.awaitCaughtUp(Patience.LIMIT));
      Cart.UNKNOWN_ITEMS.remove("rarity");
      assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(2, 0, 0));
      Cart.store(system, "Cart|2", new ItemAdded("b"));
      get(subscription.awaitHandled("Cart|2", 2, Patience.LIMIT));
    });
    assertThat(handled.stream().distinct())
        .containsExactly(
            new ItemAdded("a"), new ItemAdded("rarity"), new CheckedOut(), new ItemAdded("b"));
  }
}
