// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.erasure;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.internal.cassandra.SubjectKeyStorage;
import io.holdfast.internal.serialization.ErasureLog;
import io.holdfast.internal.subscription.node.ErasureReport;
import io.holdfast.internal.subscriptionstore.CassandraSubscriptions;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.OrderCounts;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestProxies;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.jdbc.JdbcReadModelBuilder;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * The examples of docs/guide/erasure.md, with default settings. Another store erases, so the one
 * under test still has the key.
 */
@Tag("feed")
class ErasureGuideTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  sealed interface BookingEvent {}

  record Placed(String guestId, String guestName, String room) implements BookingEvent {}

  record Paid(long cents) implements BookingEvent {}

  static class Guests {
    static EventStore start(ActorSystem<?> system, Path masterKey) {
      return EventStore.builder(system)
          .serializer(JsonEventSerializer.of(BookingEvent.class))
          .encryption(MasterKey.ofFile(masterKey), (type, payload) -> subjectOf(payload))
          .redaction((type, payload) -> withoutName(payload))
          .start();
    }

    static Optional<String> subjectOf(Object payload) {
      return payload instanceof Placed placed ? Optional.of(placed.guestId()) : Optional.empty();
    }

    static Optional<?> withoutName(Object payload) {
      return payload instanceof Placed placed
          ? Optional.of(new Placed(placed.guestId(), "", placed.room()))
          : Optional.empty();
    }

    static CompletionStage<Boolean> erase(EventStore store, String guestId) {
      return store.subjects().erase(guestId);
    }
  }

  static class GuestList {
    static JdbcReadModelBuilder builder(DataSource database, String name) {
      return JdbcReadModel.builder(database, name).onErased(GuestList::removeName);
    }

    static void removeName(Connection connection, String guestId) throws SQLException {
      try (PreparedStatement update =
          connection.prepareStatement("UPDATE bookings SET guest_name = '' WHERE guest_id = ?")) {
        update.setString(1, guestId);
        update.executeUpdate();
      }
    }
  }

  sealed interface GiftEvent {}

  record GiftSent(String giverId, String giverName, String receiverId) implements GiftEvent {}

  record GiftReceived(String receiverId, String receiverName, String giverId)
      implements GiftEvent {}

  static class Gifts {
    static Optional<String> subjectOf(Object payload) {
      if (payload instanceof GiftSent sent) {
        return Optional.of(sent.giverId());
      }
      return payload instanceof GiftReceived received
          ? Optional.of(received.receiverId())
          : Optional.empty();
    }

    static CompletionStage<?> give(TypedStreams<GiftEvent> gifts) {
      return gifts.append(
          "17",
          new GiftSent("guest-1", "Ann Lee", "guest-2"),
          new GiftReceived("guest-2", "Bob Roy", "guest-1"));
    }
  }

  static class AccessRequests {
    static CompletionStage<List<StreamDomainEvent<?>>> eventsOf(
        ActorSystem<?> system, EventStore store, String guestId) {
      return store.subjects().events(guestId).runWith(Sink.seq(), system);
    }
  }

  /** The state lists the types of the events. */
  static class Bookings implements StreamDecider<BookingEvent, String, BookingEvent> {
    @Override
    public String initialState() {
      return "";
    }

    @Override
    public StatePolicy<String> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<BookingEvent> decide(BookingEvent command, String state) {
      if (command instanceof Placed && state.contains("Placed")) {
        throw new CommandRefusedException("placed already");
      }
      return List.of(command);
    }

    @Override
    public String evolve(String state, BookingEvent event) {
      return state + event.getClass().getSimpleName();
    }
  }

  private static TestCluster cluster;
  private static ActorSystem<?> system;
  private static Path masterKey;

  private final String name = "b" + UUID.randomUUID().toString().replace("-", "");
  private final String guest = "guest-of-" + name;
  private final Placed placed = new Placed(guest, "Ann Lee", "101");
  private final EventStore store = Guests.start(system, masterKey);
  private final EventStore eraser = Guests.start(system, masterKey);
  private final TypedStreams<BookingEvent> bookings = store.streams(name, BookingEvent.class);

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    masterKey =
        Files.writeString(folder.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, "");
    system = cluster.node(0).system();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void standsOnThePage() {
    Guide.assertStandsIn(
        "guide/erasure.md", Guests.class, GuestList.class, Gifts.class, AccessRequests.class);
  }

  @Test
  void erasesOneOfTheTwoPersonsOfAGift() {
    EventStore shop =
        EventStore.builder(system)
            .serializer(JsonEventSerializer.of(GiftEvent.class))
            .encryption(MasterKey.ofFile(masterKey), (type, payload) -> Gifts.subjectOf(payload))
            .start();
    get(Gifts.give(shop.streams(name, GiftEvent.class)));
    assertThat(get(AccessRequests.eventsOf(system, shop, "guest-2")).toString())
        .contains("Bob Roy")
        .doesNotContain("Ann Lee");

    get(shop.subjects().erase("guest-2"));

    assertThat(ErasureContract.payloads(shop, name + "|17").toString())
        .contains("Ann Lee")
        .doesNotContain("Bob Roy");
  }

  @Test
  void aBookingStaysPlacedAndPaid() {
    get(bookings.append("17", placed, new Paid(100)));
    get(Guests.erase(store, guest));

    var service = CommandService.of(bookings, new Bookings());
    assertThat(get(service.load("17")).state()).isEqualTo("PlacedPaid");
    failure(service.handle("17", new Placed("other", "Bob", "102")), CommandRefusedException.class);
    var events = get(bookings.read("17")).events();
    assertThat(events)
        .map(StreamDomainEvent::payload)
        .containsExactly(new Placed(guest, "", "101"), new Paid(100));
    assertThat(events).map(StreamDomainEvent::isRedacted).containsExactly(true, false);
  }

  @Test
  void aSlowInstanceLeavesNoName() {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1");
    JdbcTemplate sql = new JdbcTemplate(database);
    sql.execute("CREATE TABLE bookings (guest_id VARCHAR, guest_name VARCHAR)");
    CompletableFuture<Void> entered = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    get(bookings.append("17", placed, placed));
    DurableSubscription model =
        GuestList.builder(database, name)
            .instances(2)
            .batchSize(1)
            .build(
                bookings,
                (connection, event) -> {
                  entered.complete(null);
                  get(released);
                  new JdbcTemplate(new SingleConnectionDataSource(connection, true))
                      .update(
                          "INSERT INTO bookings VALUES (?, ?)",
                          guest,
                          event.payloadAs(Placed.class).guestName());
                })
            .start()
            .subscription();
    get(entered);

    get(Guests.erase(eraser, guest));
    String ofOtherInstance = "SELECT * FROM holdfast_offsets WHERE feed_offset LIKE ?";
    long last = get(new ErasureLog(new SubjectKeyStorage(system, "holdfast")).last());
    await().until(() -> !sql.queryForList(ofOtherInstance, "%#erased:" + last + ":%").isEmpty());
    released.complete(null);
    get(model.awaitCaughtUp(Patience.LIMIT));

    assertThat(sql.queryForList("SELECT guest_name FROM bookings", String.class))
        .containsExactly("", "");

    // While a restore has taken the tables, nobody knows which data will come back.
    SubscriptionStore rows = new CassandraSubscriptions(system, "holdfast");
    UUID generation = get(rows.read(name)).generation();
    Callable<Long> reported =
        () -> get(new ErasureReport(rows, name, 0).read(generation)).orElseThrow().number();
    await().until(reported, number -> number == last);
    sql.execute("DROP TABLE holdfast_offsets");
    await().until(reported, number -> number == 0);
    get(model.stop());
  }

  /** Releases accept each id but {@code holdfast:master-key}. */
  @Test
  void aSubjectMayBeNamedLikeARowOfTheLog() {
    List<String> guests = List.of("holdfast:erasure:1", "holdfast:erasure:last");
    guests.forEach(id -> get(bookings.append("17", new Placed(id, "Ann Lee", "101"))));
    Map<String, String> names = new ConcurrentHashMap<>();
    guests.forEach(id -> names.put(id, "Ann Lee"));
    DurableSubscription subscription =
        removingFrom(names).start(bookings, CompletableFuture::completedFuture);
    get(subscription.awaitCaughtUp(Patience.LIMIT));

    guests.forEach(id -> assertThat(get(Guests.erase(store, id))).isTrue());
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(names).isEmpty();
    assertThat(get(bookings.read("17")).events())
        .map(StreamDomainEvent::isRedacted)
        .containsExactly(true, true);
    get(subscription.stop());
  }

  private DurableSubscriptionBuilder removingFrom(Map<String, String> names) {
    return DurableSubscription.named(name)
        .onErased(subject -> completedFuture(names.remove(subject)));
  }

  @Test
  @Tag("slow")
  void callsBackAfterACallThatWasGivenUp() {
    Map<String, String> names = new ConcurrentHashMap<>();
    CompletableFuture<Void> entered = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    get(bookings.append("17", placed));
    DurableSubscription subscription =
        removingFrom(names)
            .start(
                bookings,
                event -> {
                  String guestName = event.payloadAs(Placed.class).guestName();
                  return entered.complete(null)
                      ? released.thenRun(() -> names.put(guest, guestName))
                      : completedFuture(event);
                });
    get(entered);
    get(Guests.erase(eraser, guest));
    get(subscription.interrupt());
    get(subscription.awaitCaughtUp(Patience.LIMIT));

    released.complete(null);

    await().until(() -> !names.containsValue(placed.guestName()));
    get(subscription.stop());
  }

  @Test
  @Tag("slow")
  void callsBackOnceForEachOfManyErasuresAndNotAgainAfterARestart() {
    List<String> subjects = IntStream.range(0, 40).mapToObj(i -> guest + " é/" + i).toList();
    IntStream.range(0, subjects.size())
        .mapToObj(i -> Guests.erase(i % 2 == 0 ? store : eraser, subjects.get(i)))
        .toList()
        .forEach(Stages::get);
    Queue<String> called = new ConcurrentLinkedQueue<>();

    for (int start = 0; start < 2; start++) {
      get(Guests.erase(store, subjects.get(0)));
      DurableSubscription subscription =
          DurableSubscription.named(name)
              .onErased(subject -> completedFuture(called.add(subject)))
              .start(bookings, CompletableFuture::completedFuture);
      get(Guests.erase(store, name + start));
      get(subscription.awaitCaughtUp(Patience.LIMIT));
      get(subscription.stop());
    }

    assertThat(called).containsAll(subjects).contains(name + 0, name + 1).doesNotHaveDuplicates();
  }

  @Test
  void refusesEachKindOfHandlerThatWouldMissAnErasure() {
    OrderCounts counts = new OrderCounts("unused", Runnable::run);
    DurableSubscriptionBuilder plain = DurableSubscription.named(name);
    EventStore wrapped =
        TestProxies.of(store, (self, method, values) -> Wrapper.call(store, method, values));
    List<ThrowingCallable> starts =
        List.of(
            () -> plain.start(store, CompletableFuture::completedFuture),
            () -> plain.start(wrapped, CompletableFuture::completedFuture),
            () -> plain.start(bookings, CompletableFuture::completedFuture),
            () -> plain.startInBatches(store, 10, CompletableFuture::completedFuture),
            () -> plain.startInTransactions(store, 10, counts),
            () ->
                JdbcReadModel.of(new JdbcDataSource(), name, bookings, (sql, event) -> {}).start());
    for (ThrowingCallable start : starts) {
      assertThatThrownBy(start)
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContainingAll(name, "onErased", "keepsNoPersonalData()");
    }

    get(bookings.append("17", placed));
    Queue<Object> payloads = new ConcurrentLinkedQueue<>();
    DurableSubscription declared =
        plain
            .keepsNoPersonalData()
            .start(bookings, event -> completedFuture(payloads.add(event.payload())));
    get(declared.awaitCaughtUp(Patience.LIMIT));
    assertThat(payloads).containsExactly(placed);
    get(declared.stop());
  }

  @Test
  void refusesACallbackThatCouldNotKeepItsPromise() {
    OrderCounts handler = new OrderCounts("unused", Runnable::run);
    assertThatThrownBy(() -> removingFrom(Map.of()).startInTransactions(store, 1, handler))
        .hasMessageContaining("use onErasedInTransaction");
    assertThatThrownBy(() ->
            removingFrom(Map.of()).start(cluster.store(0), CompletableFuture::completedFuture))
        .hasMessageContaining("EventStoreBuilder.encryption");
    assertThat(
            failure(
                Guests.erase(store, "holdfast:erasure:1980842d41385a41:1"),
                RejectedException.class))
        .hasMessageContaining("use another id");
  }
}
