// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class KafkaRecordTest {
  private final KafkaRecord record = KafkaRecord.ofStoredContent("booked");
  private final Logger logger = (Logger) LoggerFactory.getLogger(BinaryMode.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  @ParameterizedTest
  @CsvSource({
    "ce_tenant_id, acme, letters and digits",
    "ce_sales-region, eu, letters and digits",
    "ce_région, eu, letters and digits",
    "ce_time, yesterday, RFC 3339",
    "ce_Time, 2030-01-01T00:00:00, RFC 3339",
    "ce_dataschema, my schema, URI"
  })
  void warnsOnceOfAHeaderThatOnlyPlainConsumersCanRead(String name, String value, String remedy) {
    assertThat(record.withHeader(name, value).withHeader(name, value).headers())
        .containsEntry(name, value);
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .contains(name, remedy);
  }

  @ParameterizedTest
  @CsvSource({
    "Sales-Region, eu",
    "ce_region2, Île-de-France",
    "ce_salesRegion, eu",
    "ce_subject, room 101",
    "ce_time, 2030-01-01T00:00:00+01:00",
    "ce_dataschema, urn:shop:booked"
  })
  void takesAHeaderThatConsumersCanRead(String name, String value) {
    assertThat(record.withHeader(name, value).headers()).containsEntry(name, value);
    assertThat(log.list).isEmpty();
  }
}
