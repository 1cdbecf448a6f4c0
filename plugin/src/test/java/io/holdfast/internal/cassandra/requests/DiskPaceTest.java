// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.requests;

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
    assertThat(pace.groupSize(5 * MILLI)).isOne();

    pace.stored(10, 0, 10 * MILLI);
    pace.stored(1, 0, 500 * MILLI);
    assertThat(pace.groupSize(500 * MILLI)).isEqualTo(Integer.MAX_VALUE);
    assertThat(pace.groupSize(1_010 * MILLI)).isOne();
  }

  @Test
  void groupsOnASlowDiskGrowWithTheWritesInFlight() {
    DiskPace pace = new DiskPace(() -> true, 0);
    CompletableFuture<Void> answer = new CompletableFuture<>();
    for (int i = 0; i < 64; i++) {
      pace.began(completedFuture(null));
      pace.began(answer);
    }
    assertThat(pace.groupSize(0)).isOne();

    for (int i = 64; i < 200; i++) {
      pace.began(answer);
    }
    assertThat(pace.groupSize(0)).isEqualTo(4);

    answer.complete(null);
    assertThat(pace.groupSize(0)).isOne();
  }

  @Test
  void latencyWithoutSyncsIsNoSlowDisk() {
    DiskPace pace = new DiskPace(() -> false, 0);
    pace.stored(1, 0, 50 * MILLI);
    assertThat(pace.groupSize(50 * MILLI)).isEqualTo(Integer.MAX_VALUE);
  }
}
