// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LanesTest {
  @Test
  void aStreamIsInTheLaneOfItsSlice() {
    for (int i = 0; i < 10_000; i++) {
      String id = "Order|" + i * 7919;
      int slice = FeedFilter.sliceOf(id);
      assertThat(Lanes.ofSlices(slice, slice)).isEqualTo(new Lanes(1 << Lanes.of(id)));
    }
    assertThat(Lanes.ofSlices(0, FeedFilter.NUMBER_OF_SLICES - 1)).isEqualTo(Lanes.ALL);
  }

  @Test
  void keysStayAsTheyAreStored() {
    assertThat(CopyFormat.laneKey(new LogEntry("a", 2, 2, 1, Set.of(), Set.of())))
        .isEqualTo(0x0c00_0061_0000_0002L);
  }

  @Test
  void aQuerySelectsEachWantedLaneAndOthersOnlyIfItHasTooFewRanges() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      int wanted = random.nextInt();
      Object[] values = new Lanes(wanted).values(Lanes.RANGES);
      int selected = 0;
      for (int lane = 0; lane < Lanes.COUNT; lane++) {
        for (int range = 0; range < values.length; range += 2) {
          boolean isIn =
              (Long) values[range] <= Lanes.key(lane, 0)
                  && Lanes.key(lane, -1) <= (Long) values[range + 1];
          selected |= isIn ? 1 << lane : 0;
        }
      }
      boolean fits = new Lanes(wanted).ranges() <= Lanes.RANGES;
      assertThat(fits ? selected : (selected & wanted)).isEqualTo(wanted);
    }
  }
}
