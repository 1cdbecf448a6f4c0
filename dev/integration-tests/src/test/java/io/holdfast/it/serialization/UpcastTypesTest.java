// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.serialization;

import static io.holdfast.it.fixtures.Shipments.SHIPPED;
import static io.holdfast.it.fixtures.Shipments.STREAM;
import static io.holdfast.it.fixtures.Shipments.append;
import static io.holdfast.it.fixtures.Shipments.erased;
import static io.holdfast.it.fixtures.Shipments.json;
import static io.holdfast.it.fixtures.Shipments.shipOnce;
import static io.holdfast.it.fixtures.Shipments.store;
import static io.holdfast.it.fixtures.Shipments.to;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Shipments.Placed;
import io.holdfast.it.fixtures.Shipments.Shipped;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.CompositeEventSerializer;
import io.holdfast.serialization.CompressingEventSerializer;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializationException;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypeChange;
import io.holdfast.serialization.TypedPayload;
import io.holdfast.test.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ObjIntConsumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Types that upcasters produce, where they meet deciders, erasure, parking and busy streams. */
class UpcastTypesTest {

  /**
   * Writes "Placed" in a version that its upcaster does not take. A condition on shipments must
   * still check these events.
   */
  private static JsonEventSerializer.Builder withPlaced() {
    return json()
        .register("Placed", Placed.class, 2)
        .upcaster("Placed", 1, Set.of("Shipped"), event -> List.of(event.next(event.payload())));
  }

  private static final class Shipping implements ModelDecider<String, Boolean, Shipped> {
    @Override
    public DecisionModel<Boolean> model(String carrier) {
      return DecisionModel.of(
          SHIPPED, Shipped.class, false, (shipped, event) -> true, StatePolicy.immutable());
    }

    @Override
    public List<Shipped> decide(String carrier, Boolean shipped) {
      return shipped ? List.of() : List.of(new Shipped(carrier));
    }

    @Override
    public Set<String> tags(Shipped event) {
      return Set.of();
    }
  }

  @Test
  void aDeciderDoesNotShipWhatWasSent() {
    EventSerializer json = json().upcaster("Sent", 1, Set.of("Shipped"), to("Shipped")).build();
    EventStore store =
        store(CompressingEventSerializer.of(CompositeEventSerializer.of(json)).thresholdBytes(0));
    get(store.append(AppendEventInput.of(STREAM, "Sent", Map.of("carrier", "x".repeat(500)))));
    assertThat(get(CommandService.of(store, new Shipping()).handle(STREAM, "bike")).state())
        .isTrue();
    assertThat(get(store.getStreamVersion(STREAM))).isEqualTo(1);
  }

  @Test
  void anUpcasterProducesOnlyWhatItDeclares() {
    EventSerializer json = json().upcaster("Sent", 1, Set.of("Placed"), to("Shipped")).build();
    SerializedPayload sent = json.serialize("Sent", Map.of());
    assertThatExceptionOfType(SerializationException.class)
        .isThrownBy(() -> json.deserialize("Sent", sent))
        .withMessageContaining("returned type 'Shipped', but declares only [Placed]");
  }

  @Test
  void eventsThatAreDeclaredToStayOthersAreNotRead() {
    EventStore store = store(json().upcaster("Broken", 1, Set.of(), to("Broken")).build());
    append(store, "Broken");
    assertThat(shipOnce(store)).isInstanceOf(AppendOutcome.Appended.class);
  }

  @Test
  void anErasedEventMatchesAsItsUpcasterDeclares(@TempDir Path folder) throws IOException {
    EventStore declared =
        erased(folder, json().upcaster("Sent", 1, Set.of("Shipped"), to("Shipped")), "Sent");
    assertThat(shipOnce(declared)).isInstanceOf(AppendOutcome.Conflict.class);
    assertThat(get(declared.readStream(STREAM, ReadStreamOptions.all().matching(SHIPPED))).events())
        .<Object>map(StreamDomainEvent::payload)
        .containsExactly(new ErasedPayload("ann"));

    assertThat(shipOnce(erased(folder, withPlaced(), "Placed")))
        .isInstanceOf(AppendOutcome.Appended.class);
  }

  @Test
  void aReplayHasOnlyThePartsOfTheFilter() {
    EventStore store =
        store(json().upcaster("Sold", 1, Set.of("Paid", "Shipped"), to("Paid", "Shipped")).build());
    append(store, "Sold");
    append(store, "Shipped");
    Queue<String> calls = new ConcurrentLinkedQueue<>();
    DurableSubscription subscription =
        DurableSubscription.named("shipped")
            .filter(FeedFilter.all().eventType("Shipped"))
            .onFailure(FailurePolicy.parkEvent())
            .start(
                store,
                item -> {
                  calls.add(item.event().version() + "." + item.event().part());
                  if (calls.size() == 1) {
                    throw new ParkEventException("later");
                  }
                  return completedFuture(null);
                });
    get(subscription.awaitHandled(STREAM, 2, Patience.LIMIT));
    get(subscription.replayParked());
    assertThat(calls).containsExactly("1.1", "2.0", "1.1");
    get(subscription.stop());
  }

  record Packed(Set<String> items) {}

  @ParameterizedTest
  @ValueSource(strings = {"ar-EG", "ar-SA", "fa-IR", "mr-IN", "bn-BD", "ne-NP"})
  void retriesAndConditionsDoNotDependOnTheLocale(String locale) {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag(locale));
    try {
      EventStore store = store(withPlaced().register(Packed.class).build());
      append(store, "Placed");
      assertThat(List.of(pack(store, "a", "b"), pack(store, "b", "a"), shipOnce(store)))
          .hasExactlyElementsOfTypes(
              AppendOutcome.Appended.class,
              AppendOutcome.AlreadyAppended.class,
              AppendOutcome.Appended.class);
    } finally {
      Locale.setDefault(before);
    }
  }

  private static AppendOutcome pack(EventStore store, String... items) {
    return get(
        store.tryAppend(
            AppendBatchInput.of(
                STREAM,
                List.of(NewEvent.of("Packed", Map.of("items", List.of(items))).withId("packed")))));
  }

  /**
   * A stream that others append to during each check of a condition. "Placed" was once a shipment,
   * and is written in that former version with the payload "former".
   */
  private static EventStore busy(ObjIntConsumer<EventStore> duringCheck) {
    AtomicReference<EventStore> store = new AtomicReference<>();
    Set<Integer> checks = ConcurrentHashMap.newKeySet();
    EventSerializer json =
        json()
            .register("Placed", Placed.class, 2)
            .upcaster("Placed", 1, Set.of("Shipped"), to("Shipped"))
            .upcaster(
                "Tick",
                1,
                Set.of("Shipped"),
                tick -> {
                  if (checks.add(tick.payload().asInt())) {
                    duringCheck.accept(store.get(), tick.payload().asInt());
                  }
                  return List.of();
                })
            .build();
    EventStore started = store(new WithFormerWriter(json));
    store.set(started);
    tick(started, 1);
    return started;
  }

  private static void tick(EventStore store, int number) {
    append(store, "Placed");
    get(store.append(AppendEventInput.of(STREAM, "Tick", number)));
  }

  private record WithFormerWriter(EventSerializer json) implements EventSerializer {
    @Override
    public Optional<String> typeOf(Object payload) {
      return json.typeOf(payload);
    }

    @Override
    public SerializedPayload serialize(String type, Object payload) {
      return payload.equals("former")
          ? JsonEventSerializer.of().serialize(type, Map.of())
          : json.serialize(type, payload);
    }

    @Override
    public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
      return json.deserialize(type, payload);
    }

    @Override
    public List<TypeChange> typeChanges() {
      return json.typeChanges();
    }
  }

  @Test
  void aConditionSeesAFormerVersionOfABusyType() {
    EventStore store =
        busy((others, check) -> {
          if (check < 3) {
            tick(others, check + 1);
          } else {
            get(others.append(AppendEventInput.of(STREAM, "Placed", "former")));
          }
        });
    assertThat(shipOnce(store)).isInstanceOf(AppendOutcome.Conflict.class);
  }

  @Test
  void aConditionThatIsAlwaysOvertakenIsUnavailable() {
    assertThat(shipOnce(busy((others, check) -> tick(others, check + 1))))
        .isInstanceOfSatisfying(
            AppendOutcome.Unavailable.class,
            refused ->
                assertThat(refused.exception()).hasMessageContainingAll("checked", "declare"));
  }

  /** Another event is appended each time that this payload is written. */
  static final class Overtaken {
    private final EventStore store;

    Overtaken(EventStore store) {
      this.store = store;
    }

    public String getCarrier() {
      append(store, "Placed");
      return "bike";
    }
  }

  @Test
  void aBusyStreamTakesAnAppendAlthoughAnUpcasterWidensItsCondition() {
    EventStore store = store(withPlaced().build());
    assertThat(shipOnce(store, "Shipped", new Overtaken(store)))
        .isInstanceOf(AppendOutcome.Appended.class);
  }

  @Test
  void moreUpcastersThanAConditionCanNameAreNoObstacle() {
    JsonEventSerializer.Builder json = json().upcaster("Sent", 1, Set.of("Shipped"), to("Shipped"));
    for (int i = 0; i < 100; i++) {
      json.upcaster("x".repeat(100) + i, 1, Set.of("Shipped"), to());
    }
    EventStore store = store(json.build());
    append(store, "Other");
    assertThat(shipOnce(store, "Sent", Map.of())).isInstanceOf(AppendOutcome.Appended.class);
    assertThat(shipOnce(store)).isInstanceOf(AppendOutcome.Conflict.class);
  }

  private static int eventsAfterErasure(Path folder, JsonEventSerializer.Builder json)
      throws IOException {
    EventStore store = erased(folder, json, "Placed");
    int events = get(store.readStream(STREAM)).events().size();
    ActorTestKit kit = ActorTestKit.create(TestConfig.PATIENT);
    try {
      assertThat(
              get(
                  store
                      .readAll(FeedFilter.all(), FeedOffset.beginning())
                      .runWith(Sink.seq(), kit.system())))
          .hasSize(events);
    } finally {
      kit.shutdownTestKit();
    }
    return events;
  }

  @Test
  void aDroppedEventStaysDroppedAfterItsErasure(@TempDir Path folder) throws IOException {
    for (JsonEventSerializer.Builder dropping :
        List.of(
            json().upcaster("Placed", 1, Set.of(), to()),
            json().register(Placed.class).upcaster("Placed", 1, Set.of(), to()),
            json()
                .upcaster("Placed", 1, Set.of("Seen"), to("Seen"))
                .upcaster("Seen", 1, Set.of(), to()))) {
      assertThat(eventsAfterErasure(folder, dropping)).isZero();
    }
  }

  @Test
  void aStreamIdThatQuotesAConflictIsOnlyAnId() {
    EventStore store = store(withPlaced().build());
    String stream =
        ExpectedVersion.noneMatching(EventQuery.types("Placed", "Shipped"), 0)
            + ", and is at version 1: event 99 of type '";
    get(store.append(AppendEventInput.of(stream, new Placed("book"))));
    assertThat(
            get(
                store.tryAppend(
                    AppendEventInput.of(stream, "Shipped", new Shipped("bike"))
                        .withExpectedVersion(ExpectedVersion.noneMatching(SHIPPED, 0)))))
        .isInstanceOf(AppendOutcome.Appended.class);
  }
}
