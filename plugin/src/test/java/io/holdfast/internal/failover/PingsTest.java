// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PingsTest {
  @ParameterizedTest
  @CsvSource({"3 s, 10", "1 s, 10", "19 s, 50"})
  void aPeerIsUnresponsiveAfterHalfOfWhatPekkoAcceptsButNotBeforeTwoSeconds(
      String pause, int rounds) {
    Pings pings =
        new Pings(
            ConfigFactory.parseString(
                "pekko.cluster.failure-detector { heartbeat-interval = 1 s, acceptable-heartbeat-pause = %s }"
                    .formatted(pause)),
            Duration.ofMillis(200));
    for (int i = 0; i < rounds; i++) {
      assertThat(pings.isUnresponsive("dead")).isFalse();
      pings.answered("slow");
      pings.sent(List.of("dead", "slow"));
    }
    assertThat(pings.isUnresponsive("dead")).isTrue();
    assertThat(pings.isUnresponsive("slow")).isFalse();

    pings.answered("dead");
    assertThat(pings.isUnresponsive("dead")).isFalse();
  }
}
