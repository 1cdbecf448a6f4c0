// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.SuspectedWriters.Suspicion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CommitLogKeysTest {
  private static long swept(long heartbeatMillis, int stage, int part) {
    Instant heartbeat = Instant.ofEpochMilli(heartbeatMillis);
    return CommitLogKeys.sweptPosition(new Suspicion(new UUID(0, 1), heartbeat, stage), part);
  }

  @Test
  void keepsTheStoredValues() {
    assertThat(CommitLogKeys.bucketOf(9_999)).isZero();
    assertThat(CommitLogKeys.bucketOf(10_000)).isEqualTo(1);
    assertThat(CommitLogKeys.BEGIN).isZero();
    assertThat(CommitLogKeys.LIMIT).isEqualTo(-10_000);
    assertThat(CommitLogKeys.SEAL).isEqualTo(-10_001);
    assertThat(CommitLogKeys.bucketOf(CommitLogKeys.SEAL)).isEqualTo(-1);
    assertThat(swept(1_798_000_000_000L, 2, 15)).isEqualTo(-17_980_000_000_010_215L);
    assertThat(CommitLogKeys.POINTERS_BUCKET).isEqualTo(Long.MIN_VALUE);
    assertThat(CommitLogKeys.BACKFILL_BUCKET).isEqualTo(Long.MIN_VALUE + 1);
    assertThat(CommitLogKeys.KEPT_ROWS_BUCKET).isEqualTo(Long.MIN_VALUE + 2);
    assertThat(CommitLogKeys.summaryBucket(99_999)).isEqualTo(Long.MIN_VALUE + 3);
    assertThat(CommitLogKeys.summaryBucket(100_000)).isEqualTo(Long.MIN_VALUE + 4);
    assertThat(CommitLogKeys.summaryPosition(900, 1_000)).isEqualTo(16_384_100);
  }

  @Test
  void eachFactHasItsOwnPositionBeforeTheLog() {
    List<Long> positions =
        new ArrayList<>(List.of(CommitLogKeys.BEGIN, CommitLogKeys.LIMIT, CommitLogKeys.SEAL));
    long latest = Instant.parse("9999-12-31T00:00:00Z").toEpochMilli();
    for (long heartbeat : List.of(0L, 1L, latest - 1, latest)) {
      for (int stage = 1; stage <= 4; stage++) {
        for (int part = 0; part < 100; part++) {
          positions.add(swept(heartbeat, stage, part));
        }
      }
    }

    assertThat(positions).doesNotHaveDuplicates().allMatch(one -> one < LogRow.FIRST_POSITION);
  }

  @Test
  void theAnnexHasItsOwnBucketsBelowThoseOfAllPositions() {
    List<Long> buckets =
        List.of(
            CommitLogKeys.POINTERS_BUCKET,
            CommitLogKeys.BACKFILL_BUCKET,
            CommitLogKeys.KEPT_ROWS_BUCKET,
            CommitLogKeys.summaryBucket(LogRow.FIRST_POSITION),
            CommitLogKeys.summaryBucket(Long.MAX_VALUE),
            CommitLogKeys.bucketOf(Long.MIN_VALUE));

    assertThat(buckets).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void thePositionOfASummaryTellsItsRowsAndSortsByItsEnd() {
    long to = 50_000;
    for (long from : List.of(to - 1, to - StoredSummary.MAX_ROWS)) {
      long position = CommitLogKeys.summaryPosition(from, to);

      assertThat(CommitLogKeys.summaryFrom(position)).isEqualTo(from);
      assertThat(CommitLogKeys.summaryTo(position)).isEqualTo(to);
      assertThat(position)
          .isGreaterThanOrEqualTo(CommitLogKeys.firstSummaryAfter(to - 1))
          .isLessThan(CommitLogKeys.firstSummaryAfter(to));
    }
  }
}
