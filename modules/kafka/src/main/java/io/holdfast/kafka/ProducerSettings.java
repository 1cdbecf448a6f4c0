// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Checks the user's settings for Kafka's producer, and adds those that {@link Sender} needs. */
final class ProducerSettings {
  private static final Map<String, String> FIXED =
      Map.of(
          "enable.idempotence", "true",
          "acks", "all",
          "max.in.flight.requests.per.connection", "1",
          "partitioner.ignore.keys", "false");

  /** Only one request is in flight, so it should be able to carry more than Kafka's 16 KiB. */
  private static final int BATCH_BYTES = 256 << 10;

  private ProducerSettings() {}

  static Map<String, Object> complete(Map<String, ?> given) {
    Map<String, Object> settings = new HashMap<>(given);
    settings.values().removeIf(value -> value == null);
    if (!settings.containsKey("bootstrap.servers")) {
      throw new IllegalArgumentException(
          "the producer's settings have no bootstrap.servers; set it to brokers such as kafka:9092");
    } else if (settings.containsKey("transactional.id")) {
      throw new IllegalArgumentException(
          "transactional.id is '%s', but the publisher uses no transactions; leave it out"
              .formatted(settings.get("transactional.id")));
    }
    settings.computeIfPresent("acks", (name, acks) -> acks.toString().equals("-1") ? "all" : acks);
    FIXED.forEach((name, value) -> {
      Object former = settings.put(name, value);
      if (former != null && !value.equalsIgnoreCase(former.toString().strip())) {
        throw new IllegalArgumentException(
            "%s is '%s', which could lose or reorder events; set it to %s, or leave it out"
                .formatted(name, former, value));
      }
    });
    settings.putIfAbsent("batch.size", BATCH_BYTES);
    settings.put("key.serializer", StringSerializer.class);
    settings.put("value.serializer", ByteArraySerializer.class);
    try {
      var _ = new ProducerConfig(settings); // checks names of classes, and ranges
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    return Map.copyOf(settings);
  }
}
