// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

class ConsoleSettingsTest {
  private static ConsoleSettings with(String settings) {
    return ConsoleSettings.of(
        ConfigFactory.parseString(settings)
            .atPath("holdfast.console")
            .withFallback(ConfigFactory.defaultReference()));
  }

  @Test
  void isClosedByDefault() {
    ConsoleSettings defaults = with("");
    assertThat(defaults.http().host()).isEqualTo("127.0.0.1");
    assertThat(defaults.http().token()).hasSize(48).isNotEqualTo(with("").http().token());
    assertThat(defaults.actions()).isFalse();
    assertThat(defaults.showsDecrypted()).isFalse();
  }

  @Test
  void anotherAddressNeedsATokenThatIsHardToGuess() {
    assertThatThrownBy(() -> with("host = node1"))
        .hasMessageContaining("set holdfast.console.token");
    assertThatThrownBy(() -> with("host = node1, token = tiny"))
        .hasMessageContaining("at least 16")
        .hasMessageNotContaining("tiny");
    assertThat(with("host = node1, token = abcdef0123456789").isTokenGenerated()).isFalse();
  }
}
