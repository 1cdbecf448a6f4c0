// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.settings.Section;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FeedSettingsTest {
  @Test
  void takesTheAdvancedSettingsOfItsStore() {
    Config root =
        ConfigFactory.parseString(
                "tenant2 = ${holdfast} { advanced.feed { settle-delay = 3 s, max-events-ahead = 4, max-parallel-reads = 5 } }")
            .withFallback(ConfigFactory.load())
            .resolve();
    FeedSettings settings = FeedSettings.of(Section.ofStore(root, "tenant2"));
    assertThat(settings.settleDelay()).isEqualTo(Duration.ofSeconds(3));
    assertThat(settings.maxEventsAhead()).isEqualTo(4);
    assertThat(settings.maxParallelReads()).isEqualTo(5);
  }
}
