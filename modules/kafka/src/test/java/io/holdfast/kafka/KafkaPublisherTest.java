// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static io.holdfast.test.Patience.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import io.cloudevents.CloudEvent;
import io.holdfast.eventstore.ActorEvents;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.kafka.Orders.Noted;
import io.holdfast.serialization.BinaryEventSerializer;
import io.holdfast.serialization.CompressingEventSerializer;
import io.holdfast.serialization.EncryptingEventSerializer;
import io.holdfast.serialization.EncryptionKeys;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.test.ChildJvm;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.io.File;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Publishes to a real broker, and reads as a consumer that drops repeated events. */
@Tag("slow")
@Tag("feed")
class KafkaPublisherTest extends PublisherFixture {
  @Test
  @Tag("essential")
  void keepsTheOrderOfEachStreamWithDefaultSettings() throws Exception {
    Topic topic = Topic.create(broker, 4);
    Orders.append(store, 1, 100);

    DurableSubscription subscription =
        topic.publisher().start(store, DurableSubscription.named("orders").instances(4));
    for (int id = 101; id <= 120; id++) {
      Orders.append(store, id, id);
    }

    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(topic.ids()).isEqualTo(Orders.upTo(120));
  }

  @Test
  void hasTheAttributesOfAnExport() throws Exception {
    Topic topic = Topic.create(broker, 1);
    store =
        InMemoryEventStore.builder(system).serializer(CompressingEventSerializer.of(JSON)).start();
    EventMetadata rich =
        NONE.withUserId("a\tb").with("source", "web").with("region", 4).with("Price", 1.5);
    for (NewEvent<?> event :
        List.of(
            NewEvent.of(new Noted(LARGE)),
            new NewEvent<>("e2", "Noted", new Noted("ä"), rich, Set.of("gift")),
            NewEvent.of("Text", "a \"b\""),
            NewEvent.of("Text", "a \"b\"").withMetadata(NONE.with("datacontenttype", "text/plain")),
            NewEvent.of("Bytes", "YWI=").withMetadata(NONE.with("data_base64", true)))) {
      get(store.append(AppendEventInput.of("Order|17", event)));
    }

    publishAll(topic, topic.publisher());

    List<CloudEvent> published = topic.events().get("Order|17");
    assertThat(published)
        .map(KafkaPublisherTest::data)
        .containsExactly(
            "{\"text\":\"" + LARGE + "\"}", "{\"text\":\"ä\"}", "\"a \\\"b\\\"\"", "a \"b\"", "ab");
    for (StreamDomainEvent<?> stored : get(store.readStream("Order|17")).events()) {
      JsonNode line = new CloudEventWriter(new ObjectMapper()).write(stored);
      Map<String, Object> exported = new HashMap<>();
      line.properties()
          .forEach(member -> exported.put(member.getKey(), member.getValue().asText()));
      exported.put("time", OffsetDateTime.parse(line.get("time").asText()).toString());
      exported.remove("data_base64");
      exported.remove(CloudEventWriter.CONVERTED);
      if (exported.remove("data") != null) {
        exported.putIfAbsent("datacontenttype", "application/json");
      }
      CloudEvent event = published.get((int) stored.version() - 1);
      Map<String, Object> attributes = new HashMap<>();
      event.getAttributeNames().forEach(n -> attributes.put(n, "" + event.getAttribute(n)));
      event.getExtensionNames().forEach(n -> attributes.put(n, "" + event.getExtension(n)));
      exported.put("holdfastsource", exported.put("source", "/shop"));
      exported.put("holdfastid", exported.put("id", event.getId()));
      assertThat(attributes).isEqualTo(exported);
    }
  }

  @Test
  void publishesTheBytesOfABinarySerializer() throws Exception {
    Topic topic = Topic.create(broker, 1);
    EventSerializer binary =
        BinaryEventSerializer.builder("application/x-note")
            .register(
                "Noted",
                Noted.class,
                note -> note.text().getBytes(UTF_8),
                bytes -> new Noted(new String(bytes, UTF_8)))
            .build();
    store = InMemoryEventStore.builder(system).serializer(binary).start();
    append("a", "1", "bytes");

    publishAll(topic, topic.publisher());

    CloudEvent event = topic.events().get("a").get(0);
    assertThat(event.getDataContentType()).isEqualTo("application/x-note");
    assertThat(data(event)).isEqualTo("bytes");
  }

  private static Map<String, ?> impatient(Topic topic) {
    return Map.of(
        "client.id", topic.name(),
        "interceptor.classes", ProducerWatch.class.getName(),
        "max.block.ms", 1_500,
        "request.timeout.ms", 1_000,
        "delivery.timeout.ms", 1_500);
  }

  @Test
  void losesAndParksNothingWhileTheBrokerIsDown() throws Exception {
    Topic waiting = Topic.create(broker, 4);
    Topic parking = Topic.create(broker, 4);
    Orders.append(store, 1, 10);
    DurableSubscription waits = publishAll(waiting, waiting.publisher(impatient(waiting)));
    DurableSubscription parks =
        start(parking, parking.publisher(impatient(parking)), FailurePolicy.parkEvent());
    get(parks.awaitCaughtUp(Patience.LIMIT));

    try {
      broker.crash();
      long before = ProducerWatch.closed(parking.name());
      Orders.append(store, 11, 20);
      awaitError(waits, "has not reached topic '%s'".formatted(waiting.name()), "Timeout");
      await().until(() -> ProducerWatch.closed(parking.name()) > before + MAX_ATTEMPTS + 1);
    } finally {
      broker.start();
    }
    Orders.append(store, 21, 30);

    get(waits.awaitCaughtUp(Patience.LIMIT));
    get(parks.awaitCaughtUp(Patience.LIMIT));
    assertThat(get(parks.parked())).isEmpty();
    assertThat(waiting.ids()).isEqualTo(Orders.upTo(30));
    assertThat(parking.ids()).isEqualTo(Orders.upTo(30));
    stopSystem();
    await()
        .until(() -> ProducerWatch.closed(waiting.name()) == ProducerWatch.opened(waiting.name()));
  }

  @Test
  void publishesTheEventsOfPersistentActors() throws Exception {
    Topic topic = Topic.create(broker, 1);
    ActorSystem<Void> node = PublishingNode.startSystem(cassandra());
    try {
      get(EventStore.of(node).ready());
      ActorRef<Object> diary = node.systemActorOf(new Diary(Diary.ID), "diary", Props.empty());
      diary.tell("one");
      diary.tell("two");

      topic.publisher().start(ActorEvents.of(node).store(), DurableSubscription.named("diaries"));

      await().until(() -> topic.events().getOrDefault(Diary.ID, List.of()).size() == 2);
      assertThat(topic.events().get(Diary.ID))
          .map(event -> event.getExtension("holdfastsource") + " " + data(event))
          .containsExactly("holdfast:Diary%7C1/1 one", "holdfast:Diary%7C1/2 two");
      assertThat(topic.events().get(Diary.ID)).map(CloudEvent::getType).containsOnly("untyped");
    } finally {
      node.terminate();
      get(node.getWhenTerminated());
    }
  }

  /** The node dies with records that the broker has not acknowledged. */
  @Test
  void losesNothingWhenANodeIsKilled() throws Exception {
    Topic topic = Topic.create(broker, 4);
    Config cassandra = cassandra();
    ChildJvm node =
        ChildJvm.startSmall(
            "node",
            CLASS_PATH,
            ProcessBuilder.Redirect.PIPE,
            List.of(
                "-Dholdfast.test.patience-seconds=" + Patience.LIMIT.toSeconds(),
                PublishingNode.class.getName(),
                cassandra.root().render(ConfigRenderOptions.concise()),
                topic.address(),
                topic.name()));
    BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    node.readAnswers(answers::add, () -> answers.add("ended"));
    node.readErrors(System.err::println);
    try {
      assertThat(Patience.take(answers)).isEqualTo("published");
      broker.process().freeze();
      node.send("append");
      assertThat(Patience.take(answers)).isEqualTo("sending");
      node.kill();
      assertThat(Patience.take(answers)).isEqualTo("ended");
    } finally {
      node.kill();
      broker.process().resume();
    }
    assertThat(topic.ids()).isNotEqualTo(Orders.upTo(22));

    PublishingNode successor = PublishingNode.start(cassandra, topic);
    try {
      Orders.append(successor.store(), 23, 30);
      get(successor.subscription().awaitCaughtUp(Patience.LIMIT));
      assertThat(topic.ids()).isEqualTo(Orders.upTo(30));
    } finally {
      successor.system().terminate();
      get(successor.system().getWhenTerminated());
    }
  }

  private void appendOneLargeEvent() throws Exception {
    append("a", "1", "small");
    append("a", "2", LARGE);
    append("a", "3", "small");
    append("b", "1", "small");
  }

  private static String[] tooLarge(Topic topic) {
    return new String[] {
      "event 2 of stream 'a' is too large for topic '%s'".formatted(topic.name()),
      "has 20",
      "max.request.size",
      "max.message.bytes"
    };
  }

  @Test
  void waitsAtARecordThatIsTooLargeUntilTheTopicTakesIt() throws Exception {
    Topic topic = Topic.create(broker, 1, 10_000);
    appendOneLargeEvent();

    DurableSubscription subscription = start(topic, topic.publisher());

    awaitError(subscription, tooLarge(topic));
    assertThat(topic.ids()).isEqualTo(Map.of("a", List.of("1")));
    topic.setMaxBytes(30_000);
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    assertThat(topic.ids()).isEqualTo(Map.of("a", List.of("1", "2", "3"), "b", List.of("1")));
  }

  @Test
  void waitsByDefaultAndOtherwiseFollowsThePolicyOfItsSubscription() throws Exception {
    appendOneLargeEvent();
    Topic topic = Topic.create(broker, 1, 10_000);

    DurableSubscription waits = topic.publisher().start(store, DurableSubscription.named("waits"));
    awaitError(waits, tooLarge(topic));
    assertThat(get(waits.parked())).isEmpty();

    DurableSubscription parks =
        topic
            .publisher()
            .start(store, DurableSubscription.named("parks").onFailure(FailurePolicy.parkStream()));
    get(parks.awaitCaughtUp(Patience.LIMIT));
    assertThat(get(parks.parked())).map(ParkedEvent::version).containsExactly(2L, 3L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void parksARecordThatIsTooLarge(boolean isLimitOfTopic) throws Exception {
    appendOneLargeEvent();
    for (FailurePolicy policy : List.of(FailurePolicy.parkStream(), FailurePolicy.parkEvent())) {
      Topic topic = Topic.create(broker, 1, isLimitOfTopic ? 10_000 : 1 << 20);
      KafkaPublisher publisher =
          topic.publisher(isLimitOfTopic ? Map.of() : Map.of("max.request.size", 10_000));

      DurableSubscription subscription = start(topic, publisher, policy);

      List<Long> parked = policy.keepsOrder() ? List.of(2L, 3L) : List.of(2L);
      List<String> published = policy.keepsOrder() ? List.of("1") : List.of("1", "3");
      await()
          .until(() ->
              get(subscription.parked()).size() == parked.size() && topic.ids().containsKey("b"));
      assertThat(get(subscription.parked()))
          .map(ParkedEvent::version)
          .containsExactlyInAnyOrderElementsOf(parked);
      assertThat(get(subscription.parked()))
          .anySatisfy(event -> assertThat(event.error()).contains(tooLarge(topic)));
      assertThat(topic.ids()).isEqualTo(Map.of("a", published, "b", List.of("1")));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void needsFewMoreRequestsForOneRecordThatIsTooLarge(boolean isLimitOfTopic) throws Exception {
    Orders.append(store, 1, 625);
    append("large", "1", "x".repeat(200_000));
    Orders.append(store, 626, 1250);
    Topic roomy = Topic.create(broker, 1);
    Topic tight = Topic.create(broker, 1, isLimitOfTopic ? 150_000 : 1 << 20);

    double usual = requestsToPublish(roomy, 1 << 20);
    double requests = requestsToPublish(tight, isLimitOfTopic ? 1 << 20 : 150_000);

    System.out.println("requests: " + requests + ", and without a refusal: " + usual);
    assertThat(tight.ids()).isEqualTo(Orders.upTo(1250));
    assertThat(requests).isLessThan(usual + 50);
  }

  private double requestsToPublish(Topic topic, int maxRequestBytes) throws Exception {
    Map<String, ?> settings =
        Map.of(
            "client.id",
            topic.name(),
            "batch.size",
            128 << 10,
            "metric.reporters",
            RequestCount.class.getName(),
            "max.request.size",
            maxRequestBytes,
            // Batches leave when they are full or flushed, however fast the machine is.
            "linger.ms",
            60_000);
    start(topic, topic.publisher(settings), FailurePolicy.parkEvent());
    await().until(() -> topic.ids().getOrDefault("Order|7", List.of()).size() == 1250);
    return RequestCount.of(topic.name());
  }

  @Test
  void fitsItsBatchesToASmallTopicWithAnOlderClient() throws Exception {
    Topic topic = Topic.create(broker, 1, 64 << 10);
    Path client = Path.of(Topic.class.getResource("/kafka-clients-3.9.1.jar").toURI());
    ChildJvm node =
        ChildJvm.startSmall(
            "burst",
            client + File.pathSeparator + CLASS_PATH,
            ProcessBuilder.Redirect.PIPE,
            List.of(
                "-Dholdfast.test.patience-seconds=" + Patience.LIMIT.toSeconds(),
                BurstNode.class.getName(),
                topic.address(),
                topic.name()));
    BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    node.readAnswers(answers::add, () -> answers.add("ended"));
    node.readErrors(System.err::println);
    try {
      assertThat(Patience.take(answers)).isEqualTo("published with 3.9.1");
    } finally {
      node.kill();
    }
    assertThat(topic.ids()).isEqualTo(Orders.upTo(BurstNode.EVENTS_OF_A_STREAM));
  }

  private EventStore storeWithOwnKeys() {
    EncryptionKeys keys =
        new EncryptionKeys() {
          @Override
          public Optional<String> keyIdFor(String type, Object payload) {
            return owner(payload);
          }

          @Override
          public Optional<SecretKey> key(String id) {
            return Optional.of(new SecretKeySpec(new byte[32], "AES"));
          }
        };
    return InMemoryEventStore.builder(system)
        .serializer(EncryptingEventSerializer.aesSiv(JSON, keys))
        .start();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sendsAnEncryptedPayloadInClearOnlyIfItIsToldTo(boolean hasSubject) throws Exception {
    store = hasSubject ? withSubjects().start() : storeWithOwnKeys();
    append("a", "1", "open");
    append("a", "2", SECRET);
    Topic refusing = Topic.create(broker, 1);
    Topic without = Topic.create(broker, 1);
    Topic clear = Topic.create(broker, 1);

    DurableSubscription refuses = start(refusing, refusing.publisher());
    publishAll(without, without.publisher().encryptedPayloads(EncryptedPayloads.LEAVE_OUT));
    get(
        clear
            .publisher()
            .encryptedPayloads(EncryptedPayloads.SEND_IN_CLEAR)
            .start(store, DurableSubscription.named("clear").keepsNoPersonalData())
            .awaitCaughtUp(Patience.LIMIT));

    awaitError(refuses, "event 2 of stream 'a' is stored encrypted", "SEND_IN_CLEAR");
    assertThat(error(refuses)).doesNotContain(SECRET);
    await().until(() -> !refusing.ids().isEmpty());
    String open = "{\"text\":\"open\"}";
    assertThat(refusing.events().get("a")).map(KafkaPublisherTest::data).containsExactly(open);
    assertThat(without.events().get("a")).map(KafkaPublisherTest::data).containsExactly(open, null);
    assertThat(clear.events().get("a"))
        .map(KafkaPublisherTest::data)
        .containsExactly(open, "{\"text\":\"secret\"}");
  }

  @Test
  void publishesAnErasedEventWithoutData() throws Exception {
    store = withSubjects().start();
    append("a", "1", SECRET);
    get(store.subjects().erase("ada"));
    Topic topic = Topic.create(broker, 1);

    publishAll(topic, topic.publisher());

    CloudEvent event = topic.events().get("a").get(0);
    assertThat(event.getType()).isEqualTo("Noted");
    assertThat(event.getData()).isNull();
  }

  @Test
  void publishesTheRedactedFormOfAnErasedEvent() throws Exception {
    store = withSubjects().redaction((type, payload) -> Optional.of(new Noted("gone"))).start();
    append("a", "1", SECRET);
    get(store.subjects().erase("ada"));
    Topic topic = Topic.create(broker, 1);

    publishAll(topic, topic.publisher());

    CloudEvent event = topic.events().get("a").get(0);
    assertThat(data(event)).isEqualTo("{\"text\":\"gone\"}");
    assertThat(event.getExtension("holdfastredacted")).isEqualTo("ada");
  }
}
