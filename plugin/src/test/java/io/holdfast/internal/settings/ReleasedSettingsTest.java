// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import io.holdfast.test.Released;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every documented setting still exists. {@code ReferenceConfigTest} shows that each is read. */
class ReleasedSettingsTest {
  /** A section without keys counts as a setting. */
  private static Stream<String> names(String path, ConfigValue value) {
    return value instanceof ConfigObject section && !section.isEmpty()
        ? section.entrySet().stream()
            .flatMap(key -> names(path + "." + key.getKey(), key.getValue()))
        : Stream.of(path);
  }

  @Test
  void noNameIsGone() {
    Config reference = ConfigFactory.parseResources("reference.conf").getConfig("holdfast");
    Released.named("settings").check(names("holdfast", reference.root()).toList());
  }
}
