// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.eventstore.Blocking.await;
import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.Outcome;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.TypedEvents;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.eventstore.WriteStatus;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.ReadCounter;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.TestClock;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.AsPublisher;
import org.apache.pekko.stream.javadsl.JavaFlowSupport;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Typed streams over the store in memory, with the examples of {@code docs/guide/event-store.md}.
 * The example of {@code ClusterExampleTest} uses them with the real store.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TypedStreamsTest {
  sealed interface OrderEvent {}

  record OrderPlaced(String item, int quantity) implements OrderEvent {}

  record OrderShipped(String carrier) implements OrderEvent {}

  static class Orders {
    private final TypedStreams<OrderEvent> orders;

    Orders(EventStore store) {
      orders = store.streams("Order", OrderEvent.class);
    }

    CompletionStage<AppendBatchResult> place(String id, String item) {
      return orders.append(id, 0, new OrderPlaced(item, 1)); // 0: the stream must be new
    }

    CompletionStage<AppendBatchResult> ship(String id, String carrier) {
      return orders
          .read(id)
          .thenCompose(order -> orders.append(id, order.version(), new OrderShipped(carrier)));
    }
  }

  record Ship(String carrier) {}

  static class Order implements StreamDecider<Ship, Boolean, OrderEvent> {
    @Override
    public Boolean initialState() {
      return false; // not shipped yet
    }

    @Override
    public StatePolicy<Boolean> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<OrderEvent> decide(Ship ship, Boolean isShipped) {
      return isShipped ? List.of() : List.of(new OrderShipped(ship.carrier()));
    }

    @Override
    public Boolean evolve(Boolean isShipped, OrderEvent event) {
      return isShipped || event instanceof OrderShipped;
    }
  }

  interface Mailer {
    CompletionStage<Void> mail(StreamDomainEvent<OrderEvent> event);
  }

  static class FiveTasks {

    private final TypedStreams<OrderEvent> orders;
    private final CommandService<Ship, Boolean, OrderEvent> service;

    FiveTasks(EventStore store) {
      this.orders = store.streams("Order", OrderEvent.class);
      this.service = CommandService.of(orders, new Order());
    }

    CompletionStage<AppendBatchResult> append() {
      return orders.append("17", new OrderPlaced("book", 2));
    }

    CompletionStage<AppendBatchResult> appendAtVersion() {
      return orders.append("17", 1, new OrderShipped("bike"));
    }

    CompletionStage<Decided<Boolean, OrderEvent>> loadState() {
      return service.load("17");
    }

    CompletionStage<Decided<Boolean, OrderEvent>> decide() {
      return service.handle("17", new Ship("bike"));
    }

    DurableSubscription subscribe(Mailer mailer) {
      return DurableSubscription.named("mail").start(orders, mailer::mail);
    }
  }

  static class Shipping {
    static long ship(TypedStreams<OrderEvent> orders, String id) {
      TypedEvents<OrderEvent> order = await(orders.read(id));
      return await(orders.append(id, order.version(), new OrderShipped("bike"))).currentVersion();
    }
  }

  static class Reactive {
    static Mono<AppendBatchResult> place(TypedStreams<OrderEvent> orders) {
      return Mono.fromCompletionStage(() -> orders.append("19", 0, new OrderPlaced("pen", 3)));
    }

    static Flux<OrderEvent> follow(ActorSystem<?> system, TypedStreams<OrderEvent> orders) {
      Source<OrderEvent, NotUsed> events =
          orders
              .store()
              .subscribeAll(orders.filter(), FeedOffset.beginning())
              .map(item -> orders.typed(item.event()).payload());
      return Flux.defer(
          () -> Flux.from(events.runWith(Sink.asPublisher(AsPublisher.WITHOUT_FANOUT), system)));
    }
  }

  static class Published {
    static Flow.Publisher<OrderEvent> follow(
        ActorSystem<?> system, TypedStreams<OrderEvent> orders) {
      return orders
          .store()
          .subscribeAll(orders.filter(), FeedOffset.beginning())
          .map(item -> orders.typed(item.event()).payload())
          .runWith(JavaFlowSupport.Sink.asPublisher(AsPublisher.WITHOUT_FANOUT), system);
    }
  }

  private static final OrderPlaced PLACED = new OrderPlaced("book", 2);
  private static final OrderShipped SHIPPED = new OrderShipped("bike");

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "typed");
  private final EventStore store =
      InMemoryEventStore.builder(system)
          .serializer(JsonEventSerializer.of(OrderEvent.class))
          .start();
  private final TypedStreams<OrderEvent> orders = store.streams("Order", OrderEvent.class);

  @AfterAll
  void stop() {
    Stages.end(system);
  }

  private static List<Long> versions(TypedEvents<?> read) {
    return read.events().stream().map(StreamDomainEvent::version).toList();
  }

  @Test
  void appendsAndReadsTypedEvents() {
    Orders shop = new Orders(store);
    assertThat(get(shop.place("a", "book")).currentVersion()).isEqualTo(1);
    assertThat(get(shop.ship("a", "bike")).currentVersion()).isEqualTo(2);
    assertThat(failure(shop.place("a", "map"), ConcurrencyException.class).streamId())
        .isEqualTo("Order|a");

    TypedEvents<OrderEvent> read = get(orders.read("a"));
    assertThat(read.payloads()).containsExactly(new OrderPlaced("book", 1), SHIPPED);
    assertThat(read.version()).isEqualTo(2);
    assertThat(get(store.readStream("Order|a")).events()).isEqualTo(read.events());
    assertThat(get(orders.withTimeout(Patience.LIMIT).read("a"))).isEqualTo(read);
    assertThat(get(orders.read("none"))).isEqualTo(new TypedEvents<OrderEvent>(List.of(), 0));
  }

  @Test
  void appendsSeveralEventsOrNone() {
    assertThat(get(orders.append("b", PLACED, SHIPPED)).events()).hasSize(2);
    failure(orders.append("b", 1, PLACED, SHIPPED), ConcurrencyException.class);
    failure(
        orders.append("b", ExpectedVersion.noStream(), NewEvent.of(PLACED)),
        ConcurrencyException.class);
    assertThat(versions(get(orders.read("b")))).containsExactly(1L, 2L);
  }

  @Test
  void hasTheOutcomesOfTheStore() {
    NewEvent<OrderPlaced> placed = NewEvent.of(PLACED).withId("command-1").withTags("customer:c3");
    assertThat(get(orders.tryAppend("c", ExpectedVersion.any(), placed)))
        .isInstanceOf(AppendOutcome.Appended.class);
    assertThat(get(orders.tryAppend("c", ExpectedVersion.any(), placed)))
        .isInstanceOf(AppendOutcome.AlreadyAppended.class);
    assertThat(get(orders.tryAppend("c", 0, SHIPPED))).isInstanceOf(AppendOutcome.Conflict.class);
    assertThat(get(orders.tryAppend("c", SHIPPED))).isInstanceOf(AppendOutcome.Appended.class);
    assertThat(get(orders.tryAppend("c", -1, SHIPPED))).isInstanceOf(AppendOutcome.Rejected.class);
    StreamDomainEvent<OrderEvent> stored = get(orders.read("c")).events().get(0);
    assertThat(stored.id()).isEqualTo("command-1");
    assertThat(stored.tags()).containsExactly("customer:c3");
  }

  /** Otherwise a stream {@code Order|Order|17} would begin. */
  @Test
  void rejectsAStreamIdInPlaceOfAnEntityId() {
    for (String wrong : List.of("Order|17", "", "|")) {
      for (CompletionStage<?> call :
          List.of(
              orders.append(wrong, PLACED),
              orders.read(wrong),
              CommandService.of(orders, new Order()).load(wrong))) {
        assertThat(failure(call, RejectedException.class))
            .hasMessageContainingAll("'" + wrong + "'", "'Order|'");
      }
      assertThat(get(orders.tryAppend(wrong, PLACED))).isInstanceOf(AppendOutcome.Rejected.class);
    }
    assertThat(orders.streamId("17")).isEqualTo("Order|17");
    assertThat(orders.entityId("Order|17")).isEqualTo("17");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> orders.entityId("Orders|17"))
        .withMessageContainingAll("'Orders|17'", "'Order|'");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> store.streams("Order|", OrderEvent.class))
        .withMessageContaining("'Order|'");
  }

  @Test
  @SuppressWarnings("NullAway")
  void namesAnArgumentThatIsNullInTheCall() {
    Map<ThrowingCallable, String> calls = new LinkedHashMap<>();
    calls.put(() -> store.streams(null, OrderEvent.class), "entityType");
    calls.put(() -> store.streams("Order", null), "eventType");
    calls.put(() -> orders.append(null, PLACED), "entityId");
    calls.put(() -> orders.append("17", 0, (OrderEvent[]) null), "events");
    calls.put(() -> orders.append("17", null, NewEvent.of(PLACED)), "expectedVersion");
    calls.put(() -> orders.tryAppend(null, 0, PLACED), "entityId");
    calls.put(() -> orders.read(null), "entityId");
    calls.put(() -> orders.entityId(null), "streamId");
    calls.put(() -> orders.withTimeout(null), "timeout");
    calls.put(() -> InMemoryEventStore.of((Class<?>[]) null), "types");
    calls.forEach((call, argument) ->
        assertThatNullPointerException().isThrownBy(call).withMessageContaining(argument));
  }

  @Test
  void saysWhichEventHasAnotherType() {
    get(orders.append("d", PLACED, SHIPPED));
    TypedStreams<OrderPlaced> onlyPlaced = store.streams("Order", OrderPlaced.class);
    UnreadableEventException wrong = failure(onlyPlaced.read("d"), UnreadableEventException.class);
    assertThat(wrong.version()).isEqualTo(2);
    assertThat(wrong)
        .hasMessageContainingAll(
            "'Order|d'", "'OrderShipped'", OrderPlaced.class.getName(), "register");
  }

  @Test
  void readsAllPagesOfAStream() {
    EventStore paged =
        InMemoryEventStore.builder(
                ConfigFactory.parseString("holdfast.event-store.max-read-events = 2")
                    .withFallback(ConfigFactory.load()))
            .serializer(JsonEventSerializer.of(OrderEvent.class))
            .start();
    for (int quantity = 1; quantity <= 5; quantity++) {
      get(paged.streams("Order", OrderEvent.class).append("e", new OrderPlaced("book", quantity)));
    }
    assertThat(versions(get(paged.streams("Order", OrderEvent.class).read("e"))))
        .containsExactly(1L, 2L, 3L, 4L, 5L);

    EventStore truncatedAfterEachPage =
        (EventStore)
            Proxy.newProxyInstance(
                EventStore.class.getClassLoader(),
                new Class<?>[] {EventStore.class},
                (proxy, method, arguments) -> {
                  Object page = method.invoke(paged, arguments);
                  get(paged.truncateStream("Order|e", 4));
                  return page;
                });
    TypedEvents<OrderEvent> read =
        get(new TypedStreams<>(truncatedAfterEachPage, "Order", OrderEvent.class).read("e"));
    assertThat(versions(read)).containsExactly(4L, 5L);
    assertThat(read.version()).isEqualTo(5);
  }

  @Test
  void loadsTheStateThatADeciderWouldDecideOn() {
    ReadCounter counter = new ReadCounter(store);
    CommandService<Ship, Boolean, OrderEvent> service =
        CommandService.of(
            new TypedStreams<>(counter.store(), "Order", OrderEvent.class), new Order());
    assertThat(get(service.load("f"))).isEqualTo(new Decided<>(List.of(), false, 0));
    get(orders.append("f", PLACED));
    Decided<Boolean, OrderEvent> shipped = get(service.handle("f", new Ship("bike")));
    assertThat(shipped.events()).extracting(StreamDomainEvent::streamId).containsExactly("Order|f");
    counter.events();

    assertThat(get(service.load("f"))).isEqualTo(new Decided<>(List.of(), true, 2));
    assertThat(counter.events()).as("events read for a remembered stream").isZero();
    assertThat(get(orders.read("f")).version()).isEqualTo(2);
  }

  @Test
  void doesTheFiveTasksOfThePage() {
    EventStore shop =
        InMemoryEventStore.builder(system)
            .serializer(JsonEventSerializer.of(OrderEvent.class))
            .start();
    get(shop.streams("Invoice", OrderEvent.class).append("17", PLACED));
    FiveTasks tasks = new FiveTasks(shop);
    Queue<OrderEvent> mailed = new ConcurrentLinkedQueue<>();
    tasks.subscribe(event -> {
      mailed.add(event.payload());
      return CompletableFuture.completedFuture(null);
    });

    get(tasks.append());
    assertThat(get(tasks.loadState()).state()).isFalse();
    get(tasks.appendAtVersion());
    failure(tasks.appendAtVersion(), ConcurrencyException.class);
    assertThat(get(tasks.decide())).isEqualTo(new Decided<>(List.of(), true, 2));
    await().until(() -> mailed.size() == 2);
    assertThat(mailed).containsExactly(PLACED, SHIPPED);
  }

  @Test
  void waitsOnVirtualThreads() {
    DurableSubscription handled =
        DurableSubscription.named("waiting")
            .start(orders, event -> CompletableFuture.completedFuture(null));
    get(
        CompletableFuture.runAsync(
            () -> {
              assertThat(Shipping.ship(orders, "g")).isEqualTo(1);
              assertThatThrownBy(() -> await(orders.append("g", 0, SHIPPED)))
                  .isInstanceOf(ConcurrencyException.class);
              await(handled.awaitHandled(orders.streamId("g"), 1, Patience.LIMIT));
            },
            Thread::startVirtualThread));
  }

  @Test
  void worksWithReactor() {
    EventStore own = InMemoryEventStore.of(OrderEvent.class);
    TypedStreams<OrderEvent> ownOrders = own.streams("Order", OrderEvent.class);
    Mono<AppendBatchResult> placing = Reactive.place(ownOrders);
    assertThat(get(own.streamExists("Order|19")))
        .as("appended before it is subscribed to")
        .isFalse();
    assertThat(get(placing.toFuture()).currentVersion()).isEqualTo(1);
    failure(placing.toFuture(), ConcurrencyException.class);

    Flux<OrderEvent> events = Reactive.follow(system, ownOrders);
    CompletableFuture<List<OrderEvent>> first = events.take(2).collectList().toFuture();
    get(ownOrders.append("20", SHIPPED));
    assertThat(get(first)).containsExactly(new OrderPlaced("pen", 3), SHIPPED);
    assertThat(get(events.next().toFuture())).isEqualTo(new OrderPlaced("pen", 3));

    Flux<OrderEvent> published =
        JdkFlowAdapter.flowPublisherToFlux(Published.follow(system, ownOrders));
    assertThat(get(published.take(2).collectList().toFuture()))
        .containsExactly(new OrderPlaced("pen", 3), SHIPPED);
  }

  @Test
  void answersWithAnOutcomeInPlaceOfAnException() {
    get(orders.append("h", PLACED));
    String stream = orders.streamId("h");
    ExpectedVersion none = ExpectedVersion.exactly(0);
    for (CompletionStage<Outcome<StreamInfo>> refused :
        List.of(
            Outcome.of(store.deleteStream(stream, none)),
            Outcome.of(store.closeStream(stream, none)),
            Outcome.of(store.truncateStream(stream, 0)))) {
      Outcome<StreamInfo> outcome = get(refused);
      assertThat(outcome.writeStatus()).isEqualTo(WriteStatus.NOT_STORED);
      assertThatThrownBy(outcome::orThrow).isSameAs(outcome.failure().orElseThrow());
    }
    Outcome<ReadStreamResult> read =
        get(Outcome.of(store.readStream(stream, ReadStreamOptions.all())));
    assertThat(read.orThrow().currentVersion()).isEqualTo(1);
    assertThat(get(Outcome.of(store.readStream("", ReadStreamOptions.all()))).failure())
        .isPresent();
    assertThat(get(Outcome.of(store.closeStream(stream, ExpectedVersion.any()))).orThrow().closed())
        .isTrue();
    assertThat(
            get(Outcome.of(store.deleteStream(stream, ExpectedVersion.exactly(1))))
                .orThrow()
                .exists())
        .isFalse();
    IllegalStateException other = new IllegalStateException("a bug");
    assertThat(
            failure(Outcome.of(CompletableFuture.failedFuture(other)), IllegalStateException.class))
        .isSameAs(other);
  }

  @Test
  void tellsWhenAnEventWasRecorded() {
    Instant now = Instant.parse("2026-01-02T03:04:05.678Z");
    EventStore timed = InMemoryEventStore.builder().clock(TestClock.at(now)).start();
    AppendBatchResult appended =
        get(
            timed
                .streams("Text", String.class)
                .append("1", ExpectedVersion.any(), NewEvent.of("Told", "a")));
    assertThat(appended.events().get(0).recordedAt()).isEqualTo(now);
  }

  @Test
  void standsInTheGuide() {
    Guide.assertStandsIn("guide/event-store.md", Orders.class);
  }
}
