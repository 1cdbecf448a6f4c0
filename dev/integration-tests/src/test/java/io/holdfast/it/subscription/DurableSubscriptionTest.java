// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedEventHandler;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.eventstore.subscription.SubscriptionStatus;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ForeignOffsetException;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.subscriptionstore.CassandraSubscriptions;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.OrderCounts;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.Tombstones;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Durable subscriptions on two nodes, and the example of {@code docs/guide/feed.md}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class DurableSubscriptionTest
    implements AwaitHandledContract, RescaleContract, FailureContract, ProgressContract {
  interface View {
    CompletionStage<Void> update(StreamDomainEvent<?> event);
  }

  static class OrderList {
    static DurableSubscription start(EventStore store, View view) {
      return DurableSubscription.named("order-list")
          .filter(FeedFilter.all().entityType("Order"))
          .instances(4)
          .start(store, event -> view.update(event.event()));
    }
  }

  static class NewOrderList {
    /** Completes when the new list has all events that were stored when this method was called. */
    static CompletionStage<DurableSubscription> build(EventStore store, View newList) {
      DurableSubscription subscription =
          DurableSubscription.named("order-list-2")
              .filter(FeedFilter.all().entityType("Order"))
              .from(FeedOffset.beginning())
              .instances(4)
              .start(store, event -> newList.update(event.event()));
      return subscription.awaitCaughtUp(Duration.ofHours(12)).thenApply(done -> subscription);
    }
  }

  interface SearchIndex {
    CompletionStage<Void> add(List<FeedEvent> events);
  }

  static class OrderSearch {
    static DurableSubscription start(EventStore store, SearchIndex index) {
      return DurableSubscription.named("order-search")
          .startInBatches(store, 500, events -> index.add(events));
    }
  }

  static class Checkout {
    static CompletionStage<Void> placeAndShow(
        EventStore store, DurableSubscription orderList, String orderId) {
      return store
          .append(AppendEventInput.of(orderId, "OrderPlaced", Map.of("item", "book")))
          .thenCompose(placed -> orderList.awaitHandled(placed, Duration.ofSeconds(5)));
    }
  }

  record Counted(int value) {}

  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int CHECKPOINT_EVENTS = 5;

  private static final String SETTINGS =
      """
      holdfast.journal.feed = on
      holdfast.subscription {
        checkpoint-events = %s
        checkpoint-interval = 200 ms
        poll-interval = 100 ms
        heartbeat-interval = 1 s
        max-attempts = 3
        min-backoff = 10 ms
        max-backoff = 50 ms
      }
      pekko.cluster.sharded-daemon-process.keep-alive-interval = 1 s
      """
          .formatted(CHECKPOINT_EVENTS);

  private final String keyspace = CASSANDRA.newKeyspaceName();
  private TestCluster cluster;

  @BeforeAll
  void start() {
    cluster = cluster(keyspace, 2, SETTINGS);
  }

  private static TestCluster cluster(String keyspace, int nodes, String settings) {
    return TestCluster.start(
        CASSANDRA,
        keyspace,
        nodes,
        settings,
        builder ->
            builder.serializer(JsonEventSerializer.lossless().register(Counted.class).build()));
  }

  /** Subscriptions end only with their nodes, and would poll and read during all later tests. */
  @AfterEach
  void stopSubscriptions() {
    for (int node = 0; node < 2; node++) {
      ActorSystem<?> system = cluster.node(node).system();
      system
          .classicSystem()
          .actorSelection("/system/*:instances")
          .tell(PoisonPill.getInstance(), ActorRef.noSender());
    }
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static ConditionFactory eventually() {
    return await().pollInterval(Duration.ofMillis(50));
  }

  @Override
  public EventStore eventStore() {
    return cluster.store(0);
  }

  /** The subscription that it returns belongs to one node, and its instances run on both. */
  @Override
  public DurableSubscription startSubscription(
      DurableSubscriptionBuilder subscription, FeedEventHandler handler) {
    subscription.start(cluster.store(0), handler);
    return get(subscription.start(cluster.store(1), handler).started());
  }

  @Override
  public List<DurableSubscription> startEverywhere(
      BiFunction<ActorSystem<?>, EventStore, DurableSubscription> start) {
    return Stream.of(cluster.node(0), cluster.node(1))
        .map(node -> get(start.apply(node.system(), node.store()).started()))
        .toList();
  }

  /** A category, and name of a subscription, that nothing else uses. */
  private static String unique() {
    return "c" + UUID.randomUUID().toString().replace("-", "");
  }

  private static DurableSubscriptionBuilder of(String category) {
    return DurableSubscription.named(category).filter(FeedFilter.all().category(category));
  }

  private static DurableSubscription on(
      TestCluster.Node node, DurableSubscriptionBuilder builder, Handled handled) {
    return builder.start(node.store(), event -> handled.update(event.event()));
  }

  /** Starts it on both nodes. */
  private DurableSubscription started(DurableSubscriptionBuilder builder, Handled handled) {
    on(cluster.node(1), builder, handled);
    return get(on(cluster.node(0), builder, handled).started());
  }

  private static void append(EventStore store, String stream, int count) {
    get(
        store.appendBatch(
            AppendBatchInput.of(
                stream,
                IntStream.range(0, count).mapToObj(i -> NewEvent.of(new Counted(i))).toList())));
  }

  private static List<String> events(String stream, long from, long to) {
    return LongStream.rangeClosed(from, to).mapToObj(i -> Handled.name(stream, i)).toList();
  }

  private static List<InstanceStatus> instances(DurableSubscription subscription) {
    return get(subscription.status()).instances();
  }

  private static void awaitAll(
      DurableSubscription subscription, Predicate<InstanceStatus> condition) {
    eventually().until(() -> instances(subscription).stream().allMatch(condition));
  }

  @Test
  void isStartedAndAsked() {
    EventStore store = cluster.store(0);
    Handled view = new Handled();
    append(store, "Order|1", 3);

    DurableSubscription orders = get(OrderList.start(store, view).started());

    CompletionStage<SubscriptionStatus> status = orders.status();
    CompletionStage<ReplayedEvents> replayed = orders.replayParked();

    get(orders.pause());
    awaitAll(orders, instance -> instance.state() == State.PAUSED);
    get(view.clear());
    get(orders.reset(FeedOffset.beginning()));
    get(orders.resume());
    assertThat(get(replayed)).isEqualTo(new ReplayedEvents(0, 0, 0));
    assertThat(get(status).instances()).hasSize(4);
    eventually().until(() -> view.once().equals(Set.copyOf(events("Order|1", 1, 3))));
    // On a busy machine, the list may need longer than the example waits.
    get(
        Checkout.placeAndShow(store, orders, "Order|2")
            .exceptionallyCompose(late -> orders.awaitHandled("Order|2", 1, Patience.LIMIT)));
    assertThat(view.once()).contains(Handled.name("Order|2", 1));

    Handled index = new Handled();
    DurableSubscription search =
        OrderSearch.start(
            store,
            events -> {
              events.forEach(event -> index.update(event.event()));
              return CompletableFuture.completedFuture(null);
            });
    get(search.awaitHandled("Order|1", 3, Patience.LIMIT));
    assertThat(index.ofStream("Order|1")).containsExactlyElementsOf(events("Order|1", 1, 3));
    awaitAll(
        orders,
        instance ->
            instance.state() == State.RUNNING
                && instance.lag().events() == 0
                && instance.lag().time().isZero());
  }

  /** One subscription handles each event at least once, the other exactly once. */
  @Test
  void handlesEveryEventThoughANodeLeaves() throws Exception {
    String category = unique();
    Handled handled = new Handled();
    TestCluster.Node third = cluster.addNode();
    DurableSubscription subscription = started(of(category).instances(4), handled);
    on(third, of(category).instances(4), handled);
    OrderCounts counts = TransactionalSubscriptionTest.newCounts(category);
    DurableSubscriptionBuilder counting =
        DurableSubscription.named(category + "-counts")
            .filter(FeedFilter.all().category(category))
            .instances(4);
    counting.startInTransactions(third.store(), 5, counts);
    counting.startInTransactions(cluster.store(1), 5, counts);
    DurableSubscription counted = counting.startInTransactions(cluster.store(0), 5, counts);
    List<String> streams = IntStream.range(0, 16).mapToObj(i -> category + "-" + i).toList();
    streams.forEach(stream -> append(cluster.store(0), stream, 3));
    eventually().until(() -> handled.once().size() > 8);
    streams.forEach(stream -> append(third.store(), stream, 3));
    cluster.leave(third);
    streams.forEach(stream -> append(cluster.store(1), stream, 3));

    for (String stream : streams) {
      get(subscription.awaitHandled(stream, 9, Patience.LIMIT));
    }
    assertThat(handled.once()).hasSize(16 * 9);
    for (String stream : streams) {
      get(counted.awaitHandled(stream, 9, Patience.LIMIT));
    }
    assertThat(TransactionalSubscriptionTest.events(category))
        .containsOnlyKeys(streams)
        .allSatisfy((stream, events) -> assertThat(events).isEqualTo(9));
    for (String stream : streams) {
      assertThat(handled.ofStream(stream)).containsExactlyElementsOf(events(stream, 1, 9));
    }
    awaitAll(subscription, instance -> instance.lag().events() == 0);
  }

  /**
   * The handler appends while its node stops. The next start names the number from before a
   * rescaling.
   */
  @Test
  void finishesItsEventBeforeTheStreamsStop() {
    String ownKeyspace = KEYSPACES.empty();
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> stopping = new CompletableFuture<>();
    try (TestCluster first = cluster(ownKeyspace, 1, SETTINGS)) {
      EventStore store = first.store(0);
      ActorSystem<?> system = first.node(0).system();
      CoordinatedShutdown.get(system)
          .addTask(
              CoordinatedShutdown.PhaseServiceRequestsDone(),
              "notice",
              () -> {
                stopping.completeOnTimeout(null, 500, TimeUnit.MILLISECONDS);
                return CompletableFuture.completedFuture(Done.getInstance());
              });
      DurableSubscription subscription =
          of("count")
              .start(
                  store,
                  event -> {
                    begun.complete(null);
                    return stopping.thenCompose(late ->
                        store.append(AppendEventInput.of("mail-1", NewEvent.of(new Counted(1)))));
                  });
      get(subscription.rescale(2));
      append(store, "count-1", 1);
      get(begun);
    }
    try (TestCluster second = cluster(ownKeyspace, 1, SETTINGS)) {
      Handled again = new Handled();
      DurableSubscription subscription = on(second.node(0), of("count"), again);
      get(subscription.awaitCaughtUp(Patience.LIMIT));
      assertThat(get(second.store(0).getStreamVersion("mail-1"))).isEqualTo(1);
      assertThat(again.all()).isEmpty();
      assertThat(instances(subscription)).hasSize(2);
    }
  }

  @Test
  void parksWhatTheHandlerFailsAt() {
    String category = unique();
    String stream = category + "-1";
    Handled handled = new Handled();
    handled.refuse(Handled.name(stream, 2));
    handled.refuse(Handled.name(stream, 4));
    append(cluster.store(0), stream, 5);
    DurableSubscription subscription =
        started(of(category).onFailure(FailurePolicy.parkEvent()), handled);

    eventually().until(() -> handled.ofStream(stream).size() == 3);
    List<ParkedEvent> parked = get(subscription.parked());
    assertThat(parked).extracting(ParkedEvent::version).containsExactly(2L, 4L);
    assertThat(parked)
        .allSatisfy(event -> {
          assertThat(event.streamId()).isEqualTo(stream);
          assertThat(event.attempts()).isEqualTo(3);
          assertThat(event.error()).contains("no taste for " + stream);
        });
    assertThat(instances(subscription).get(0).parkedEvents()).hasValue(2);

    handled.accept(Handled.name(stream, 2));
    assertThat(get(subscription.replayParked(List.of(parked.get(1)))))
        .isEqualTo(new ReplayedEvents(0, 0, 1));
    assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(1, 0, 1));
    assertThat(handled.ofStream(stream)).last().isEqualTo(Handled.name(stream, 2));
    assertThat(get(subscription.parked())).containsExactly(parked.get(1));

    get(subscription.discardParked(parked.get(1)));
    assertThat(get(subscription.parked())).isEmpty();
  }

  private static final class Speechless extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new IllegalStateException("no words");
    }
  }

  /** The text of a failure goes to Cassandra, which takes Unicode alone. */
  @Test
  void parksAnEventWhateverTheFailureSays() {
    String category = unique();
    // One of the two has an emoji across the end of what is kept.
    List<RuntimeException> failures =
        List.of(
            new IllegalStateException("\uD83D\uDE00".repeat(1_000)),
            new IllegalStateException("x" + "\uD83D\uDE00".repeat(1_000)),
            new IllegalStateException("half \uD83D of one"),
            new Speechless());
    append(cluster.store(0), category + "-1", failures.size());
    DurableSubscription subscription =
        of(category)
            .onFailure(FailurePolicy.parkEvent())
            .start(
                cluster.store(0),
                event -> {
                  throw failures.get((int) event.event().version() - 1);
                });

    get(subscription.started());
    eventually().until(() -> get(subscription.parked()).size() == failures.size());
    assertThat(get(subscription.parked()))
        .extracting(ParkedEvent::error)
        .satisfiesExactly(
            even -> assertThat(even).endsWith("\uD83D\uDE00").hasSizeBetween(999, 1_000),
            odd -> assertThat(odd).endsWith("\uD83D\uDE00").hasSizeBetween(999, 1_000),
            half -> assertThat(half).endsWith("half ? of one"),
            speechless -> assertThat(speechless).contains(Speechless.class.getName()));
    assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(0, 0, 4));
  }

  @Test
  @Tag("feed")
  void saysHowItDoesAfterMoreParkedEventsWereRemovedThanCassandraPasses() {
    String category = unique();
    DurableSubscription subscription =
        started(of(category).onFailure(FailurePolicy.parkEvent()), new Handled());
    PreparedStatement delete =
        CASSANDRA
            .session()
            .prepare(
                "DELETE FROM %s.parked_events USING TIMESTAMP 2 WHERE name = ? AND instance = 0 AND stream_id = 'gone' AND version = ? AND generation = ?"
                    .formatted(keyspace));
    UUID generation = Uuids.timeBased();
    Tombstones.leave(CASSANDRA, 1, 101_000, version -> delete.bind(category, version, generation));
    awaitAll(subscription, instance -> instance.state() == State.RUNNING);
    assertThat(instances(subscription).get(0).parkedEvents()).isEmpty();
    assertThat(failure(subscription.parked(), UnavailableException.class))
        .hasMessageContainingAll(category, "tombstone_failure_threshold", "gc_grace_seconds");
  }

  @Test
  void removesParkedEventsThatAreGone() {
    String category = unique();
    String stream = category + "-1";
    Handled handled = new Handled();
    handled.refuse(Handled.name(stream, 1));
    append(cluster.store(0), stream, 2);
    DurableSubscription subscription =
        started(of(category).onFailure(FailurePolicy.parkEvent()), handled);
    eventually().until(() -> handled.once().contains(Handled.name(stream, 2)));
    awaitAll(
        subscription,
        instance ->
            instance.state() == State.RUNNING
                && instance.attempts() == 0
                && instance.parkedEvents().equals(OptionalLong.of(1)));
    get(cluster.store(1).deleteStream(stream, ExpectedVersion.any()));
    assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(0, 1, 0));
  }

  @Test
  void pausesGoesOnAndBeginsAnew() {
    String category = unique();
    String stream = category + "-1";
    Handled handled = new Handled();
    append(cluster.store(0), stream, 3);
    DurableSubscription subscription = started(of(category).instances(2), handled);
    eventually().until(() -> handled.all().size() == 3);

    get(subscription.pause());
    awaitAll(subscription, instance -> instance.state() == State.PAUSED);
    assertThat(get(subscription.status()).paused()).isTrue();
    append(cluster.store(1), stream, 4);
    InstanceStatus behind =
        instances(subscription).stream()
            .filter(instance -> instance.lag().events() > 0)
            .findFirst()
            .orElseThrow();
    assertThat(behind.lag().events()).isEqualTo(4);
    assertThat(behind.lag().atLeast()).isFalse();
    assertThat(handled.all()).hasSize(3);

    get(subscription.reset(FeedOffset.beginning()));
    assertThat(instances(subscription).stream().mapToInt(i -> i.lag().events()).sum()).isEqualTo(7);
    get(handled.clear());
    get(subscription.resume());
    eventually().until(() -> handled.all().size() == 7);
    assertThat(handled.all()).containsExactlyElementsOf(events(stream, 1, 7));

    get(handled.clear());
    get(subscription.reset(FeedOffset.beginning()));
    eventually().until(() -> handled.all().size() == 7);
    awaitAll(subscription, instance -> instance.lag().events() == 0);
    assertThat(handled.all()).containsExactlyElementsOf(events(stream, 1, 7));
  }

  @Test
  void replacesAReadModelWhileItIsUsed() {
    String ownKeyspace = KEYSPACES.empty();
    try (TestCluster own = cluster(ownKeyspace, 1, SETTINGS)) {
      EventStore store = own.store(0);
      Handled oldList = new Handled();
      DurableSubscription old = OrderList.start(store, oldList);
      append(store, "Order|1", 20);
      get(old.awaitCaughtUp(Patience.LIMIT));
      assertThat(oldList.once()).hasSize(20);

      Handled newList = new Handled();
      CompletionStage<DurableSubscription> built = NewOrderList.build(store, newList);
      append(store, "Order|2", 5);
      DurableSubscription replacement = get(built);
      assertThat(newList.ofStream("Order|1")).containsExactlyElementsOf(events("Order|1", 1, 20));
      get(replacement.awaitHandled("Order|2", 5, Patience.LIMIT));
      get(old.awaitHandled("Order|2", 5, Patience.LIMIT));
      assertThat(newList.once()).isEqualTo(oldList.once());
    }
    // No node runs the old subscription any more. Its name may be used again.
    CASSANDRA
        .session()
        .execute(
            "DELETE FROM %s.subscriptions WHERE name = 'order-list' IF EXISTS"
                .formatted(ownKeyspace));
    for (int instance = 0; instance < 4; instance++) {
      CASSANDRA
          .session()
          .execute(
              "DELETE FROM %s.subscription_instances WHERE name = 'order-list' AND instance = %s IF EXISTS"
                  .formatted(ownKeyspace, instance));
    }
    try (TestCluster next = cluster(ownKeyspace, 1, SETTINGS)) {
      Handled anew = new Handled();
      get(OrderList.start(next.store(0), anew).awaitCaughtUp(Patience.LIMIT));
      assertThat(anew.once()).hasSize(25);
    }
  }

  @Test
  void beginsAtNowOnce() {
    String category = unique();
    String stream = category + "-1";
    Handled handled = new Handled();
    append(cluster.store(0), stream, 3);
    DurableSubscription subscription =
        started(
            DurableSubscription.named(category + " / für Ärger")
                .filter(FeedFilter.all().category(category))
                .from(FeedOffset.now()),
            handled);
    get(subscription.pause());
    awaitAll(subscription, instance -> instance.state() == State.PAUSED);
    // Nothing was handled yet, but the place is kept since the start.
    append(cluster.store(0), stream, 2);
    get(subscription.resume());
    eventually().until(() -> handled.all().size() == 2);
    assertThat(handled.all()).containsExactlyElementsOf(events(stream, 4, 5));
  }

  /** Reads like the store of the nodes, but not the payloads that it is told. */
  private static final class Picky implements EventSerializer {
    private final EventSerializer serializer =
        JsonEventSerializer.lossless().register(Counted.class).build();
    private final Set<Integer> refused = ConcurrentHashMap.newKeySet();

    @Override
    public Optional<String> typeOf(Object payload) {
      return serializer.typeOf(payload);
    }

    @Override
    public SerializedPayload serialize(String type, Object payload) {
      return serializer.serialize(type, payload);
    }

    @Override
    public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
      List<TypedPayload> read = serializer.deserialize(type, payload);
      if (refused.contains(((Counted) read.get(0).payload()).value())) {
        throw new SerializationException("no key for " + payload.bytes().utf8String());
      }
      return read;
    }
  }

  private static void appendValues(EventStore store, String stream, int... values) {
    for (int value : values) {
      get(store.append(AppendEventInput.of(stream, NewEvent.of(new Counted(value)))));
    }
  }

  @Test
  void parksWhatCannotBeRead() {
    String category = unique();
    String stream = category + "-1";
    Picky serializer = new Picky();
    serializer.refused.addAll(List.of(2, 3, 6));
    EventStore store = EventStore.builder(cluster.node(0).system()).serializer(serializer).start();
    appendValues(store, stream, 1, 2, 3, 4, 5, 6);
    Handled handled = new Handled();
    // Beside an event that the handler fails at, whose failure must not be lost with the source's.
    handled.refuse(Handled.name(stream, 1));
    DurableSubscription subscription =
        of(category)
            .onFailure(FailurePolicy.parkEvent())
            .start(store, event -> handled.update(event.event()));

    get(subscription.started());
    eventually().until(() -> get(subscription.parked()).size() == 4);
    assertThat(handled.all()).containsExactlyElementsOf(events(stream, 4, 5));
    List<ParkedEvent> parked = get(subscription.parked());
    assertThat(parked).extracting(ParkedEvent::version).containsExactly(1L, 2L, 3L, 6L);
    assertThat(parked).extracting(ParkedEvent::attempts).containsOnly(3);
    assertThat(parked.get(1).error())
        .contains("event 2 of stream '" + stream + "' (type 'Counted') cannot be read", "no key");
    appendValues(store, stream, 7);
    eventually().until(() -> handled.once().contains(Handled.name(stream, 7)));
    awaitAll(
        subscription,
        instance ->
            instance.state() == State.RUNNING
                && instance.parkedEvents().equals(OptionalLong.of(4))
                && instance.lag().events() == 0);

    handled.accept(Handled.name(stream, 1));
    serializer.refused.remove(2);
    assertThat(get(subscription.replayParked())).isEqualTo(new ReplayedEvents(2, 0, 2));
    assertThat(get(subscription.parked())).extracting(ParkedEvent::version).containsExactly(3L, 6L);
    assertThat(handled.once()).contains(Handled.name(stream, 1), Handled.name(stream, 2));
  }

  /** Somebody who reads without a subscription can pass over what cannot be read. */
  @Test
  void saysWhereTheFeedGoesOnAfterWhatCannotBeRead() {
    String category = unique();
    Picky serializer = new Picky();
    serializer.refused.add(2);
    EventStore store = EventStore.builder(cluster.node(0).system()).serializer(serializer).start();
    appendValues(store, category + "-1", 1, 2, 3);
    FeedFilter filter = FeedFilter.all().category(category);
    UnreadableEventException unreadable =
        failure(
            store
                .readAll(filter, FeedOffset.beginning())
                .runWith(Sink.ignore(), cluster.node(0).system()),
            UnreadableEventException.class);
    assertThat(unreadable.streamId()).isEqualTo(category + "-1");
    assertThat(unreadable.version()).isEqualTo(2);
    assertThat(unreadable.type()).isEqualTo("Counted");
    assertThat(
            get(
                store
                    .readAll(filter, unreadable.offset().orElseThrow())
                    .map(event -> event.event().version())
                    .runWith(Sink.seq(), cluster.node(0).system())))
        .containsExactly(3L);
  }

  @Test
  void refusesAnotherNumberOfInstances() {
    String name = unique();
    Handled handled = new Handled();
    get(on(cluster.node(0), of(name).instances(2), handled).started());
    DurableSubscription other = on(cluster.node(1), of(name).instances(4), handled);
    CompletionStage<Throwable> refusal = other.started().handle((done, refused) -> refused);
    CompletionStage<DurableSubscription> corrected =
        refusal.thenCompose(
            refused -> on(cluster.node(1), of(name).instances(2), handled).started());
    assertThat(get(refusal))
        .isInstanceOf(RejectedException.class)
        .hasMessageContainingAll(name, "2 instances", "started with 4", "another name");
    get(corrected);
    assertThat(failure(other.pause(), RejectedException.class)).hasMessageContaining(name);
    assertThatIllegalStateException()
        .isThrownBy(() -> on(cluster.node(0), of(name).instances(2), handled))
        .withMessageContainingAll(name, "already");
  }

  @Test
  void refusesNamesAndNumbersOutOfRange() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DurableSubscription.named(""))
        .withMessageContaining("from 1 to 200");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DurableSubscription.named("x".repeat(201)))
        .withMessageContaining("201");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DurableSubscription.named("a\uD800b"))
        .withMessageContainingAll("subscription name", "surrogate");
    for (int instances : new int[] {0, -1, 3, 2_048}) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> DurableSubscription.named("x").instances(instances))
          .withMessageContainingAll("with " + instances + " instances", "divisor of 1024");
    }
  }

  @Test
  void refusesToBeginAtAnOffsetOfAnotherStore() {
    String name = unique();
    FeedOffset foreign = FeedOffset.parse("0123456789abcdef:2:1.2");
    DurableSubscription refused =
        on(cluster.node(0), DurableSubscription.named(name).from(foreign), new Handled());
    assertThat(failure(refused.started(), RejectedException.class))
        .hasMessageContainingAll(name, foreign.toString());
    String other = unique();
    DurableSubscription started = started(of(other), new Handled());
    assertThat(failure(started.reset(foreign), RejectedException.class))
        .hasCauseInstanceOf(ForeignOffsetException.class);
  }

  @Test
  void keepsNoOffsetOfAnInstanceThatWasSuperseded() {
    String name = unique();
    SubscriptionStore store = new CassandraSubscriptions(cluster.node(0).system(), "holdfast");
    UUID generation = get(store.register(name, 1, FeedOffset.beginning())).generation();
    UUID old = SubscriptionStore.newOwner();
    UUID next = SubscriptionStore.newOwner();
    assertThat(get(store.take(name, 0, old))).isEmpty();
    assertThat(get(store.checkpoint(name, 0, old, at(generation, 7)))).isTrue();
    assertThat(get(store.take(name, 0, next)).orElseThrow().offset())
        .isEqualTo(FeedPosition.inSingleLog(7));
    assertThat(get(store.checkpoint(name, 0, next, at(generation, 9)))).isTrue();
    assertThat(get(store.checkpoint(name, 0, old, at(generation, 8)))).isFalse();
    assertThat(get(store.progress(name, 0)).orElseThrow().offset())
        .isEqualTo(FeedPosition.inSingleLog(9));
  }

  private static Progress at(UUID generation, long position) {
    return new Progress(
        generation, FeedPosition.inSingleLog(position), "RUNNING", 0, null, Instant.now());
  }

  @Test
  void stopsWhenSupersededAndGoesOnInANewInstance() {
    String category = unique();
    String stream = category + "-1";
    Handled handled = new Handled();
    DurableSubscription subscription = started(of(category), handled);
    append(cluster.store(0), stream, 12);
    eventually().until(() -> handled.all().size() == 12);
    SubscriptionStore store = new CassandraSubscriptions(cluster.node(0).system(), "holdfast");
    get(store.take(category, 0, SubscriptionStore.newOwner()));
    append(cluster.store(0), stream, 1);
    // The old one stops when it keeps its offset; a new one takes the row over.
    awaitAll(subscription, instance -> instance.lag().events() == 0);
    append(cluster.store(0), stream, 1);
    eventually().until(() -> handled.once().size() == 14);
    assertThat(handled.ofStream(stream)).containsExactlyElementsOf(events(stream, 1, 14));
    assertThat(handled.all()).hasSizeLessThanOrEqualTo(14 + CHECKPOINT_EVENTS);
  }

  @Test
  void standsInTheGuide() {
    Guide.assertStandsIn("guide/feed.md", OrderList.class);
  }
}
