// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static io.holdfast.test.Patience.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.cloudevents.CloudEvent;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.kafka.Orders.Noted;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Contracts, identities and personal data. */
@Tag("slow")
@Tag("feed")
class ChosenRecordsTest extends PublisherFixture {
  private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
  private static final String ERASED = "io.holdfast.subject.erased";

  private void publish(KafkaPublisher publisher) throws Exception {
    get(
        publisher
            .start(store, DurableSubscription.named("p" + UUID.randomUUID()))
            .awaitCaughtUp(Patience.LIMIT));
  }

  private static Map<String, String> headers(ConsumerRecord<?, ?> record) {
    Map<String, String> headers = new HashMap<>();
    record
        .headers()
        .forEach(header -> headers.put(header.key(), new String(header.value(), UTF_8)));
    return headers;
  }

  @Test
  void publishesOnlyWhatTheFunctionChooses() throws Exception {
    store = withSubjects().start();
    EventMetadata internal = NONE.withUserId("u").with("margin", 4).with("traceparent", TRACE);
    get(
        store.append(
            AppendEventInput.of(
                "a", new NewEvent<>("1", "Noted", new Noted("n"), internal, Set.of("t")))));
    append("a", "2", SECRET);
    Topic topic = Topic.create(broker, 1);
    Topic other = Topic.create(broker, 1);
    KafkaRecord line =
        KafkaRecord.of("line", Map.of("n", 1)).withKey("k").withHeader("region", "eu");
    KafkaRecord copy = KafkaRecord.ofStoredContent("copy").withTopic(other.name());

    // The second publisher repeats the records, as a later build with one more record.
    for (List<KafkaRecord> records : List.of(List.of(line, line), List.of(copy, line, line))) {
      publish(
          topic
              .publisherFrom("/shop")
              .records(event -> event.payload().equals(new Noted("n")) ? records : List.of()));
    }

    assertThat(topic.records()).hasSize(4);
    assertThat(dataOf(topic, "k")).containsExactly("{\"n\":1}", "{\"n\":1}");
    assertThat(dataOf(other, "a")).containsExactly("{\"text\":\"n\"}");
    assertThat(headers(topic.records().get(0)))
        .containsAllEntriesOf(
            Map.of(
                "ce_source",
                "/shop",
                "ce_type",
                "line",
                "ce_subject",
                "k",
                "region",
                "eu",
                "traceparent",
                TRACE))
        .containsOnlyKeys(
            "ce_specversion",
            "ce_id",
            "ce_source",
            "ce_type",
            "ce_subject",
            "ce_time",
            "content-type",
            "region",
            "traceparent",
            "ce_traceparent");
  }

  @Test
  void parksOnlyTheEventAtWhichTheFunctionFails() throws Exception {
    Orders.append(store, 1, 20);
    append("bad", "1", "x");
    Orders.append(store, 21, 40);
    Topic topic = Topic.create(broker, 1);

    DurableSubscription subscription =
        start(
            topic,
            topic
                .publisherFrom("/shop")
                .records(event ->
                    List.of(
                        KafkaRecord.of(
                            "number", Integer.valueOf(event.payloadAs(Noted.class).text())))),
            FailurePolicy.parkEvent());

    await().until(() -> dataOf(topic, "Order|7").size() == 40);
    assertThat(topic.records()).hasSize(8 * 40);
    assertThat(get(subscription.parked())).map(ParkedEvent::streamId).containsExactly("bad");
  }

  @Test
  void givesDifferentEventsDifferentIdentities() throws Exception {
    Topic topic = Topic.create(broker, 1);
    EventMetadata foreign = NONE.with("source", "web").with("time", "2020-01-01T00:00:00Z");
    record Origin(String source, long millis) {}
    // The third is the first after a restore has lost its events.
    for (Origin origin :
        List.of(new Origin("/eu", 1), new Origin("/us", 1), new Origin("/eu", 2))) {
      store =
          InMemoryEventStore.builder(system)
              .serializer(JSON)
              .clock(InstantSource.fixed(Instant.ofEpochMilli(origin.millis())))
              .start();
      append("a", "1", "n");
      for (String stream : List.of("b", "c")) {
        get(
            store.append(
                AppendEventInput.of(
                    stream, NewEvent.of(new Noted("n")).withId("1").withMetadata(foreign))));
      }
      publish(topic.publisherFrom(origin.source()));
    }

    assertThat(topic.events().values()).map(List::size).containsExactly(3, 3, 3);
    assertThat(headers(topic.records().get(0)))
        .containsAllEntriesOf(
            Map.of(
                "ce_id",
                "f76c6f6a-2bdd-3df5-b065-7d80bc206df3",
                "ce_holdfastsource",
                "holdfast:a/1",
                "ce_holdfastid",
                "1"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void publishesTheRedactedFormBeforeTheErasure(boolean isWrapped) throws Exception {
    Deque<Noted> forms = new ArrayDeque<>(List.of(new Noted("gone")));
    store = withSubjects().redaction((type, payload) -> Optional.ofNullable(forms.poll())).start();
    store = isWrapped ? new Copying(store, same -> same) : store;
    append("a", "1", SECRET);
    append("a", "2", SECRET);
    Topic topic = Topic.create(broker, 1);
    Topic chosen = Topic.create(broker, 1);

    DurableSubscription refuses = start(topic, topic.publisherFrom("/shop").redactedForms());
    publish(
        chosen
            .publisherFrom("/shop")
            .redactedForms()
            .encryptedPayloads(EncryptedPayloads.LEAVE_OUT)
            .records(event -> List.of(KafkaRecord.of("seen", event.payload()))));

    awaitError(refuses, "event 2 of stream 'a' is stored encrypted");
    assertThat(dataOf(topic, "a")).containsExactly("{\"text\":\"gone\"}");
    assertThat(headers(topic.records().get(0)))
        .containsEntry("ce_holdfastredacted", "ada")
        .doesNotContainKey("ce_holdfastsubject");
    assertThat(dataOf(chosen, "a")).containsExactly("{\"text\":\"gone\"}", "{\"subject\":\"ada\"}");
  }

  @Test
  void announcesAnErasureAfterTheDataInEachPartition() throws Exception {
    store = withSubjects().start();
    for (int i = 0; i < 8; i++) {
      append("s" + i, "1", SECRET);
    }
    Topic topic = Topic.create(broker, 3);
    BlockingQueue<String> own = new LinkedBlockingQueue<>();
    DurableSubscription subscription =
        topic
            .publisherFrom("/shop")
            .encryptedPayloads(EncryptedPayloads.SEND_IN_CLEAR)
            .announceErasures()
            .start(
                store,
                DurableSubscription.named("clear")
                    .onErased(subject -> completedFuture(own.add(subject))));
    get(subscription.awaitCaughtUp(Patience.LIMIT));

    get(store.subjects().erase("ada"));

    assertThat(Patience.take(own)).isEqualTo("ada");
    Map<Integer, String> lastTypes = new HashMap<>();
    for (ConsumerRecord<String, CloudEvent> record : topic.records()) {
      assertThat(record.value().getExtension("holdfastsubject")).isEqualTo("ada");
      lastTypes.put(record.partition(), record.value().getType());
    }
    assertThat(lastTypes).isEqualTo(Map.of(0, ERASED, 1, ERASED, 2, ERASED));
    assertThat(topic.events().get("ada")).hasSizeGreaterThanOrEqualTo(3);
  }

  @Test
  void sendsInClearOnlyIfItFollowsErasures() throws Exception {
    store = withSubjects().start();
    KafkaPublisher publisher = Topic.create(broker, 1).publisherFrom("/shop");
    KafkaPublisher clear = publisher.encryptedPayloads(EncryptedPayloads.SEND_IN_CLEAR);

    assertThatIllegalStateException()
        .isThrownBy(() -> publish(clear))
        .withMessageContaining("announceErasures()");
    publish(clear.announceErasures());
    publish(publisher);
    publish(publisher.encryptedPayloads(EncryptedPayloads.LEAVE_OUT));
  }

  @Test
  void sendsNoDataWhoseErasureItCouldNotAnnounce() throws Exception {
    store = withSubjects().start();
    append("a", "1", SECRET);
    Topic topic = Topic.create(broker, 1);
    Topic other = Topic.create(broker, 1);
    KafkaPublisher clear =
        topic
            .publisherFrom("/shop")
            .encryptedPayloads(EncryptedPayloads.SEND_IN_CLEAR)
            .announceErasures();

    awaitError(
        start(
            other,
            clear.records(
                event -> List.of(KafkaRecord.ofStoredContent("a").withTopic(other.name())))),
        other.name(),
        "announceErasures");
    store = new Copying(store, same -> same);
    awaitError(start(topic, clear), "let the wrapper keep subjects");

    assertThat(topic.records()).isEmpty();
    assertThat(other.records()).isEmpty();
  }

  @Test
  void neverSendsAWrappersPayloadInPlaceOfARedactedForm() throws Exception {
    store = withSubjects().redaction((type, payload) -> Optional.of(new Noted("gone"))).start();
    store = new Copying(store, payload -> new Noted(payload.toString()));
    append("a", "1", SECRET);
    Topic topic = Topic.create(broker, 1);

    get(
        topic
            .publisherFrom("/shop")
            .redactedForms()
            .encryptedPayloads(EncryptedPayloads.SEND_IN_CLEAR)
            .start(store, DurableSubscription.named("redacted").keepsNoPersonalData())
            .awaitCaughtUp(Patience.LIMIT));

    assertThat(dataOf(topic, "a")).hasSize(1).containsOnlyNulls();
  }
}
