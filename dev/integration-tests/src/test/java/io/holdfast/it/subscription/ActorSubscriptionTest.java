// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.ActorEvents;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.NotHandledException.Reason;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.fixtures.TestEventSerializer;
import io.holdfast.it.fixtures.TextActor;
import io.holdfast.it.subscription.Cart.CartEvent;
import io.holdfast.it.subscription.Cart.CheckedOut;
import io.holdfast.it.subscription.Cart.ItemAdded;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.journal.Cleanup;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventSeq;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Subscriptions and read models of persistent actors, with default settings. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("feed")
class ActorSubscriptionTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String SETTINGS =
      Cart.SETTINGS
          + TestEventSerializer.SETTINGS
          + """
          holdfast.journal {
            event-adapters.words = "io.holdfast.it.query.SplittingAdapter"
            event-adapter-bindings."io.holdfast.it.fixtures.TestEvent" = words
          }
          """;

  static class CartItems {
    static JdbcReadModel start(ActorSystem<?> system, DataSource database) {
      TypedStreams<CartEvent> carts = ActorEvents.of(system).streams("Cart", CartEvent.class);
      String sql = "INSERT INTO cart_items (cart, item) VALUES (?, ?)";
      return JdbcReadModel.of(
              database,
              "cart-items",
              carts,
              (connection, event) -> {
                if (event.payload() instanceof ItemAdded added) {
                  try (PreparedStatement insert = connection.prepareStatement(sql)) {
                    insert.setString(1, carts.entityId(event.streamId()));
                    insert.setString(2, added.item());
                    insert.executeUpdate();
                  }
                }
              })
          .start();
    }

    static CompletionStage<Void> awaitRow(
        JdbcReadModel items, String cart, long sequenceNr, Duration timeout) {
      return items.subscription().awaitHandled("Cart|" + cart, sequenceNr, timeout);
    }
  }

  /** Stores an item as a string, and makes an event of each of its parts. */
  private static final class Bundles extends EventAdapter<ItemAdded, TestEvent> {
    @Override
    public TestEvent toJournal(ItemAdded event) {
      return new TestEvent(event.item());
    }

    @Override
    public String manifest(ItemAdded event) {
      return "bundle";
    }

    @Override
    public EventSeq<ItemAdded> fromJournal(TestEvent stored, String manifest) {
      return EventSeq.create(
          Arrays.stream(stored.text().split(",", -1))
              .filter(item -> !item.isEmpty())
              .map(item -> new ItemAdded(manifest + ":" + item))
              .toList());
    }
  }

  private final String keyspace = KEYSPACES.empty();
  private TestCluster cluster;
  private ActorSystem<Void> system;

  @BeforeAll
  void start() {
    cluster = TestCluster.start(CASSANDRA, keyspace, 1, SETTINGS);
    system = cluster.node(0).system();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static CompletionStage<Boolean> add(
      List<StreamDomainEvent<?>> handled, StreamDomainEvent<?> event) {
    return completedFuture(handled.add(event));
  }

  private static List<Object> payloads(List<StreamDomainEvent<?>> events) {
    return events.stream().<Object>map(StreamDomainEvent::payload).toList();
  }

  private static InstanceStatus status(DurableSubscription subscription) {
    return get(subscription.status()).instances().get(0);
  }

  private static void awaitError(DurableSubscription subscription, String... parts) {
    await()
        .untilAsserted(() -> assertThat(status(subscription).error().orElse("")).contains(parts));
  }

  private static JdbcTemplate database() {
    JdbcTemplate jdbc =
        new JdbcTemplate(
            new DriverManagerDataSource(
                "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=%s"
                    .formatted(UUID.randomUUID(), Patience.LIMIT.toMillis())));
    jdbc.execute("CREATE TABLE cart_items (cart VARCHAR(40000), item VARCHAR(100))");
    return jdbc;
  }

  private static List<String> rows(JdbcTemplate jdbc) {
    return jdbc.queryForList("SELECT cart || ' ' || item FROM cart_items", String.class);
  }

  @Test
  void onlyASubscriptionOfActorsGetsTheirEvents() {
    Cart.store(system, "Basket|1", new ItemAdded("a"), new ItemAdded("b"), new CheckedOut());
    Cart.store(system, "Basket|2", new ItemAdded("c"), new ItemAdded("d"));
    get(cluster.store(0).append(AppendEventInput.of("Order|1", "Placed", "book")));
    List<StreamDomainEvent<?>> ofActors = new CopyOnWriteArrayList<>();
    List<StreamDomainEvent<?>> ofStore = new CopyOnWriteArrayList<>();
    DurableSubscription baskets =
        DurableSubscription.named("baskets")
            .start(
                ActorEvents.of(system).streams("Basket", CartEvent.class),
                event -> add(ofActors, event));
    DurableSubscription all =
        DurableSubscription.named("all")
            .start(cluster.store(0), event -> add(ofStore, event.event()));
    DurableSubscription blind =
        JdbcReadModel.of(
                database().getDataSource(),
                "blind",
                cluster.store(0).streams("Basket", CartEvent.class),
                (connection, event) -> ofStore.add(event))
            .start()
            .subscription();
    get(blind.awaitCaughtUp(Patience.LIMIT));
    get(baskets.awaitCaughtUp(Patience.LIMIT));
    get(all.awaitCaughtUp(Patience.LIMIT));

    assertThat(ofActors)
        .extracting(e -> List.of(e.streamId(), e.version(), e.type(), e.payload(), e.tags()))
        .containsExactly(
            List.of("Basket|1", 1L, "added", new ItemAdded("a"), Set.of()),
            List.of("Basket|1", 2L, "added", new ItemAdded("b"), Set.of()),
            List.of("Basket|1", 3L, "", new CheckedOut(), Set.of("done")),
            List.of("Basket|2", 1L, "added", new ItemAdded("c"), Set.of()),
            List.of("Basket|2", 2L, "added", new ItemAdded("d"), Set.of()));
    assertThat(ofActors).extracting(StreamDomainEvent::id).doesNotHaveDuplicates();
    assertThat(ofActors.get(0).id()).isEqualTo("9dc4b60a-319b-36f5-bb0a-3205232a0453");
    assertThat(ofStore).extracting(StreamDomainEvent::streamId).contains("Order|1");
    assertThat(ofStore).noneMatch(event -> event.streamId().startsWith("Basket"));
    assertThat(status(baskets).error()).isEmpty();
    assertThat(status(all).error()).isEmpty();
    awaitError(blind, "[Basket]", "persistent actor", "ActorEvents.of");
  }

  @Test
  @Tag("slow")
  void theStatusSaysThatOnlyOthersWriteTheEntityType() {
    EventStore store = cluster.store(0);
    Cart.store(system, "Trolley|1", new ItemAdded("a"));
    get(store.append(AppendEventInput.of("Invoice|1", "Sent", "book")));
    // These begin behind the events, as after a restart.
    DurableSubscription trolleys = idle("trolleys", store, FeedFilter.all().entityType("Trolley"));
    DurableSubscription invoices =
        idle("invoices", ActorEvents.of(system).store(), FeedFilter.all().category("Invoice"));
    DurableSubscription unused = idle("unused", store, FeedFilter.all().entityType("Unused"));

    awaitError(trolleys, "[Trolley]", "persistent actor", "ActorEvents.of");
    awaitError(invoices, "[Invoice]", "written by an event store");
    assertThat(status(unused).error()).isEmpty();

    get(trolleys.awaitHandled(get(store.append(trolley())), Patience.LIMIT));
    assertThat(status(trolleys).error()).isEmpty();
  }

  private static AppendEventInput<String> trolley() {
    return AppendEventInput.of("Trolley|2", "Pushed", "away");
  }

  private DurableSubscription idle(String name, EventStore store, FeedFilter filter) {
    return get(
        DurableSubscription.named(name)
            .filter(filter)
            .from(FeedOffset.now())
            .start(store, event -> completedFuture(event))
            .started());
  }

  @Test
  void appliesTheAdaptersOfTheJournalAndOfTheBehavior() {
    List<ItemAdded> bundles =
        List.of(new ItemAdded("a,b c"), new ItemAdded(""), new ItemAdded("d"), new ItemAdded(","));
    long last = Cart.storeAdapted(system, "Bundle|1", new Bundles(), bundles);
    List<StreamDomainEvent<?>> handled = new CopyOnWriteArrayList<>();
    Set<String> refused = ConcurrentHashMap.newKeySet();
    refused.add("bundle:b");
    DurableSubscription subscription =
        DurableSubscription.named("bundles")
            .onFailure(FailurePolicy.parkEvent())
            .filter(FeedFilter.all().eventType("bundle"))
            .start(
                ActorEvents.of(system).streams("Bundle", ItemAdded.class, new Bundles()),
                event -> {
                  if (refused.contains(event.payload().item())) {
                    throw new ParkEventException("sold out");
                  }
                  return add(handled, event);
                });

    get(subscription.awaitHandled("Bundle|1", last, Patience.LIMIT));
    assertThat(reason(subscription, "Bundle|1", 1)).isEqualTo(Reason.PARKED);
    refused.clear();
    assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(1, 0, 0));

    assertThat(handled)
        .extracting(
            e -> "%s.%s %s".formatted(e.version(), e.part(), e.payloadAs(ItemAdded.class).item()))
        .containsExactly("1.0 bundle:a", "1.2 bundle:c", "3.0 bundle:d", "1.1 bundle:b");
  }

  private static Reason reason(DurableSubscription subscription, String id, long sequenceNr) {
    return failure(
            subscription.awaitHandled(id, sequenceNr, Patience.LIMIT), NotHandledException.class)
        .reason();
  }

  @Test
  void failsAtAnEventOfAnotherClass() {
    Cart.storeAdapted(system, "Wrapped|1", new Bundles(), List.of(new ItemAdded("a")));
    DurableSubscription subscription =
        DurableSubscription.named("wrapped")
            .start(
                ActorEvents.of(system).streams("Wrapped", ItemAdded.class),
                event -> completedFuture(event));

    awaitError(subscription, "Wrapped|1", "TestEvent", "event adapter");
  }

  @Test
  @Tag("slow")
  void waitsAtAnEventUntilItCanBeDeserialized() {
    Cart.UNKNOWN_ITEMS.add("novelty");
    Cart.store(system, "Novel|1", new ItemAdded("a"), new ItemAdded("novelty"), new CheckedOut());
    List<StreamDomainEvent<?>> handled = new CopyOnWriteArrayList<>();
    DurableSubscription subscription =
        DurableSubscription.named("novelties")
            .onFailure(FailurePolicy.retryForever())
            .start(
                ActorEvents.of(system).streams("Novel", CartEvent.class),
                event -> add(handled, event));

    awaitError(subscription, "event 2", "Novel|1", "unknown item novelty");
    assertThat(payloads(handled)).containsExactly(new ItemAdded("a"));
    Cart.UNKNOWN_ITEMS.remove("novelty");
    get(subscription.awaitHandled("Novel|1", 3, Patience.LIMIT));
    assertThat(payloads(handled))
        .containsExactly(new ItemAdded("a"), new ItemAdded("novelty"), new CheckedOut());
  }

  @Test
  @Tag("slow")
  void replaysParkedEventsOfAnyIdUnlessTheyAreDeleted() {
    List<String> ids =
        List.of("Odd|a|b|", "Odd|", "Odd| ä\n\0'\"*%/😀", "Odd|" + "x".repeat(30_000));
    ids.forEach(id -> Cart.store(system, id, new ItemAdded("a"), new ItemAdded("b")));
    List<StreamDomainEvent<?>> handled = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> mended = new CompletableFuture<>();
    DurableSubscription subscription =
        DurableSubscription.named("odd")
            .instances(2)
            .onFailure(FailurePolicy.parkStream())
            .start(
                ActorEvents.of(system).streams("Odd", CartEvent.class),
                event -> {
                  if (!mended.isDone()) {
                    throw new ParkEventException("not yet");
                  }
                  return add(handled, event);
                });
    ids.forEach(id -> assertThat(reason(subscription, id, 2)).isEqualTo(Reason.PARKED));
    assertThat(reason(subscription, ids.get(0), 3)).isEqualTo(Reason.NOT_STORED);

    get(new Cleanup(system.classicSystem()).deleteEventsTo(ids.get(0), 2));
    mended.complete(null);
    assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(6, 2, 0));
    assertThat(handled.stream().map(StreamDomainEvent::streamId).distinct())
        .containsExactlyInAnyOrderElementsOf(ids.subList(1, 4));
    ids.forEach(id -> get(subscription.awaitHandled(id, 2, Patience.LIMIT)));
  }

  @Test
  void neitherWritesNorTakesAnIdFromItsActor() {
    ActorRef<TextActor.Command> actor =
        system.systemActorOf(TextActor.create("Text|1"), "text", Props.empty());
    TypedStreams<String> texts = ActorEvents.of(system).streams("Text", String.class);
    DurableSubscription subscription =
        DurableSubscription.named("texts").start(texts, event -> completedFuture(event));

    for (String text : List.of("a", "b")) {
      CompletableFuture<Long> stored = new CompletableFuture<>();
      actor.tell(new TextActor.Append(List.of(text), stored));
      get(subscription.awaitHandled("Text|1", get(stored), Patience.LIMIT));
      assertThat(failure(texts.append("1", "c"), RejectedException.class))
          .hasMessageContaining("can only be read");
      assertThat(
              failure(
                  texts.store().deleteStream("Text|1", ExpectedVersion.any()),
                  RejectedException.class))
          .hasMessageContaining("can only be read");
    }
    assertThat(get(texts.read("1")).payloads()).containsExactly("a", "b");
  }

  @Test
  @Tag("slow")
  void keepsAndRebuildsAReadModel() {
    Guide.assertStandsIn("guide/pekko.md", CartItems.class);
    JdbcTemplate jdbc = database();
    String odd = "ä |" + "x".repeat(300);
    Cart.store(system, "Cart|1", new ItemAdded("a"), new ItemAdded("b"), new CheckedOut());
    JdbcReadModel items = CartItems.start(system, jdbc.getDataSource());
    long last = Cart.store(system, "Cart|" + odd, new ItemAdded("c"), new ItemAdded("d"));
    get(CartItems.awaitRow(items, odd, last, Patience.LIMIT));
    get(CartItems.awaitRow(items, "1", 3, Patience.LIMIT));
    assertThat(rows(jdbc)).containsExactlyInAnyOrder("1 a", "1 b", odd + " c", odd + " d");

    get(items.rebuild(ActorSubscriptionTest::clear));
    get(items.subscription().awaitCaughtUp(Patience.LIMIT));
    assertThat(rows(jdbc)).containsExactlyInAnyOrder("1 a", "1 b", odd + " c", odd + " d");

    get(new Cleanup(system.classicSystem()).deleteEventsTo("Cart|1", 1));
    get(items.rebuild(FeedOffset.streamsFirst(), ActorSubscriptionTest::clear));
    get(items.subscription().awaitCaughtUp(Patience.LIMIT));
    assertThat(rows(jdbc)).containsExactlyInAnyOrder("1 b", odd + " c", odd + " d");
  }

  private static void clear(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate("DELETE FROM cart_items");
    }
  }

  @Test
  @Tag("slow")
  void spreadsAReadModelOverTwoNodes() {
    JdbcTemplate jdbc = database();
    jdbc.execute(JdbcReadModel.schema());
    Set<Address> hosts = ConcurrentHashMap.newKeySet();
    try (TestCluster two = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 2, SETTINGS)) {
      List<ActorSystem<Void>> nodes = List.of(two.node(0).system(), two.node(1).system());
      List<JdbcReadModel> models =
          nodes.stream()
              .map(node ->
                  JdbcReadModel.builder(jdbc.getDataSource(), "words")
                      .instances(4)
                      .build(
                          ActorEvents.of(node).streams("Words", TestEvent.class),
                          (connection, event) -> {
                            hosts.add(node.address());
                            insert(connection, event.streamId(), event.payload().text());
                          })
                      .start())
              .toList();
      List<String> expected = new ArrayList<>();
      // The instances move when the nodes have found each other.
      await()
          .pollInSameThread()
          .until(() -> {
            String id = "Words|" + UUID.nameUUIDFromBytes(new byte[expected.size()]);
            int writer = expected.size() / 2 % 2;
            long last = Cart.store(nodes.get(writer), id, new TestEvent("a b"));
            expected.addAll(List.of(id + " a", id + " b"));
            get(models.get(1 - writer).subscription().awaitHandled(id, last, Patience.LIMIT));
            assertThat(rows(jdbc)).containsExactlyInAnyOrderElementsOf(expected);
            return hosts.size() == 2;
          });
    }
  }

  private static void insert(Connection connection, String cart, String item) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO cart_items VALUES (?, ?)")) {
      insert.setString(1, cart);
      insert.setString(2, item);
      insert.executeUpdate();
    }
  }
}
