// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.erasure;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.erasure.ErasureGuideTest.BookingEvent;
import io.holdfast.it.erasure.ErasureGuideTest.GuestList;
import io.holdfast.it.erasure.ErasureGuideTest.Guests;
import io.holdfast.it.erasure.ErasureGuideTest.Placed;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.jdbc.JdbcReadModelBuilder;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** How many callbacks a store's earlier erasures cause, and that no name stays without them. */
@Tag("slow")
@Tag("feed")
class ErasureCallbacksTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** More than an instance handles in two steps. */
  private static final int ERASED = Integer.getInteger("holdfast.test.erasures", 450);

  private static TestCluster cluster;
  private static ActorSystem<?> system;
  private static EventStore store;

  private final String name = "b" + UUID.randomUUID().toString().replace("-", "");
  private final TypedStreams<BookingEvent> bookings = store.streams(name, BookingEvent.class);
  private final Queue<String> called = new ConcurrentLinkedQueue<>();
  private final JdbcDataSource database = new JdbcDataSource();
  private final JdbcTemplate sql = new JdbcTemplate(database);

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    cluster =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            1,
            "holdfast.subscription { poll-interval = 100 ms, min-backoff = 1 ms }");
    system = cluster.node(0).system();
    store =
        Guests.start(
            system, Files.write(folder.resolve("key"), Base64.getEncoder().encode(new byte[32])));
    eraseAll(IntStream.range(0, ERASED).mapToObj(i -> "old-" + i).toList());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static void eraseAll(List<String> guests) {
    guests.stream().map(store.subjects()::erase).toList().forEach(call -> get(call));
  }

  private String book(int nr) {
    get(bookings.append("" + nr, new Placed(name + nr, "Ann Lee", "101")));
    return name + nr;
  }

  private JdbcReadModel startModel(UnaryOperator<JdbcReadModelBuilder> options) {
    database.setURL("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1");
    sql.execute("CREATE TABLE bookings (guest_id VARCHAR PRIMARY KEY, guest_name VARCHAR)");
    JdbcReadModel model =
        options
            .apply(JdbcReadModel.builder(database, name).instances(4))
            .onErased((connection, guest) -> {
              called.add(guest);
              GuestList.removeName(connection, guest);
            })
            .build(
                bookings,
                (connection, event) ->
                    on(connection)
                        .update(
                            "INSERT INTO bookings VALUES (?, ?)",
                            event.subject(),
                            event.payloadAs(Placed.class).guestName()))
            .start();
    catchUp(model.subscription());
    return model;
  }

  private static JdbcTemplate on(Connection connection) {
    return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
  }

  private static void catchUp(DurableSubscription subscription) {
    get(subscription.awaitCaughtUp(Patience.LIMIT));
  }

  private List<String> guestsWithNames() {
    return sql.queryForList("SELECT guest_id FROM bookings WHERE guest_name <> ''", String.class);
  }

  private long oldCallbacks() {
    return called.stream().filter(guest -> guest.startsWith("old-")).count();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRebuildRepeatsCallbacksUnlessTheyAreSkippedButARescaleNever(boolean skips) {
    List<String> guests = List.of(book(0), book(1), book(2));
    JdbcReadModel model = startModel(builder -> skips ? builder.skipEarlierErasures() : builder);
    called.clear();

    get(
        model.rebuild(connection -> {
          on(connection).execute("DELETE FROM bookings");
          get(Guests.erase(store, guests.get(0)));
        }));
    catchUp(model.subscription());
    assertThat(called.stream().filter(guest -> guest.startsWith("old-")).distinct())
        .hasSize(skips ? 0 : ERASED);
    called.clear();

    get(Guests.erase(store, guests.get(1)));
    get(model.subscription().rescale(2));
    catchUp(model.subscription());
    assertThat(oldCallbacks()).isZero();
    assertThat(guestsWithNames()).containsExactly(guests.get(2));
    get(model.subscription().stop());
  }

  @Test
  void aRebuildFromALaterOffsetRunsAllCallbacks() {
    String guest = book(0);
    JdbcReadModel model = startModel(JdbcReadModelBuilder::skipEarlierErasures);
    assertThat(oldCallbacks()).isZero();
    get(model.subscription().pause());
    get(Guests.erase(store, guest));

    get(
        model.rebuild(
            get(store
                    .readAll(bookings.filter(), FeedOffset.beginning())
                    .runWith(Sink.last(), system))
                .offset(),
            connection -> {}));
    get(model.subscription().resume());

    catchUp(model.subscription());
    assertThat(guestsWithNames()).isEmpty();
    assertThat(oldCallbacks()).isGreaterThanOrEqualTo(ERASED);
    get(model.subscription().stop());
  }

  private DurableSubscription startSkipping() {
    DurableSubscription subscription =
        DurableSubscription.named(name)
            .instances(1)
            .skipEarlierErasures()
            .onErased(guest -> completedFuture(called.add(guest)))
            .start(bookings, CompletableFuture::completedFuture);
    catchUp(subscription);
    return subscription;
  }

  @Test
  void onlyTheFirstStartSkipsErasures() {
    get(startSkipping().stop());
    assertThat(oldCallbacks()).isZero();
    get(Guests.erase(store, name));

    DurableSubscription subscription = startSkipping();
    assertThat(called).containsExactly(name);

    get(subscription.reset(FeedOffset.beginning()));
    catchUp(subscription);
    assertThat(oldCallbacks()).isGreaterThanOrEqualTo(ERASED);
    get(subscription.stop());
  }

  @Test
  void aNewErasureAndItsRetryOvertakeOldOnes() {
    DurableSubscription subscription =
        DurableSubscription.named(name)
            .instances(1)
            .onErased(guest -> {
              called.add(guest);
              if (guest.equals(name) && Collections.frequency(called, name) == 1) {
                throw new IllegalStateException("not yet");
              }
              return called.size() == 1 ? Guests.erase(store, name) : completedFuture(true);
            })
            .start(bookings, CompletableFuture::completedFuture);

    // It fails, is retried, and runs again when the old ones are done.
    await().until(() -> Collections.frequency(called, name) == 3);

    assertThat(List.copyOf(called).indexOf(name)).isLessThanOrEqualTo(200);
    get(subscription.stop());
  }

  @Test
  void callsBackForTheErasedEventsOfABatchOneAtATime() {
    List<String> guests = IntStream.range(0, 30).mapToObj(this::book).toList();
    eraseAll(guests);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();

    DurableSubscription subscription =
        DurableSubscription.named(name)
            .instances(1)
            .filter(bookings.filter())
            .skipEarlierErasures()
            .onErased(guest -> {
              called.add(guest);
              most.accumulateAndGet(running.incrementAndGet(), Math::max);
              return bookings.read("0").thenRun(running::decrementAndGet);
            })
            .startInBatches(store, 100, CompletableFuture::completedFuture);

    catchUp(subscription);
    assertThat(called).containsAll(guests);
    assertThat(most).hasValue(1);
    get(subscription.stop());
  }
}
