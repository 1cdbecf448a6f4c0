// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import io.holdfast.test.Released;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The system properties that the test kit asks for. */
class ReleasedTestSettingsTest {
  @Test
  void noPropertyIsGone() {
    List<String> asked = new ArrayList<>();
    var _ =
        TestSettings.from((String name) -> {
          asked.add(name);
          return Optional.empty();
        });
    Released.named("settings").check(asked);
  }
}
