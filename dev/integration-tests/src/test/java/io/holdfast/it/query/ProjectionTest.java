// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.eventstore.projection.SourceProviders;
import io.holdfast.eventstore.projection.TypedSourceProvider;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.test.Patience;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.InMemoryEventStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.Projection;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.cassandra.javadsl.CassandraProjection;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.apache.pekko.stream.connectors.cassandra.DefaultSessionProvider;
import org.apache.pekko.stream.connectors.cassandra.javadsl.CassandraSessionRegistry;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/** Pekko Projection on the feed, its slices spread over two nodes of which one leaves. */
@Tag("feed")
class ProjectionTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int STREAMS = 20;

  /** Handlers fail every so often. */
  private static final AtomicInteger HANDLED = new AtomicInteger();

  private static final Map<String, Long> SEEN = new ConcurrentHashMap<>();

  private static final String SETTINGS =
      """
      pekko.projection {
        jdbc {
          dialect = "h2-dialect"
          blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 4
        }
        cassandra.offset-store.keyspace = "%s"
        at-least-once.save-offset-after-envelopes = 10
        restart-backoff { min-backoff = 100 ms, max-backoff = 500 ms }
      }
      """
          .formatted(CASSANDRA.newKeyspaceName());

  static class Orders {
    static SourceProvider<Offset, EventEnvelope<RecordedEvent>> events(
        ActorSystem<?> system, Pair<Integer, Integer> slices) {
      return EventSourcedProvider.eventsBySlices(
          system, HoldfastReadJournal.IDENTIFIER, "Order", slices.first(), slices.second());
    }
  }

  sealed interface OrderEvent {}

  record OrderPlaced(String item, int quantity) implements OrderEvent {}

  static class TypedOrders {
    static SourceProvider<Offset, EventEnvelope<StreamDomainEvent<OrderEvent>>> events(
        TypedStreams<OrderEvent> orders, SliceRange slices) {
      return TypedSourceProvider.of(orders, slices, FeedOffset.beginning());
    }

    static OrderEvent event(EventEnvelope<StreamDomainEvent<OrderEvent>> envelope) {
      return envelope.event().payload();
    }
  }

  static class H2Session implements JdbcSession {
    static final String DATABASE = "jdbc:h2:mem:projection;DB_CLOSE_DELAY=-1";
    private final Connection connection;

    H2Session() {
      try {
        connection = DriverManager.getConnection(DATABASE);
        connection.setAutoCommit(false);
      } catch (SQLException e) {
        throw new IllegalStateException("no connection to " + DATABASE, e);
      }
    }

    @Override
    public <R> R withConnection(Function<Connection, R> use) throws Exception {
      return use.apply(connection);
    }

    @Override
    public void commit() throws SQLException {
      connection.commit();
    }

    @Override
    public void rollback() throws SQLException {
      connection.rollback();
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }

  static class OrderCounter extends JdbcHandler<EventEnvelope<RecordedEvent>, H2Session> {
    @Override
    public void process(H2Session session, EventEnvelope<RecordedEvent> event) throws Exception {
      session.<Integer>withConnection(connection -> {
        try (PreparedStatement insert =
            connection.prepareStatement(
                "INSERT INTO handled (stream, version, part) VALUES (?, ?, ?)")) {
          insert.setString(1, event.persistenceId());
          insert.setLong(2, event.sequenceNr());
          insert.setInt(3, HoldfastReadJournal.partOf(event));
          return insert.executeUpdate();
        }
      });
    }
  }

  static class ExactlyOnce {
    static Projection<EventEnvelope<RecordedEvent>> projection(
        ActorSystem<?> system,
        Pair<Integer, Integer> slices,
        Supplier<JdbcHandler<EventEnvelope<RecordedEvent>, H2Session>>
            handler) { // OrderCounter::new
      return JdbcProjection.exactlyOnce(
          ProjectionId.of("orders", slices.first() + "-" + slices.second()),
          Orders.events(system, slices),
          H2Session::new,
          handler,
          system);
    }
  }

  static class RunningOrders {
    static <E> void start(ActorSystem<?> system, Supplier<Handler<EventEnvelope<E>>> handler) {
      String journal = HoldfastReadJournal.IDENTIFIER;
      var ranges = EventSourcedProvider.sliceRanges(system, journal, 4);
      ShardedDaemonProcess.get(system)
          .init(
              ProjectionBehavior.Command.class,
              "orders",
              ranges.size(),
              instance -> {
                int min = ranges.get(instance).first();
                int max = ranges.get(instance).second();
                return ProjectionBehavior.create(
                    CassandraProjection.atLeastOnce(
                        ProjectionId.of("orders", min + "-" + max),
                        EventSourcedProvider.<E>eventsBySlices(system, journal, "Order", min, max),
                        handler));
              },
              ProjectionBehavior.stopMessage());
    }
  }

  static class RetryingSessionProvider extends DefaultSessionProvider {
    private final org.apache.pekko.actor.ActorSystem system;

    RetryingSessionProvider(org.apache.pekko.actor.ActorSystem system, Config config) {
      super(system, config);
      this.system = system;
    }

    @Override
    public Future<CqlSession> connect(ExecutionContext executor) {
      return FutureConverters.asScala(
          Patterns.retry(
              () -> attempt(executor), Integer.MAX_VALUE, Duration.ofSeconds(1), system));
    }

    private CompletionStage<CqlSession> attempt(ExecutionContext executor) {
      return FutureConverters.asJava(super.connect(executor))
          .whenComplete((session, failure) -> {
            if (failure != null) {
              system.log().warning("No session for offsets yet: {}", failure);
            }
          });
    }
  }

  static class OrderProjections {
    private static final int RANGES = 4;

    static void run(
        ActorSystem<?> system,
        java.util.function.Function<
                Pair<Integer, Integer>, Projection<EventEnvelope<RecordedEvent>>>
            projection) {
      List<Pair<Integer, Integer>> ranges =
          EventSourcedProvider.sliceRanges(system, HoldfastReadJournal.IDENTIFIER, RANGES);
      ShardedDaemonProcess.get(system)
          .init(
              ProjectionBehavior.Command.class,
              "orders",
              RANGES,
              range -> ProjectionBehavior.create(projection.apply(ranges.get(range))),
              ProjectionBehavior.stopMessage());
    }
  }

  static class Rescaling {
    static FeedOffset merged(Map<SliceRange, Optional<Offset>> stored, FeedOffset firstBegin) {
      Map<SliceRange, Offset> offsets = new HashMap<>();
      stored.forEach((slices, offset) -> offsets.put(slices, offset.orElse(firstBegin)));
      return FeedOffset.merge(offsets);
    }

    static SourceProvider<Offset, EventEnvelope<RecordedEvent>> events(
        ActorSystem<?> system, Pair<Integer, Integer> slices, FeedOffset merged) {
      return SourceProviders.beginningAt(merged, Orders.events(system, slices));
    }
  }

  /** Fails after it has written: the transaction takes that back. */
  private static final class FailingCounter extends OrderCounter {
    @Override
    public void process(H2Session session, EventEnvelope<RecordedEvent> event) throws Exception {
      super.process(session, event);
      failSometimes();
    }
  }

  /** Keeps the last version of each order: handled twice, it is the same. */
  private static final class LastVersions extends Handler<EventEnvelope<RecordedEvent>> {
    @Override
    public CompletionStage<Done> process(EventEnvelope<RecordedEvent> event) {
      SEEN.merge(event.persistenceId(), event.sequenceNr(), Math::max);
      failSometimes();
      return completedFuture(Done.getInstance());
    }
  }

  private static void failSometimes() {
    if (HANDLED.incrementAndGet() % 37 == 0) {
      throw new IllegalStateException("this handler fails with every 37th event");
    }
  }

  private static void countOnce(ActorSystem<?> system) {
    OrderProjections.run(
        system, slices -> ExactlyOnce.projection(system, slices, FailingCounter::new));
  }

  private static int append(EventStore store, int round) {
    IntStream.range(0, STREAMS)
        .mapToObj(i ->
            store.appendBatch(
                AppendBatchInput.of(
                    "Order|" + i, List.of(NewEvent.of("Placed", round), NewEvent.of("Paid", 1)))))
        .toList()
        .forEach(appended -> get(appended));
    return 2 * STREAMS;
  }

  private static void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(H2Session.DATABASE);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static void createOffsetTable(ActorSystem<?> system) throws SQLException {
    get(JdbcProjection.createTablesIfNotExists(H2Session::new, system));
    execute("ALTER TABLE \"pekko_projection_offset_store\" ALTER COLUMN \"manifest\" VARCHAR(100)");
    execute(
        "ALTER TABLE \"pekko_projection_offset_store\" ALTER COLUMN \"current_offset\""
            + " VARCHAR(10000)");
  }

  private static List<String> handled() throws SQLException {
    List<String> handled = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(H2Session.DATABASE);
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery("SELECT stream, version FROM handled ORDER BY id")) {
      while (rows.next()) {
        handled.add(rows.getString(1) + ":" + rows.getLong(2));
      }
    }
    return handled;
  }

  @Test
  @Tag("slow")
  void handlesEachEventExactlyOnceWithAnOffsetInTheSameTransaction() throws Exception {
    execute(
        "CREATE TABLE handled (id BIGINT AUTO_INCREMENT PRIMARY KEY, stream VARCHAR(100), version"
            + " BIGINT, part INT)");
    int events = 0;
    try (TestCluster cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 2, SETTINGS)) {
      ActorSystem<?> first = cluster.node(0).system();
      createOffsetTable(first);
      events += append(cluster.store(0), 1);
      countOnce(first);
      countOnce(cluster.node(1).system());
      for (int round = 2; round <= 5; round++) {
        events += append(cluster.store(0), round);
        if (round == 3) {
          cluster.leave(cluster.node(1));
        }
      }
      int all = events;
      await().until(() -> handled().size() >= all);
    }
    List<String> handled = handled();
    assertThat(handled).doesNotHaveDuplicates().hasSize(events);
    for (int i = 0; i < STREAMS; i++) {
      String stream = "Order|" + i + ":";
      assertThat(handled.stream().filter(event -> event.startsWith(stream)))
          .containsExactlyElementsOf(
              IntStream.rangeClosed(1, events / STREAMS).mapToObj(v -> stream + v).toList());
    }
  }

  /** Remembers the orders that a projection has handled. */
  private static final class PlacedOrders
      extends JdbcHandler<EventEnvelope<StreamDomainEvent<OrderEvent>>, H2Session> {
    static final Queue<OrderEvent> PLACED = new ConcurrentLinkedQueue<>();

    @Override
    public void process(H2Session session, EventEnvelope<StreamDomainEvent<OrderEvent>> envelope) {
      PLACED.add(TypedOrders.event(envelope));
    }
  }

  @Test
  void handsOverEventsWithTheirTypesAndChangesItsRanges() throws Exception {
    try (TestCluster cluster =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            1,
            SETTINGS,
            builder -> builder.serializer(JsonEventSerializer.of(OrderEvent.class)))) {
      ActorSystem<?> system = cluster.node(0).system();
      createOffsetTable(system);
      TypedStreams<OrderEvent> orders = cluster.store(0).streams("Order", OrderEvent.class);
      List<OrderEvent> placed = new ArrayList<>();
      // The second projection continues where the first one has ended.
      for (int run = 1; run <= 2; run++) {
        OrderPlaced order = new OrderPlaced("book", run);
        get(orders.append("17", order));
        placed.add(order);
        ActorRef<ProjectionBehavior.Command> projection =
            system.systemActorOf(
                ProjectionBehavior.create(
                    JdbcProjection.exactlyOnce(
                        ProjectionId.of("typed-orders", "all"),
                        TypedOrders.events(orders, FeedFilter.sliceRanges(1).get(0)),
                        H2Session::new,
                        PlacedOrders::new,
                        system)),
                "typed-orders-" + run,
                Props.empty());
        await().until(() -> PlacedOrders.PLACED.size() == placed.size());
        get(
            Patterns.gracefulStop(
                Adapter.toClassic(projection), Patience.LIMIT, ProjectionBehavior.stopMessage()));
      }
      assertThat(PlacedOrders.PLACED).containsExactlyElementsOf(placed);
      changesTheNumberOfRanges(cluster.store(0), system);
    }
  }

  private static JsonEvent placed(JsonEvent event) {
    return new JsonEvent("OrderPlaced", 1, event.payload());
  }

  @Test
  void continuesAfterEachPartAndAfterAnEventOfAnotherType() {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "parts");
    EventStore store =
        InMemoryEventStore.builder()
            .serializer(
                JsonEventSerializer.lossless()
                    .register(OrderPlaced.class)
                    .upcaster(
                        "Twice",
                        1,
                        Set.of("OrderPlaced"),
                        event -> List.of(placed(event), placed(event)))
                    .build())
            .start();
    get(store.append(AppendEventInput.of("Order|1", new OrderPlaced("map", 1))));
    get(
        store.append(
            AppendEventInput.of("Order|1", "Twice", Map.of("item", "map", "quantity", 2))));
    SourceProvider<Offset, EventEnvelope<StreamDomainEvent<OrderEvent>>> events =
        TypedOrders.events(
            store.streams("Order", OrderEvent.class), FeedFilter.sliceRanges(1).get(0));
    List<EventEnvelope<StreamDomainEvent<OrderEvent>>> read =
        get(
            get(events.source(() -> completedFuture(Optional.empty())))
                .take(3)
                .runWith(Sink.seq(), system));
    assertThat(read).extracting(EventEnvelope::sequenceNr).containsExactly(1L, 2L, 2L);
    assertThat(read).map(HoldfastReadJournal::partOf).containsExactly(0, 0, 1);
    assertThat(get(next(events, read.get(1).offset(), system)).event())
        .isEqualTo(read.get(2).event());

    get(store.append(AppendEventInput.of("Order|1", "Unknown", Map.of())));
    get(store.append(AppendEventInput.of("Order|1", new OrderPlaced("map", 3))));
    UnreadableEventException other =
        failure(next(events, read.get(2).offset(), system), UnreadableEventException.class);
    assertThat(get(next(events, other.offset().orElseThrow(), system)).sequenceNr()).isEqualTo(4);
    Stages.end(system);
  }

  private static <E> CompletionStage<E> next(
      SourceProvider<Offset, E> events, Offset stored, ActorSystem<?> system) {
    return get(events.source(() -> completedFuture(Optional.of(stored))))
        .runWith(Sink.head(), system);
  }

  /**
   * Begins with the streams, stops half-way, and goes from two ranges to four, and then to one.
   * Only events that are written while the streams are read may come twice.
   */
  private static void changesTheNumberOfRanges(EventStore store, ActorSystem<?> system) {
    FeedFilter orders = FeedFilter.all().entityType("Order");
    IntStream.rangeClosed(1, 10).forEach(round -> append(store, round));
    FeedOffset from = get(store.findOffset(FeedOffset.streamsFirst()));
    for (int i = 0; i < STREAMS; i++) {
      get(store.append(AppendEventInput.of("Order|" + i, "Late", 1)));
    }
    List<String> all =
        get(
            store
                .readAll(orders, FeedOffset.beginning())
                .map(item -> item.event().id())
                .runWith(Sink.seq(), system));
    List<EventData> handled = new ArrayList<>();
    for (int ranges : List.of(2, 4)) {
      Map<SliceRange, Optional<Offset>> stored = new HashMap<>();
      for (SliceRange slices : FeedFilter.sliceRanges(ranges)) {
        FeedFilter range = orders.slices(slices.min(), slices.max());
        int half = get(store.readAll(range, from).runWith(Sink.seq(), system)).size() / 2;
        stored.put(slices, run(system, slices, from, half, handled));
      }
      from = Rescaling.merged(stored, from);
    }
    int rest = get(store.readAll(orders, from).runWith(Sink.seq(), system)).size();
    run(system, FeedFilter.sliceRanges(1).get(0), from, rest, handled);
    assertThat(handled).map(EventData::id).containsAll(all);
    assertThat(handled).filteredOn(event -> !event.type().equals("Late")).doesNotHaveDuplicates();
  }

  private static Optional<Offset> run(
      ActorSystem<?> system,
      SliceRange slices,
      FeedOffset from,
      int count,
      List<EventData> handled) {
    List<EventEnvelope<RecordedEvent>> read =
        get(
            get(Rescaling.events(system, Pair.create(slices.min(), slices.max()), from)
                    .source(() -> completedFuture(Optional.empty())))
                .take(count)
                .runWith(Sink.seq(), system));
    read.forEach(envelope -> handled.add(envelope.event().data()));
    return read.stream().reduce((before, last) -> last).map(EventEnvelope::offset);
  }

  /** As the queries do, from which a projection may have been moved here. */
  @Test
  void takesStoredOffsetsThatMeanSomethingInTheFeed() {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "stored");
    EventStore store = InMemoryEventStore.of(OrderEvent.class);
    get(store.append(AppendEventInput.of("Order|1", new OrderPlaced("map", 1))));
    SourceProvider<Offset, EventEnvelope<StreamDomainEvent<OrderEvent>>> events =
        TypedOrders.events(
            store.streams("Order", OrderEvent.class), FeedFilter.sliceRanges(1).get(0));
    for (Offset known : List.of(Offset.noOffset(), Offset.timestamp(Instant.EPOCH))) {
      assertThat(
              get(
                  get(events.source(() -> completedFuture(Optional.of(known))))
                      .runWith(Sink.head(), system)))
          .extracting(EventEnvelope::persistenceId)
          .isEqualTo("Order|1");
    }
    assertThat(
            failure(
                events.source(() -> completedFuture(Optional.of(Offset.sequence(5)))),
                IllegalArgumentException.class))
        .hasMessageContainingAll("Sequence(5)", "FeedOffset");
    Stages.end(system);
  }

  @Test
  @Tag("slow")
  void keepsOffsetsInCassandra() {
    SEEN.clear();
    Map<String, Long> expected = new TreeMap<>();
    IntStream.range(0, STREAMS).forEach(i -> expected.put("Order|" + i, 4L));
    try (TestCluster cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, SETTINGS)) {
      ActorSystem<?> system = cluster.node(0).system();
      get(CassandraProjection.createTablesIfNotExists(system));
      append(cluster.store(0), 1);
      RunningOrders.start(system, LastVersions::new);
      append(cluster.store(0), 2);
      await().until(() -> Map.copyOf(SEEN).equals(expected));
      Set<String> offsets = ConcurrentHashMap.newKeySet();
      await()
          .until(() -> {
            CASSANDRA
                .session()
                .execute(
                    "SELECT manifest FROM %s.offset_store"
                        .formatted(
                            system
                                .settings()
                                .config()
                                .getString("pekko.projection.cassandra.offset-store.keyspace")))
                .forEach(row -> offsets.add(row.getString(0)));
            return !offsets.isEmpty();
          });
      assertThat(offsets).allMatch(manifest -> manifest.contains("774600202"));
    }
  }

  /** Ends one connection when the driver asks for the nodes, which it does after connecting. */
  private static final class FirstQueryFails implements TcpRelay.Pump {
    private final AtomicBoolean hasFailed = new AtomicBoolean();

    @Override
    public void run(InputStream from, OutputStream to) throws IOException {
      byte[] bytes = new byte[8_192];
      for (int count = from.read(bytes); count >= 0; count = from.read(bytes)) {
        String text = new String(bytes, 0, count, StandardCharsets.ISO_8859_1);
        if (text.contains("SELECT * FROM system.local") && !hasFailed.getAndSet(true)) {
          return;
        }
        to.write(bytes, 0, count);
      }
    }
  }

  private static CompletionStage<CqlSession> sessionOfOffsets(ActorSystem<?> system) {
    return CassandraSessionRegistry.get(system)
        .sessionFor("pekko.projection.cassandra.session-config")
        .underlying();
  }

  private static void whenTheFirstQueryFails(Class<?> provider, Consumer<ActorSystem<?>> test) {
    FirstQueryFails requests = new FirstQueryFails();
    try (TcpRelay relay =
        TcpRelay.start(
            CASSANDRA.contactPoint(),
            () -> new TcpRelay.Connection(requests, InputStream::transferTo))) {
      Config config =
          ConfigFactory.parseString(
                  """
                  pekko.projection.cassandra.session-config.session-provider = "%s"
                  datastax-java-driver {
                    basic.contact-points = ["127.0.0.1:%s"]
                    advanced { reconnect-on-init = true, metadata.schema.enabled = false }
                  }
                  """
                      .formatted(provider.getName(), relay.port()))
              .withFallback(TestConfig.PATIENT)
              .withFallback(CASSANDRA.config())
              .withFallback(ConfigFactory.load());
      ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "offsets", config);
      try {
        test.accept(system);
      } finally {
        Stages.end(system);
      }
      assertThat(requests.hasFailed).isTrue();
    }
  }

  /** If this fails, Pekko has learned to try again, and the guide can do without its provider. */
  @Test
  @Tag("slow")
  void pekkoKeepsASessionThatHasFailed() {
    whenTheFirstQueryFails(
        DefaultSessionProvider.class,
        system -> {
          DriverException first = failure(sessionOfOffsets(system), DriverException.class);
          assertThat(failure(sessionOfOffsets(system), DriverException.class)).isSameAs(first);
        });
  }

  @Test
  @Tag("slow")
  void theProviderOfTheGuideOpensTheSessionAfterAFailure() {
    whenTheFirstQueryFails(
        RetryingSessionProvider.class,
        system -> assertThat(get(sessionOfOffsets(system)).isClosed()).isFalse());
  }

  @Test
  void standsInTheGuide() {
    Guide.assertStandsIn(
        "guide/projections.md",
        RunningOrders.class,
        TypedOrders.class,
        RetryingSessionProvider.class);
  }
}
