// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console;

import com.typesafe.config.ConfigFactory;
import io.holdfast.test.Released;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReleasedSettingsTest {
  @Test
  void keepsAllSettings() throws Exception {
    Released.named("settings")
        .check(
            ConfigFactory.defaultReference().withOnlyPath("holdfast.console").entrySet().stream()
                .map(Map.Entry::getKey)
                .toList());
  }
}
