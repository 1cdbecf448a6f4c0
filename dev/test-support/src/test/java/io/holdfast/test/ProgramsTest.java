// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ProgramsTest {
  @Test
  void aMissingProgramFailsOnlyInCi() {
    Map<String, String> ci = Map.of("CI", "true");
    assertThat(Programs.canTest("chromium", true, ci)).isTrue();
    assertThat(Programs.canTest("chromium", false, Map.of())).isFalse();
    assertThat(Programs.canTest("chromium", false, Map.of("CI", "false"))).isFalse();
    assertThatThrownBy(() -> Programs.canTest("chromium", false, ci))
        .hasMessageContainingAll("chromium", "CI=true");
  }
}
