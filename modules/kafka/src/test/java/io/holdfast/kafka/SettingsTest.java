// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No publisher of these tests is started, so none connects. */
class SettingsTest {
  private static final String SERVERS = "bootstrap.servers";
  private static final URI SOURCE = URI.create("/shop");
  private static final String ADDRESS = "127.0.0.1:9092";

  @ParameterizedTest
  @CsvSource({
    "acks, 1, set it to all",
    "enable.idempotence, false, set it to true",
    "max.in.flight.requests.per.connection, 5, set it to 1",
    "partitioner.ignore.keys, true, set it to false",
    "transactional.id, orders, leave it out",
    "linger.ms, soon, Not a number"
  })
  void refusesASettingAtOnce(String name, String value, String remedy) {
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> KafkaPublisher.to("orders", SOURCE, Map.of(SERVERS, ADDRESS, name, value)))
        .withMessageContainingAll(name, value, remedy);
  }

  @Test
  void needsBrokersAndAValidTopic() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> KafkaPublisher.to("orders", SOURCE, Map.of()))
        .withMessageContaining(SERVERS);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> KafkaPublisher.to("my orders", SOURCE, Map.of(SERVERS, ADDRESS)))
        .withMessageContaining("'my orders'");
  }

  @Test
  void takesTheSettingsOfAnotherSafeProducer() {
    Map<String, ?> settings =
        Map.of(SERVERS, ADDRESS, "acks", -1, "enable.idempotence", true, "value.serializer", "a.B");

    assertThatCode(() -> KafkaPublisher.to("orders", SOURCE, settings)).doesNotThrowAnyException();
  }

  @Test
  void refusesARecordThatConsumersCouldNotIdentify() {
    KafkaRecord record = KafkaRecord.ofStoredContent("a");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> record.withHeader("ce_id", "1"))
        .withMessageContaining("ce_id");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> record.withTopic("a b"))
        .withMessageContaining("'a b'");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> KafkaPublisher.to("orders", URI.create(""), Map.of(SERVERS, ADDRESS)))
        .withMessageContaining("source");
  }
}
