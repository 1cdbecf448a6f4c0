// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class PekkoVersionTest {
  @Test
  void refusesOnlyVersionsOutsideTheRange() {
    PekkoVersion.check();
    List.of("1.2.0", "1.10.3", "1.8.0-M1+5-SNAPSHOT", "2.0.0-M4", "2.3.0")
        .forEach(PekkoVersion::check);
    for (String version : List.of("1.0.3", "1.1.5", "3.0.0-M1", "12.3.0")) {
      assertThatThrownBy(() -> PekkoVersion.check(version))
          .hasMessageContainingAll(version, "1.2.0 or later, below 3.0", "pekko-bom");
    }
  }
}
