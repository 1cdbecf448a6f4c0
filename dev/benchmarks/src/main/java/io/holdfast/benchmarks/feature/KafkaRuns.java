// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.benchmarks.report.Results;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.kafka.KafkaPublisher;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the same records to one topic in three ways. The time runs from the start of a subject
 * until the broker has acknowledged all of them.
 */
final class KafkaRuns {
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 8;

  /** As the publisher has them. */
  private static final int BATCH_EVENTS = 10_000;

  private static final int BATCH_BYTES = 256 << 10;

  private static volatile CountDownLatch unacknowledged = new CountDownLatch(0);

  /** Counts the acknowledgements of all subjects. Kafka creates it by its name. */
  public static final class Counter implements ProducerInterceptor<String, byte[]> {
    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public ProducerRecord<String, byte[]> onSend(ProducerRecord<String, byte[]> record) {
      return record;
    }

    @Override
    public void onAcknowledgement(RecordMetadata metadata, @Nullable Exception failure) {
      if (failure == null) {
        unacknowledged.countDown();
      }
    }

    @Override
    public void close() {}
  }

  private final EventStore store;
  private final Map<String, Object> broker;
  private final int events;
  private final List<ConsumerRecord<String, byte[]>> records = new ArrayList<>();
  private int runs;

  KafkaRuns(EventStore store, String address, int events) throws Exception {

    this.store = store;
    this.broker = Map.of("bootstrap.servers", address);
    this.events = events;
    try (Admin admin = Admin.create(broker)) {
      NewTopic topic = new NewTopic(TOPIC, PARTITIONS, (short) 1);
      Blocking.await(admin.createTopics(List.of(topic)).all().toCompletionStage());
    }
    publisher();
    readRecords();
  }

  private void readRecords() {
    List<TopicPartition> all =
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
    try (KafkaConsumer<String, byte[]> consumer =
        new KafkaConsumer<>(broker, new StringDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(all);
      consumer.seekToBeginning(all);
      long stored = consumer.endOffsets(all).values().stream().mapToLong(end -> end).sum();
      if (stored != events) {
        throw new IllegalStateException("the topic has %s of %s events".formatted(stored, events));
      }
      while (records.size() < events) {
        consumer.poll(Duration.ofSeconds(1)).forEach(records::add);
      }
    }
    // A consumer gets them partition by partition.
    records.sort(Comparator.comparingLong(ConsumerRecord::offset));
  }

  /**
   * @param isReversed whether the publisher runs last
   */
  void measure(boolean isReversed, Results results) throws Exception {
    double first = isReversed ? bare() : publisher();
    double fed = bareBehindFeed();
    double last = isReversed ? publisher() : bare();
    double publisher = isReversed ? last : first;
    double bare = isReversed ? first : last;
    results.add("kafka", "events/s", "holdfast-kafka", publisher);
    results.add("kafka", "events/s", "feed and bare producer", fed);
    results.add("kafka", "events/s", "bare producer", bare);
  }

  private double publisher() throws Exception {
    long began = begin();
    DurableSubscription subscription =
        KafkaPublisher.to(TOPIC, URI.create("/shop"), settings())
            .start(store, DurableSubscription.named("run-" + runs));
    double rate = rateSince(began);
    Blocking.await(subscription.pause());
    return rate;
  }

  /** Reads no events, and converts none. */
  private double bare() throws Exception {
    long began = begin();
    try (Producer<String, byte[]> producer = producer()) {
      send(producer, 0, events);
      return rateSince(began);
    }
  }

  /** Reads the events with a subscription, and converts none. */
  private double bareBehindFeed() throws Exception {
    long began = begin();
    AtomicInteger sent = new AtomicInteger();
    try (Producer<String, byte[]> producer = producer()) {
      DurableSubscription subscription =
          DurableSubscription.named("run-" + runs)
              .startInBatches(
                  store,
                  BATCH_EVENTS,
                  batch -> {
                    send(producer, sent.getAndAdd(batch.size()), batch.size());
                    return completedFuture(batch);
                  });
      double rate = rateSince(began);
      Blocking.await(subscription.pause());
      return rate;
    }
  }

  private void send(Producer<String, byte[]> producer, int first, int count) {
    for (ConsumerRecord<String, byte[]> record : records.subList(first, first + count)) {
      var _ =
          producer.send(
              new ProducerRecord<>(TOPIC, null, record.key(), record.value(), record.headers()));
    }
    producer.flush();
  }

  private Map<String, Object> settings() {
    Map<String, Object> settings = new HashMap<>(broker);
    settings.put("acks", "all");
    settings.put("enable.idempotence", true);
    settings.put("batch.size", BATCH_BYTES);
    settings.put("interceptor.classes", List.of(Counter.class));
    return settings;
  }

  private Producer<String, byte[]> producer() {
    return new KafkaProducer<>(settings(), new StringSerializer(), new ByteArraySerializer());
  }

  private long begin() {
    runs++;
    unacknowledged = new CountDownLatch(events);
    return System.nanoTime();
  }

  private double rateSince(long began) throws Exception {
    if (!unacknowledged.await(30, TimeUnit.MINUTES)) {
      throw new TimeoutException(
          "%s of %s records were not acknowledged".formatted(unacknowledged.getCount(), events));
    }
    return events * 1e9 / (System.nanoTime() - began);
  }
}
