// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;

/** Counts the requests of the producers that report to it. Kafka creates it by its name. */
public final class RequestCount implements MetricsReporter {
  private static final List<KafkaMetric> TOTALS = new CopyOnWriteArrayList<>();

  public RequestCount() {}

  static double of(String clientId) {
    return TOTALS.stream()
        .filter(total -> total.metricName().tags().get("client-id").startsWith(clientId))
        .mapToDouble(total -> (Double) total.metricValue())
        .sum();
  }

  @Override
  public void metricChange(KafkaMetric metric) {
    if (metric.metricName().name().equals("request-total")
        && metric.metricName().group().equals("producer-metrics")) {
      TOTALS.add(metric);
    }
  }

  @Override
  public void init(List<KafkaMetric> metrics) {}

  @Override
  public void configure(Map<String, ?> settings) {}

  @Override
  public void metricRemoval(KafkaMetric metric) {}

  @Override
  public void close() {}
}
