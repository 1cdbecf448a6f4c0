// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import io.cloudevents.CloudEvent;
import io.cloudevents.kafka.CloudEventDeserializer;
import io.holdfast.test.KafkaBroker;
import io.holdfast.test.Patience;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A topic on the broker of the tests, as a consumer with the SDK of CloudEvents sees it. */
record Topic(String address, String name, int partitions) {
  private static final String MAX_BYTES = "max.message.bytes";

  static Topic create(KafkaBroker broker, int partitions) throws Exception {
    return create(broker, partitions, 1 << 20);
  }

  static Topic create(KafkaBroker broker, int partitions, int maxBytes) throws Exception {
    Topic topic = new Topic(broker.address(), "t" + UUID.randomUUID(), partitions);
    NewTopic created =
        new NewTopic(topic.name, partitions, (short) 1)
            .configs(Map.of(MAX_BYTES, Integer.toString(maxBytes)));
    try (Admin admin = Admin.create(topic.patientSettings())) {
      Patience.get(admin.createTopics(List.of(created)).all().toCompletionStage());
    }
    return topic;
  }

  void setMaxBytes(int maxBytes) throws Exception {
    AlterConfigOp change =
        new AlterConfigOp(
            new ConfigEntry(MAX_BYTES, Integer.toString(maxBytes)), AlterConfigOp.OpType.SET);
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
    try (Admin admin = Admin.create(patientSettings())) {
      Patience.get(
          admin.incrementalAlterConfigs(Map.of(topic, List.of(change))).all().toCompletionStage());
    }
  }

  private Map<String, Object> patientSettings() {
    int millis = (int) Patience.LIMIT.toMillis();
    return Map.of(
        "bootstrap.servers",
        address,
        "request.timeout.ms",
        millis,
        "default.api.timeout.ms",
        millis);
  }

  KafkaPublisher publisher() {
    return publisher(Map.of());
  }

  KafkaPublisher publisher(Map<String, ?> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", address);
    return KafkaPublisher.to(name, URI.create("/shop"), settings);
  }

  KafkaPublisher publisherFrom(String source) {
    return KafkaPublisher.to(name, URI.create(source), Map.of("bootstrap.servers", address));
  }

  /** The events that it has now by their keys, without repeats of a source and id. */
  Map<String, List<CloudEvent>> events() {
    Map<String, List<CloudEvent>> events = new TreeMap<>();
    Set<String> seen = new HashSet<>();
    for (ConsumerRecord<String, CloudEvent> record : records()) {
      if (seen.add(record.value().getSource() + " " + record.value().getId())) {
        events.computeIfAbsent(record.key(), key -> new ArrayList<>()).add(record.value());
      }
    }
    return events;
  }

  /** All records that it has now, with repeats. */
  List<ConsumerRecord<String, CloudEvent>> records() {
    List<TopicPartition> all =
        IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(name, i)).toList();
    Map<String, Object> settings = new HashMap<>(patientSettings());
    settings.put("fetch.max.wait.ms", 10);
    List<ConsumerRecord<String, CloudEvent>> records = new ArrayList<>();
    try (KafkaConsumer<String, CloudEvent> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new CloudEventDeserializer())) {
      consumer.assign(all);
      consumer.seekToBeginning(all);
      Map<TopicPartition, Long> ends = consumer.endOffsets(all);
      while (all.stream()
          .anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
      }
    }
    return records;
  }

  /** The ids that the {@link #events} have in the store. */
  Map<String, List<String>> ids() {
    Map<String, List<String>> ids = new TreeMap<>();
    events()
        .forEach((key, events) ->
            ids.put(
                key,
                events.stream().map(event -> (String) event.getExtension("holdfastid")).toList()));
    return ids;
  }
}
