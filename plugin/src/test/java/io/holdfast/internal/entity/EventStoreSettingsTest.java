// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventStoreSettingsTest {
  @Test
  void letsPagesGrowUnlessTheApplicationSetsTheirLimit() {
    Config defaults =
        ConfigFactory.parseString("holdfast.cassandra.max-read-bytes = 256 MiB")
            .withFallback(ConfigFactory.load());
    assertThat(defaults.getString("holdfast.event-store.max-read-bytes")).isEqualTo("auto");
    assertThat(EventStoreSettings.of(defaults).readBytes().largestPage()).isEqualTo(64 << 20);

    Config chosen =
        ConfigFactory.parseString("holdfast.event-store.max-read-bytes = 8 MiB")
            .withFallback(defaults);
    assertThat(EventStoreSettings.of(chosen).readBytes().largestPage()).isEqualTo(8 << 20);
    assertThat(EventStoreSettings.of(chosen).readBytes().result()).isEqualTo(128 << 20);
  }

  @ParameterizedTest
  @CsvSource({
    "journal, nothing, the section of a journal",
    "entity-type, ' ', a name",
    "read-timeout, -1 s, from 0 to 200 days",
    "passivate-after, 201 days, from 0 to 200 days"
  })
  void refusesWhatNoStreamCouldUse(String key, String value, String must) {
    String path = "holdfast.event-store." + key;
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            EventStoreSettings.of(
                ConfigFactory.parseString("%s = \"%s\"".formatted(path, value))
                    .withFallback(ConfigFactory.load())))
        .withMessageContainingAll(path, value, "must be " + must);
  }
}
