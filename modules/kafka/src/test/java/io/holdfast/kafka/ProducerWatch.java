// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Notes what the producers of this JVM do. Kafka creates it by its name. */
public final class ProducerWatch implements ProducerInterceptor<String, byte[]> {
  static final List<String> SENT_KEYS = new CopyOnWriteArrayList<>();
  private static final List<String> CLOSED = new CopyOnWriteArrayList<>();
  private static final List<String> OPENED = new CopyOnWriteArrayList<>();

  private volatile String clientId = "";

  public ProducerWatch() {}

  static long opened(String clientId) {
    return OPENED.stream().filter(id -> id.startsWith(clientId)).count();
  }

  static long closed(String clientId) {
    return CLOSED.stream().filter(id -> id.startsWith(clientId)).distinct().count();
  }

  @Override
  public void configure(Map<String, ?> settings) {
    clientId = String.valueOf(settings.get("client.id"));
    OPENED.add(clientId);
  }

  @Override
  public ProducerRecord<String, byte[]> onSend(ProducerRecord<String, byte[]> record) {
    SENT_KEYS.add(record.key());
    return record;
  }

  @Override
  public void onAcknowledgement(RecordMetadata metadata, Exception failure) {}

  @Override
  public void close() {
    CLOSED.add(clientId);
  }
}
