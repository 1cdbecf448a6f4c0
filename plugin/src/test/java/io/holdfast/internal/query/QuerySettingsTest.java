// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.settings.Section;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuerySettingsTest {
  private static QuerySettings parse(String settings) {
    Config config = ConfigFactory.parseString(settings).withFallback(ConfigFactory.load());
    return QuerySettings.of(Section.of(config, "holdfast"));
  }

  @Test
  void hasDefaults() {
    assertThat(parse("").refreshInterval()).isEqualTo(Duration.ofSeconds(1));
    assertThat(parse("").writePlugin()).isEqualTo("journal");
  }

  @Test
  void takesThePageSizeOfItsStore() {
    assertThat(parse("holdfast.advanced.page-size = 7").pageSize()).isEqualTo(7);
  }

  @ParameterizedTest
  @CsvSource({
    "refresh-interval = 0 s, holdfast.query.refresh-interval",
    "settle-timeout = -1 s, holdfast.query.settle-timeout"
  })
  void refusesWhatIsOutOfRange(String setting, String path) {
    assertThatThrownBy(() -> parse("holdfast.query." + setting))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(path)
        .hasMessageContaining("must be");
  }
}
