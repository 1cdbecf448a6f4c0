// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.common;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class SharedPagesTest {
  private long nanos;
  private final Clocks clocks =
      new Clocks(() -> Instant.EPOCH, () -> ++nanos, pause -> completedFuture(null));
  private final SharedPages<Integer, Long> pages = new SharedPages<>(clocks, 10, weight -> weight);
  private final Moment began = clocks.now();

  @Test
  void servesAPageOnlyForAShortTime() {
    pages.add(1, clocks.now(), completedFuture(1L));
    assertThat(pages.find(1, began)).isNotNull();
    nanos += SharedPages.MAX_AGE.toNanos();
    assertThat(pages.find(1, began)).isNull();
  }

  @Test
  void dropsTheOldestPagesBeyondItsWeight() {
    for (int key : new int[] {1, 2, 2, 2, 3}) {
      assertThat(pages.find(1, began) == null).isEqualTo(key == 1);
      pages.add(key, clocks.now(), completedFuture(4L));
    }
    assertThat(pages.find(1, began)).isNull();
    assertThat(pages.find(2, began)).isNotNull();
    assertThat(pages.find(3, began)).isNotNull();
  }
}
