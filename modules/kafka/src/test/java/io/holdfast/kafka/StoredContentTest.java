// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static io.holdfast.test.Patience.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import io.cloudevents.CloudEvent;
import io.holdfast.eventstore.ActorEvents;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.tracing.TracingEventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.kafka.Orders.Noted;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import io.opentelemetry.api.OpenTelemetry;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventSeq;
import org.apache.pekko.protobufv3.internal.StringValue;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records have what is stored, whatever the classes of the publishing build make of it. */
@Tag("slow")
@Tag("feed")
class StoredContentTest extends PublisherFixture {
  private static final String DISCOUNTED = "{\"text\":\"a\",\"discount\":0.10}";
  private static final String SOCKS = "{\"item\":\"socks\",\"quantity\":3}";

  private static final String OWN_KEYSPACE = CASSANDRA.newKeyspaceName();

  record Discounted(String text, BigDecimal discount) {}

  record Incompatible(List<String> text) {}

  interface InJson {}

  record InCbor(int n) {}

  static final class Added implements InJson {
    private final String item;
    private final int quantity;

    Added() {
      this("", 0);
    }

    Added(String item, int quantity) {
      this.item = item;
      this.quantity = quantity;
    }

    public int getQuantity() {
      return quantity;
    }

    @Override
    public String toString() {
      return item;
    }
  }

  record Priced(int price) implements InJson {}

  /** Version 2 has cents. Pekko creates it by its name. */
  public static final class ToCents extends JacksonMigration {
    static volatile int version = 1;

    @Override
    public int currentVersion() {
      return version;
    }

    @Override
    public JsonNode transform(int from, JsonNode json) {
      return ((ObjectNode) json).put("price", 100 * json.get("price").asInt());
    }
  }

  /** Turns a line into an object without a serializer. */
  private static final class ToNotes extends EventAdapter<Object, Object> {
    @Override
    public Object toJournal(Object event) {
      return event;
    }

    @Override
    public String manifest(Object event) {
      return "";
    }

    @Override
    public EventSeq<Object> fromJournal(Object stored, String manifest) {
      return EventSeq.single(stored instanceof String line ? new Noted(line) : stored);
    }
  }

  private ActorSystem<Void> node;

  private void startNode() throws Exception {
    String bindings =
        """
        pekko.actor.serialization-bindings { "%s" = jackson-json, "%s" = jackson-cbor }
        pekko.serialization.jackson.migrations { "%s" = "%s" }
        holdfast.cassandra.keyspace = %s
        """
            .formatted(
                InJson.class.getName(),
                InCbor.class.getName(),
                Priced.class.getName(),
                ToCents.class.getName(),
                OWN_KEYSPACE);
    node =
        PublishingNode.startSystem(ConfigFactory.parseString(bindings).withFallback(cassandra()));
    get(EventStore.of(node).ready());
  }

  @AfterEach
  void stopNode() throws Exception {
    if (node != null) {
      node.terminate();
      get(node.getWhenTerminated());
    }
  }

  private void publish(String entityType, EventStore from, KafkaPublisher publisher) {
    publisher.start(
        from,
        DurableSubscription.named("p" + UUID.randomUUID())
            .filter(FeedFilter.all().entityType(entityType)));
  }

  private static List<@Nullable String> awaitData(Topic topic, String key, int records) {
    return await().until(() -> dataOf(topic, key), data -> data.size() == records);
  }

  private EventStore build(Class<?> noted) {
    return EventStore.builder(node)
        .serializer(JsonEventSerializer.lossless().register("Noted", noted).build())
        .start();
  }

  @Test
  void keepsTheFieldsOfANewerBuild() throws Exception {
    startNode();
    Topic direct = Topic.create(broker, 1);
    Topic wrapped = Topic.create(broker, 1);
    publish("Order", build(Noted.class), direct.publisher());
    publish("Order", new Copying(build(Noted.class), same -> same), wrapped.publisher());

    EventStore newer = build(Discounted.class);
    for (int i = 0; i < 20; i++) {
      get(
          newer.append(
              AppendEventInput.of(
                  "Order|1", NewEvent.of(new Discounted("a", new BigDecimal("0.10"))))));
    }

    assertThat(awaitData(direct, "Order|1", 20)).containsOnly(DISCOUNTED);
    assertThat(awaitData(wrapped, "Order|1", 20)).containsOnly(DISCOUNTED);
    get(
        build(Incompatible.class)
            .append(AppendEventInput.of("Order|2", NewEvent.of(new Incompatible(List.of())))));
    assertThat(awaitData(direct, "Order|2", 1)).containsExactly("{\"text\":[]}");
  }

  @Test
  void publishesWhatPekkoHasStored() throws Exception {
    startNode();
    String compressed = "x".repeat(40_000);
    ActorRef<Object> cart = node.systemActorOf(new Diary("Cart|1"), "cart", Props.empty());
    cart.tell(new Added("socks", 3));
    cart.tell(new Added(compressed, 3));
    cart.tell(StringValue.of("socks"));
    cart.tell(new InCbor(1));
    cart.tell("line");
    String protobuf = StringValue.of("socks").toByteString().toStringUtf8();

    EventStore actors = ActorEvents.of(node).store();
    for (EventStore from : List.of(actors, new Copying(actors, same -> same))) {
      Topic topic = Topic.create(broker, 1);
      publish("Cart", from, topic.publisherFrom("/carts"));
      assertThat(awaitData(topic, "Cart|1", 5))
          .startsWith(SOCKS, SOCKS.replace("socks", compressed), protobuf)
          .endsWith("line");
      assertThat(topic.events().get("Cart|1"))
          .map(CloudEvent::getDataContentType)
          .containsExactly(
              "application/json",
              "application/json",
              "application/protobuf",
              "application/cbor",
              "text/plain; charset=utf-8");
    }
  }

  @Test
  void appliesTheMigrationsAndAdaptersOfActors() throws Exception {
    startNode();
    ActorRef<Object> actor = node.systemActorOf(new Diary("Price|1"), "price", Props.empty());
    actor.tell(new Priced(2));
    actor.tell("line");
    EventStore adapted = ActorEvents.of(node).streams("Price", Object.class, new ToNotes()).store();
    await().until(() -> get(adapted.getStreamVersion("Price|1")) == 2);
    ToCents.version = 2;
    Topic topic = Topic.create(broker, 1);

    publish("Price", adapted, topic.publisherFrom("/prices"));

    assertThat(awaitData(topic, "Price|1", 2))
        .containsExactly("{\"price\":200}", "{\"text\":\"line\"}");
  }

  private void appendDiscounted(String type, EventMetadata metadata) throws Exception {
    get(
        store.append(
            AppendEventInput.of(
                "a",
                NewEvent.of(type, new Discounted("a", new BigDecimal("0.10")))
                    .withMetadata(metadata))));
  }

  @Test
  void upcastsWithoutClassesAndGivesEachPartAnIdentity() throws Exception {
    EventSerializer splitting =
        JsonEventSerializer.lossless()
            .register(Noted.class)
            .upcaster(
                "Old",
                1,
                Set.of("Noted"),
                old -> Collections.nCopies(2, new JsonEvent("Noted", 1, old.payload())))
            .build();
    store = InMemoryEventStore.builder(system).serializer(splitting).start();
    appendDiscounted("Old", NONE.with("source", "web").with(CloudEventWriter.ID, "1"));
    Topic topic = Topic.create(broker, 1);

    publishAll(topic, topic.publisherFrom("/shop"));

    assertThat(dataOf(topic, "a")).containsExactly(DISCOUNTED, DISCOUNTED);
    assertThat(topic.events().get("a")).map(CloudEvent::getType).containsOnly("Noted");
  }

  @Test
  void replaysAParkedEventWhole() throws Exception {
    appendDiscounted("Noted", NONE.with("padding", "x".repeat(2_000)));
    Topic topic = Topic.create(broker, 1, 1_000);
    DurableSubscription subscription = start(topic, topic.publisher(), FailurePolicy.parkEvent());
    await().until(() -> get(subscription.parked()).size() == 1);

    topic.setMaxBytes(10_000);
    // The broker learns of the new limit a little later.
    await()
        .until(() -> {
          get(subscription.replayParked());
          return get(subscription.parked()).isEmpty();
        });

    assertThat(dataOf(topic, "a")).containsExactly(DISCOUNTED);
  }

  @Test
  void keepsPersonalDataBackBehindAWrapperThatDropsSubjects() throws Exception {
    store =
        new Copying(withSubjects().start(), payload -> new Noted(((Noted) payload).text() + "!"));
    append("a", "1", "open");
    append("a", "2", SECRET);
    Topic topic = Topic.create(broker, 1);
    Topic refusing = Topic.create(broker, 1);

    publishAll(topic, topic.publisherFrom("/shop").encryptedPayloads(EncryptedPayloads.LEAVE_OUT));

    assertThat(dataOf(topic, "a")).containsExactly("{\"text\":\"open!\"}", null);
    awaitError(
        start(refusing, refusing.publisherFrom("/shop")),
        "event 2 of stream 'a' is stored encrypted");
  }

  @Test
  void keepsUnchangedPersonalDataBackUntilItIsErased() throws Exception {
    store = new Copying(withSubjects().start(), same -> same);
    append("a", "1", SECRET);
    Topic topic = Topic.create(broker, 1);
    awaitError(start(topic, topic.publisher()), "event 1 of stream 'a' is stored encrypted");

    // The publisher retries with the payload that it has read in clear.
    get(store.subjects().erase("ada"));

    assertThat(awaitData(topic, "a", 1)).containsOnlyNulls();
  }

  @Test
  void publishesTheStoredContentOfATracedStore() throws Exception {
    store = TracingEventStore.of(store, OpenTelemetry.noop());
    appendDiscounted("Noted", NONE);
    Topic topic = Topic.create(broker, 1);

    publishAll(topic, topic.publisherFrom("/shop"));

    assertThat(dataOf(topic, "a")).containsExactly(DISCOUNTED);
  }
}
