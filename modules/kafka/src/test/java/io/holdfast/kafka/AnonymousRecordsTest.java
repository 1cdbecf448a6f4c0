// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static io.holdfast.test.Patience.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.kafka.Orders.Noted;
import io.holdfast.test.Patience;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records of a contract that do not name the subject of their event. */
@Tag("slow")
@Tag("feed")
class AnonymousRecordsTest extends PublisherFixture {
  private static final KafkaRecord ROOM = KafkaRecord.of("booked", Map.of("room", "101"));

  @BeforeEach
  void storePersonalData() throws Exception {
    store = withSubjects().redaction((type, payload) -> Optional.of(new Noted("gone"))).start();
    append("a", "1", SECRET);
  }

  @Test
  void nameNobodyBeforeOrAfterTheErasure() throws Exception {
    Topic named = Topic.create(broker, 1);
    Topic rooms = Topic.create(broker, 1);
    KafkaRecord anonymous =
        ROOM.withoutDataSubject()
            .withTopic(rooms.name())
            .withKey("101")
            .withHeader("ce_floor", "1");
    KafkaPublisher publisher = inClear(named, ROOM, anonymous).announceErasures();

    get(publisher.start(store, DurableSubscription.named("before")).awaitCaughtUp(Patience.LIMIT));
    get(store.subjects().erase("ada"));
    get(publisher.start(store, DurableSubscription.named("after")).awaitCaughtUp(Patience.LIMIT));

    assertThat(headerNames(named)).contains("ce_holdfastsubject", "ce_holdfastredacted");
    assertThat(rooms.records()).hasSize(2);
    assertThat(dataOf(rooms, "101")).containsExactly("{\"room\":\"101\"}");
    assertThat(headerNames(rooms))
        .contains("ce_floor")
        .noneMatch(name -> name.contains("holdfast"));
  }

  @Test
  void haveTheStoredContentOnlyInItsRedactedForm() throws Exception {
    Topic topic = Topic.create(broker, 1);
    KafkaPublisher publisher =
        inClear(topic, KafkaRecord.ofStoredContent("copy").withoutDataSubject());

    awaitError(
        publisher.start(store, DurableSubscription.named("clear").keepsNoPersonalData()),
        "event 1 of stream 'a' has personal data",
        "withoutDataSubject()");
    get(
        publisher
            .redactedForms()
            .start(store, DurableSubscription.named("redacted").keepsNoPersonalData())
            .awaitCaughtUp(Patience.LIMIT));

    assertThat(dataOf(topic, "a")).containsExactly("{\"text\":\"gone\"}");
    assertThat(headerNames(topic)).noneMatch(name -> name.contains("holdfast"));
  }

  private static KafkaPublisher inClear(Topic topic, KafkaRecord... records) {
    return topic
        .publisherFrom("/hotel")
        .encryptedPayloads(EncryptedPayloads.SEND_IN_CLEAR)
        .records(event -> List.of(records));
  }

  private static List<String> headerNames(Topic topic) {
    return topic.records().stream()
        .flatMap(record -> List.of(record.headers().toArray()).stream())
        .map(Header::key)
        .toList();
  }
}
