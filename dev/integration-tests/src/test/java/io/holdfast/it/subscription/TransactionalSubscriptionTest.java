// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.OrderCounts;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.test.OwnThread;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A handler that stores its offset in its own database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionalSubscriptionTest {

  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "transactions",
          ConfigFactory.parseString(
                  """
                  pekko.actor.provider = local
                  holdfast.subscription { max-attempts = 3, min-backoff = 10 ms }
                  """)
              .withFallback(ConfigFactory.load()));

  @AfterAll
  void stop() {
    Stages.end(system);
  }

  private static String url(String database) {
    return "jdbc:h2:mem:" + database + ";DB_CLOSE_DELAY=-1";
  }

  /** Creates the tables in a database of that name, in memory. */
  static OrderCounts newCounts(String database) throws SQLException {
    execute(database, OrderCounts.TABLES);
    return new OrderCounts(url(database), OwnThread.EXECUTOR);
  }

  private static void execute(String database, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url(database));
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** How many events were counted, by stream. */
  static Map<String, Integer> events(String database) throws SQLException {
    Map<String, Integer> events = new HashMap<>();
    try (Connection connection = DriverManager.getConnection(url(database));
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT stream, events FROM order_counts")) {
      while (rows.next()) {
        events.put(rows.getString(1), rows.getInt(2));
      }
    }
    return events;
  }

  private static void append(EventStore store, String stream, int count) {
    for (int i = 0; i < count; i++) {
      get(store.append(AppendEventInput.of(stream, "OrderPlaced", Map.of())));
    }
  }

  @Test
  void storesTheOffsetWithTheCounts() throws Exception {
    OrderCounts counts = newCounts("counts");
    EventStore store = InMemoryEventStore.builder(system).start();
    append(store, "Order|1", 3);
    DurableSubscription subscription = OrderCounts.start(store, counts);
    append(store, "Order|2", 2);
    get(subscription.awaitHandled("Order|2", 2, Patience.LIMIT));
    assertThat(events("counts")).isEqualTo(Map.of("Order|1", 3, "Order|2", 2));

    assertThat(failure(subscription.reset(FeedOffset.beginning()), RejectedException.class))
        .hasMessageContainingAll("order-counts", "change the offset");
  }

  /** A node may die between the commit of a replayed event and its removal. */
  @Test
  void countsEachPartOnceHoweverOftenItComes() throws Exception {
    OrderCounts counts = newCounts("parts");
    EventStore store =
        InMemoryEventStore.builder(system)
            .serializer(new InMemorySubscriptionTest.Doubling())
            .start();
    append(store, "Order|1", 2);
    get(OrderCounts.start(store, counts).awaitCaughtUp(Patience.LIMIT));
    assertThat(events("parts")).isEqualTo(Map.of("Order|1", 4));

    List<FeedEvent> again =
        get(
            store
                .readAll(FeedFilter.all(), FeedOffset.beginning())
                .runWith(Sink.<FeedEvent>seq(), system));
    get(counts.handle(new FeedBatch(again, Optional.empty())));
    assertThat(events("parts")).isEqualTo(Map.of("Order|1", 4));
  }

  /** The database is broken for one stream, and then repaired. */
  @Test
  void replaysParkedEvents() throws Exception {
    OrderCounts counts = newCounts("parked");
    execute("parked", "ALTER TABLE order_counts ADD CONSTRAINT broken CHECK (stream <> 'Order|1')");
    EventStore store = InMemoryEventStore.builder(system).start();
    append(store, "Order|1", 1);
    append(store, "Order|2", 1);
    DurableSubscription subscription = OrderCounts.start(store, counts);
    get(subscription.awaitHandled("Order|2", 1, Patience.LIMIT));
    assertThat(get(subscription.parked())).hasSize(1);
    execute("parked", "ALTER TABLE order_counts DROP CONSTRAINT broken");
    append(store, "Order|1", 1);
    get(subscription.awaitHandled("Order|1", 2, Patience.LIMIT));
    assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(1, 0, 0));
    assertThat(events("parked")).isEqualTo(Map.of("Order|1", 2, "Order|2", 1));
  }

  /** The handler fails again at an event that was replayed before the data was deleted. */
  @Test
  void parksAnEventAgainAfterARebuild() throws Exception {
    String broken = "ALTER TABLE order_counts ADD CONSTRAINT broken CHECK (stream <> 'Order|1')";
    OrderCounts counts = newCounts("rebuilt");
    execute("rebuilt", broken);
    EventStore store = InMemoryEventStore.builder(system).start();
    append(store, "Order|1", 1);
    append(store, "Order|2", 1);
    DurableSubscription subscription = OrderCounts.start(store, counts);
    get(subscription.awaitHandled("Order|2", 1, Patience.LIMIT));
    execute("rebuilt", "ALTER TABLE order_counts DROP CONSTRAINT broken");
    assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(1, 0, 0));

    get(subscription.pause());
    await().until(() -> get(subscription.status()).instances().get(0).state() == State.PAUSED);
    execute("rebuilt", "DELETE FROM order_counts");
    execute("rebuilt", "DELETE FROM handled");
    execute("rebuilt", "DELETE FROM offsets");
    execute("rebuilt", broken);
    get(subscription.resume());
    await().until(() -> events("rebuilt").equals(Map.of("Order|2", 1)));
    assertThat(get(subscription.parked())).hasSize(1);
  }
}
