// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import io.holdfast.eventstore.subscription.FeedEventHandler;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.eventstore.tracing.TracingEventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import io.opentelemetry.api.OpenTelemetry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Durable subscriptions to the store in memory, for the tests of applications. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("feed")
class InMemorySubscriptionTest
    implements AwaitHandledContract, RescaleContract, FailureContract, ProgressContract {
  interface Mail {
    CompletionStage<Void> send(StreamDomainEvent<?> event);
  }

  static class OrderMail {
    static DurableSubscription start(EventStore store, Mail mail) {
      return DurableSubscription.named("order-mail")
          .onFailure(FailurePolicy.parkEvent())
          .startInBatches(store, 50, FeedBatchHandler.parallel(event -> mail.send(event.event())));
    }
  }

  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "memory",
          ConfigFactory.parseString(
                  """
                  pekko.actor.provider = local
                  holdfast.subscription {
                    poll-interval = 50 ms
                    max-attempts = 3
                    min-backoff = 10 ms
                    max-backoff = 50 ms
                  }
                  """)
              .withFallback(ConfigFactory.load()));
  private final EventStore store = InMemoryEventStore.builder(system).start();

  @AfterAll
  void stop() {
    Stages.end(system);
  }

  @Override
  public EventStore eventStore() {
    return store;
  }

  @Override
  public DurableSubscription startSubscription(
      DurableSubscriptionBuilder subscription, FeedEventHandler handler) {
    return get(subscription.start(store, handler).started());
  }

  @Override
  public List<DurableSubscription> startEverywhere(
      BiFunction<ActorSystem<?>, EventStore, DurableSubscription> start) {
    return List.of(get(start.apply(system, store).started()));
  }

  @Test
  void refusesAFilterThatLeavesAnInstanceNothing() {
    DurableSubscriptionBuilder half =
        DurableSubscription.named("half").filter(FeedFilter.all().slices(0, 511)).instances(2);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> half.start(store, event -> CompletableFuture.completedFuture(null)))
        .withMessageContainingAll("'half' with 2 instances", "slices 512 to 1023");
  }

  /** Makes two events of each stored one. */
  static class Doubling implements EventSerializer {
    private final EventSerializer serializer = JsonEventSerializer.of();
    private final AtomicInteger read = new AtomicInteger();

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
      read.incrementAndGet();
      TypedPayload event = serializer.deserialize(type, payload).get(0);
      return List.of(event, event);
    }
  }

  @Test
  void passesWhatHasArrivedInOneBatch() {
    Doubling serializer = new Doubling();
    EventStore own = InMemoryEventStore.builder(system).serializer(serializer).start();
    Queue<List<Long>> batches = new ConcurrentLinkedQueue<>();
    CompletableFuture<Void> work = new CompletableFuture<>();
    DurableSubscription subscription =
        DurableSubscription.named("batches")
            .startInBatches(
                own,
                3,
                events -> {
                  batches.add(events.stream().map(event -> event.event().version()).toList());
                  return work;
                });
    get(own.append(AppendEventInput.of("s", "Counted", Map.of())));
    await().until(() -> batches.size() == 1);
    for (int i = 0; i < 4; i++) {
      get(own.append(AppendEventInput.of("s", "Counted", Map.of())));
    }
    // The fifth event is read when the three before it have been collected.
    await().until(() -> serializer.read.get() == 5);
    work.complete(null);
    get(subscription.awaitHandled("s", 5, Patience.LIMIT));
    assertThat(batches)
        .containsExactly(List.of(1L, 1L), List.of(2L, 2L, 3L, 3L, 4L, 4L), List.of(5L, 5L));
  }

  @Test
  void awaitsAnEventThatBecomesAWantedType() {
    EventSerializer renaming =
        JsonEventSerializer.lossless()
            .upcaster(
                "Sent",
                1,
                Set.of("Shipped"),
                event -> List.of(new JsonEvent("Shipped", 1, event.payload())))
            .build();
    EventStore own =
        TracingEventStore.of(
            InMemoryEventStore.builder(system).serializer(renaming).start(), OpenTelemetry.noop());
    CompletableFuture<Void> work = new CompletableFuture<>();
    DurableSubscription subscription =
        DurableSubscription.named("renamed")
            .filter(FeedFilter.all().eventType("Shipped"))
            .start(own, event -> work);

    CompletionStage<Void> handled =
        subscription.awaitHandled(
            get(own.append(AppendEventInput.of("s", "Sent", Map.of()))), Patience.LIMIT);

    assertThat(handled).isNotDone();
    work.complete(null);
    get(handled);
  }

  @Test
  void saysThatAPartOfAnEventIsParked() {
    EventStore own = InMemoryEventStore.builder(system).serializer(new Doubling()).start();
    AtomicInteger calls = new AtomicInteger();
    DurableSubscription subscription =
        DurableSubscription.named("parts")
            .onFailure(FailurePolicy.parkEvent())
            .start(
                own,
                event -> {
                  if (calls.getAndIncrement() == 0) {
                    throw new ParkEventException("the first part");
                  }
                  return CompletableFuture.completedFuture(null);
                });
    get(own.append(AppendEventInput.of("s", "Counted", Map.of())));
    assertThat(
            failure(subscription.awaitHandled("s", 1, Patience.LIMIT), NotHandledException.class)
                .reason())
        .isEqualTo(NotHandledException.Reason.PARKED);
  }

  @Test
  void replaysOnlyThePartsThatAreParked() {
    EventStore own = InMemoryEventStore.builder(system).serializer(new Doubling()).start();
    Set<String> refused = ConcurrentHashMap.newKeySet();
    refused.addAll(List.of("1.0", "2.1", "3.0", "3.1"));
    Queue<String> handled = new ConcurrentLinkedQueue<>();
    for (int i = 0; i < 3; i++) {
      get(own.append(AppendEventInput.of("s", "Counted", Map.of())));
    }
    DurableSubscription subscription =
        DurableSubscription.named("some-parts")
            .onFailure(FailurePolicy.parkEvent())
            .start(
                own,
                event -> {
                  String part = event.event().version() + "." + event.event().part();
                  if (refused.contains(part)) {
                    throw new ParkEventException(part);
                  }
                  return CompletableFuture.completedFuture(handled.add(part));
                });
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    List<ParkedEvent> parked = get(subscription.parked());
    assertThat(parked)
        .extracting(event -> event.version() + "." + event.part().orElseThrow())
        .containsExactly("1.0", "2.1", "3.0", "3.1");

    refused.clear();
    get(subscription.discardParked(parked.get(2)));
    assertThat(get(subscription.replayParked(parked))).isEqualTo(new ReplayedEvents(3, 0, 0));
    assertThat(handled).containsExactly("1.1", "2.0", "1.0", "2.1", "3.1");
  }

  @Test
  @Tag("slow")
  void limitsTheBytesOfABatch() {
    EventStore own = InMemoryEventStore.builder(system).start();
    for (int i = 0; i < 100; i++) {
      get(own.append(AppendEventInput.of("large", "Noted", "x".repeat(200_000))));
    }
    Queue<Integer> batches = new ConcurrentLinkedQueue<>();
    DurableSubscription subscription =
        DurableSubscription.named("large")
            .startInBatches(
                own,
                1_000,
                events -> {
                  batches.add(events.size());
                  // Meanwhile, the next batch is collected.
                  return own.readAll(FeedFilter.all(), FeedOffset.beginning())
                      .runWith(Sink.ignore(), system);
                });
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(batches).allMatch(size -> size <= 42);
  }

  @Test
  void takesAnotherViewOfAStoreForTheSameStore() {
    refusesAnotherView(InMemoryEventStore.builder(system).start(), "twice");
    refusesAnotherView(
        TracingEventStore.of(InMemoryEventStore.builder(system).start(), OpenTelemetry.noop()),
        "twice-traced");
  }

  private void refusesAnotherView(EventStore own, String name) {
    FeedEventHandler handler = event -> CompletableFuture.completedFuture(null);
    DurableSubscription.named(name).start(own, handler);
    EventStore view = own.withTimeout(Patience.LIMIT);
    assertThatIllegalStateException()
        .isThrownBy(() -> DurableSubscription.named(name).start(view, handler))
        .withMessageContaining(name);
  }

  @Test
  void handlesStreamsAtTheSameTimeAndEachInOrder() throws Exception {
    EventStore own = InMemoryEventStore.builder(system).start();
    for (String stream : List.of("Order|1", "Order|1", "Order|2")) {
      get(own.append(AppendEventInput.of(stream, "OrderPlaced", Map.of())));
    }
    List<FeedEvent> events =
        get(
            own.readAll(FeedFilter.all(), FeedOffset.beginning())
                .runWith(Sink.<FeedEvent>seq(), system));
    Handled begun = new Handled();
    CompletableFuture<Void> firstOrder = new CompletableFuture<>();
    CompletionStage<?> handled =
        FeedBatchHandler.parallel(
                event -> {
                  get(begun.update(event.event()));
                  return event.event().streamId().equals("Order|1")
                      ? firstOrder
                      : CompletableFuture.completedFuture(null);
                })
            .handle(events);
    assertThat(begun.all()).containsExactly("Order|1@1", "Order|2@1");
    firstOrder.complete(null);
    get(handled);
    assertThat(begun.all()).containsExactly("Order|1@1", "Order|2@1", "Order|1@2");
  }

  @Test
  void parksOneOfSeveralEventsThatAreHandledAtTheSameTime() {
    EventStore own = InMemoryEventStore.builder(system).start();
    for (String stream : List.of("Order|1", "Order|2", "Order|1")) {
      get(own.append(AppendEventInput.of(stream, "OrderPlaced", Map.of())));
    }
    Handled sent = new Handled();
    DurableSubscription mail =
        OrderMail.start(
            own,
            event -> {
              if (event.streamId().equals("Order|1") && event.version() == 1) {
                throw new ParkEventException("no address");
              }
              return sent.update(event);
            });
    get(mail.awaitCaughtUp(Patience.LIMIT));
    assertThat(sent.once()).containsExactlyInAnyOrder("Order|2@1", "Order|1@2");
    assertThat(get(mail.parked()))
        .singleElement()
        .satisfies(parked -> {
          assertThat(parked.attempts()).isEqualTo(1);
          assertThat(parked.error()).isEqualTo(new ParkEventException("no address").toString());
        });
  }

  /** A subscription continues when an event that cannot be read is deleted. */
  @Test
  void passesNoEmptyBatchForADeletedEvent() {
    AtomicReference<EventStore> own = new AtomicReference<>();
    AtomicInteger attempts = new AtomicInteger();
    Doubling serializer =
        new Doubling() {
          @Override
          public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
            if (!type.equals("Unreadable")) {
              return super.deserialize(type, payload);
            }
            if (attempts.incrementAndGet() == 2) {
              get(requireNonNull(own.get()).deleteStream("s", ExpectedVersion.any()));
            }
            throw new SerializationException("no key");
          }
        };
    EventStore store = InMemoryEventStore.builder(system).serializer(serializer).start();
    own.set(store);
    get(store.append(AppendEventInput.of("s", "Unreadable", Map.of())));
    get(store.append(AppendEventInput.of("next", "Counted", Map.of())));
    Queue<Integer> batches = new ConcurrentLinkedQueue<>();
    DurableSubscription subscription =
        DurableSubscription.named("deleted")
            .onFailure(FailurePolicy.parkEvent())
            .startInBatches(
                store,
                3,
                events -> {
                  batches.add(events.size());
                  return CompletableFuture.completedFuture(null);
                });
    get(subscription.awaitHandled("next", 1, Patience.LIMIT));
    assertThat(batches).containsExactly(2);
    assertThat(get(subscription.parked())).isEmpty();
  }

  /** There are more events than are read at once. */
  @Test
  @Tag("slow")
  void catchesUpFromFarBehind() {
    EventStore own = InMemoryEventStore.builder(system).start();
    List<NewEvent<Integer>> batch =
        IntStream.range(0, 1_000).mapToObj(i -> NewEvent.of("Counted", i)).toList();
    for (int i = 0; i < 11; i++) {
      get(own.appendBatch(AppendBatchInput.of("s", batch)));
    }
    AtomicInteger handled = new AtomicInteger();
    CompletableFuture<Void> work = new CompletableFuture<>();
    DurableSubscription subscription =
        DurableSubscription.named("far-behind")
            .start(own, event -> work.thenRun(handled::incrementAndGet));
    NotHandledException timedOut =
        await()
            .until(
                () ->
                    failure(
                        subscription.awaitCaughtUp(Duration.ofSeconds(2)),
                        NotHandledException.class),
                failure -> failure.lag().isPresent());
    assertThat(timedOut.lag().orElseThrow().atLeast()).isTrue();
    assertThat(timedOut).hasMessageContainingAll("far-behind", "at least 10,000 events ahead");

    work.complete(null);
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(handled).hasValue(11 * 1_000);
  }

  /** Each test has its own store, and subscriptions with the same names. */
  @Test
  void keepsTheSubscriptionsOfStoresApart() {
    for (int i = 0; i < 2; i++) {
      EventStore other = InMemoryEventStore.builder(system).start();
      Handled handled = new Handled();
      DurableSubscription subscription =
          DurableSubscription.named("orders")
              .instances(2)
              .start(other, event -> handled.update(event.event()));
      get(other.append(AppendEventInput.of("Order|17", "OrderPlaced", Map.of())));
      await().until(() -> handled.all().equals(List.of("Order|17@1")));

      get(subscription.reset(FeedOffset.beginning()));
      // The instance may not have noticed the reset yet.
      get(subscription.awaitHandled("Order|17", 1, Patience.LIMIT));
      assertThat(handled.all()).hasSize(2);
      await()
          .until(() ->
              get(subscription.status()).instances().stream()
                  .allMatch(instance -> instance.state() == State.RUNNING));
      assertThat(
              failure(
                  subscription.reset(FeedOffset.parse("0123456789abcdef:2:1.2")),
                  RejectedException.class))
          .hasMessageContaining("orders");
    }
  }
}
