// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.kafka.KafkaPublisher;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.test.KafkaBroker;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.pekko.util.ByteString;

/** The Kafka topic with the shop's orders, and another team's consumer, which drops repeats. */
final class OrderTopic implements AutoCloseable {
  private static final int PARTITIONS = 2;

  private final String name = "orders-" + UUID.randomUUID();
  private final Map<String, Object> settings;
  private final List<TopicPartition> partitions =
      IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(name, i)).toList();
  private final KafkaConsumer<String, String> consumer;
  private final Set<String> seen = new HashSet<>();
  private final Map<String, List<Object>> streams = new HashMap<>();
  private final EventSerializer serializer = Build.NEW.serializer();

  /** The keys of the records that have a customer's name, including repeats. */
  final Set<String> withNames = new HashSet<>();

  OrderTopic(KafkaBroker broker) {
    settings = Map.of("bootstrap.servers", broker.address());
    try (Admin admin = Admin.create(settings)) {
      NewTopic topic = new NewTopic(name, PARTITIONS, (short) 1);
      get(admin.createTopics(List.of(topic)).all().toCompletionStage());
    }
    consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.assign(partitions);
    consumer.seekToBeginning(partitions);
  }

  DurableSubscription startPublisher(EventStore store) {
    return KafkaPublisher.to(name, URI.create("/shop"), settings)
        .redactedForms()
        .start(
            store,
            DurableSubscription.named("to-kafka").filter(FeedFilter.all().entityType("Order")));
  }

  /** Reads to the topic's end, and returns all payloads by key, as the newest build reads them. */
  Map<String, List<Object>> read() {
    Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .until(() -> {
          consumer.poll(Duration.ZERO).forEach(this::add);
          return partitions.stream().allMatch(one -> consumer.position(one) >= ends.get(one));
        });
    return streams;
  }

  private void add(ConsumerRecord<String, String> record) {
    if (record.value().contains(Receipts.NAME_PREFIX)) {
      withNames.add(record.key());
    }
    if (seen.add(header(record, "ce_source") + " " + header(record, "ce_id"))) {
      SerializedPayload content =
          new SerializedPayload(
              header(record, "content-type"), ByteString.fromString(record.value()));
      streams
          .computeIfAbsent(record.key(), key -> new ArrayList<>())
          .add(serializer.deserialize(header(record, "ce_type"), content).get(0).payload());
    }
  }

  private static String header(ConsumerRecord<?, ?> record, String key) {
    return new String(record.headers().lastHeader(key).value(), UTF_8);
  }

  @Override
  public void close() {
    consumer.close();
  }
}
