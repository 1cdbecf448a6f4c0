// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.cassandra.events.RangeCursor.Gap;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RangeCursorTest {
  private static RangeCursor over(long from, long to, boolean reverse) {
    return new RangeCursor(
        new EventPages.Range(from, to, Long.MAX_VALUE, 10, reverse), new Partitions(5), null);
  }

  private static List<Long> partitions(RangeCursor cursor) {
    List<Long> partitions = new ArrayList<>();
    while (cursor.nextPartition()) {
      partitions.add(cursor.partitionNr());
    }
    return partitions;
  }

  @Test
  void visitsEveryPartitionThatMayHaveARow() {
    assertThat(partitions(over(1, 5, false))).containsExactly(0L);
    assertThat(partitions(over(11, 18, false))).containsExactly(1L, 2L, 3L);
    assertThat(partitions(over(11, 18, true))).containsExactly(3L, 2L, 1L);
  }

  @Test
  void findsGapsInBothDirections() {
    RangeCursor forwards = over(3, 12, false);
    assertThat(forwards.pass(3)).isEmpty();
    assertThat(forwards.pass(6)).contains(new Gap(4, 5));
    assertThat(forwards.hasPassed(6)).isTrue();
    assertThat(forwards.hasPassed(7)).isFalse();
    assertThat(forwards.left()).isEqualTo(6);
    assertThat(forwards.gapAtEnd()).contains(new Gap(7, 12));

    RangeCursor backwards = over(3, 12, true);
    assertThat(backwards.pass(10)).contains(new Gap(11, 12));
    assertThat(backwards.pass(9)).isEmpty();
    assertThat(backwards.hasPassed(9)).isTrue();
    assertThat(backwards.hasPassed(8)).isFalse();
    assertThat(backwards.left()).isEqualTo(6);
    assertThat(backwards.gapAtEnd()).contains(new Gap(3, 8));
  }

  @Test
  void endsBehindTheLastRow() {
    for (boolean reverse : List.of(false, true)) {
      RangeCursor cursor = over(4, 4, reverse);
      assertThat(cursor.isAtEnd()).isFalse();
      assertThat(cursor.pass(4)).isEmpty();
      assertThat(cursor.isAtEnd()).isTrue();
      assertThat(cursor.left()).isZero();
      assertThat(cursor.gapAtEnd()).isEmpty();
    }
  }
}
