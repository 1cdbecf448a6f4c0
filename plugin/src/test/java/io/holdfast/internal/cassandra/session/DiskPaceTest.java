// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DiskPaceTest {
  private static final long MILLI = 1_000_000;

  @Test
  void aDiskIsSlowUnlessARecentRequestWasQuickForItsPartitions() {
    DiskPace pace = new DiskPace(() -> true, 0);
    pace.stored(1, 0, 5 * MILLI);
    assertThat(pace.isSlow(5 * MILLI)).isTrue();

    pace.stored(10, 0, 10 * MILLI);
    pace.stored(1, 0, 500 * MILLI);
    assertThat(pace.isSlow(500 * MILLI)).isFalse();
    assertThat(pace.isSlow(1_010 * MILLI)).isTrue();
  }

  @Test
  void latencyUnderOverloadIsNoSlowDisk() {
    DiskPace pace = new DiskPace(() -> true, 0);
    for (int i = 0; i < DiskPace.THREADS; i++) {
      pace.began(completedFuture(null), 0);
      pace.began(new CompletableFuture<>(), 0);
    }
    assertThat(pace.isSlow(0)).isTrue();

    pace.began(new CompletableFuture<>(), 0);
    assertThat(pace.isSlow(0)).isFalse();
  }

  @Test
  void latencyWithoutSyncsIsNoSlowDisk() {
    DiskPace pace = new DiskPace(() -> false, 0);
    pace.stored(1, 0, 50 * MILLI);
    assertThat(pace.isSlow(50 * MILLI)).isFalse();
  }
}
