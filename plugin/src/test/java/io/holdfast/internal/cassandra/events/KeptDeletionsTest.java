// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.fence.RecoveredStream;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class KeptDeletionsTest {
  private static final Duration STEP = Duration.ofMillis(10);

  @Test
  void keepsItsFormatAndOtherProperties() {
    String stored = KeptDeletions.in("{\"closed\":true}").with(5, 17, STEP);

    assertThat(stored).isEqualTo("{\"closed\":true,\"kept\":[[5,17]]}");
    assertThat(KeptDeletions.hasOtherProperties(stored)).isTrue();
    assertThat(KeptDeletions.hasOtherProperties("{}")).isTrue();
    assertThat(KeptDeletions.hasOtherProperties("{\"kept\":[]}")).isFalse();
  }

  @Test
  void staysSmallAndLetsNothingExpireEarly() {
    String stored = "{}";
    for (int i = 1; i <= 1000; i++) {
      stored = KeptDeletions.in(stored).with(i, i, STEP);
    }
    KeptDeletions kept = KeptDeletions.in(stored);

    assertThat(stored.length()).isLessThan(500);
    assertThat(kept.madeBy(105)).isEqualTo(99);
    assertThat(kept.madeBy(1000)).isEqualTo(1000);
    for (int time = 0; time < 1000; time++) {
      assertThat(kept.madeBy(time)).isLessThanOrEqualTo(time);
    }
  }

  @Test
  void deletedNumbersStayUsedUpAfterARestore() {
    assertThat(
            KeptDeletions.applyTo(new RecoveredStream(3, 0, "{\"kept\":[[5,1]]}"))
                .highestSequenceNr())
        .isEqualTo(5);
  }
}
