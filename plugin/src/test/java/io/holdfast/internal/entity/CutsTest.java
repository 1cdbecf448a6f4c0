// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.internal.criteria.Truncation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Streams of ten events whose rows an earlier build has changed, which knows no truncations. */
class CutsTest {
  private static final EventStoreSettings SETTINGS = TestSettings.of(10, 10_000);
  private static final StreamMetadata FIVE = StreamMetadata.none().withMaxCount(5);

  private static StreamState stream(long deletedTo, StreamMetadata limits, Truncation truncation) {
    var properties = new StreamProperties(/* closed= */ false, limits, /* metadataRevision= */ 2);
    return new StreamState(SETTINGS, 10, deletedTo, properties, truncation);
  }

  private static long truncatedTo(StreamState stream, StreamChange... changes) {
    for (StreamChange change : changes) {
      stream.change(stream.effectOf(change));
    }
    return KeptEvents.truncatedTo(stream.info(), /* expiredTo= */ 0);
  }

  @Test
  void itsLaterCutEndsATruncation() {
    Truncation three = new Truncation(3, 0);
    assertThat(truncatedTo(stream(3, StreamMetadata.none(), three))).isEqualTo(3);
    assertThat(truncatedTo(stream(4, StreamMetadata.none(), three))).isZero();
  }

  @Test
  void itsLimitsTruncateNothingAlsoInAnExpiryOrWhenTheyAreRemoved() {
    StreamState counted = stream(0, FIVE, new Truncation(0, /* limitsRevision= */ 1));
    assertThat(truncatedTo(counted)).isZero();
    counted.change(counted.effectOfExpiry(2));
    assertThat(truncatedTo(counted, new StreamChange.Truncate(4))).isZero();
    assertThat(truncatedTo(counted, new StreamChange.SetMetadata(StreamMetadata.none()))).isZero();
    assertThat(counted.deletedTo()).isEqualTo(5);

    StreamState aged =
        stream(0, StreamMetadata.none().withMaxAge(Duration.ofDays(1)), Truncation.NONE);
    assertThat(KeptEvents.truncatedTo(aged.info(), /* expiredTo= */ 3)).isZero();
    assertThat(truncatedTo(aged, new StreamChange.Truncate(4))).isZero();
  }

  @Test
  void aNewCutOrLimitTruncatesItsStreams() {
    assertThat(truncatedTo(stream(0, FIVE, Truncation.NONE), new StreamChange.Truncate(7)))
        .isEqualTo(6);
    assertThat(
            truncatedTo(
                stream(0, FIVE, Truncation.NONE),
                new StreamChange.SetMetadata(FIVE.withMaxCount(4))))
        .isEqualTo(6);
  }

  @Test
  void itsLimitsKeepTheirKindWhenTheyAreSetAgain() {
    StreamState stream = stream(0, FIVE, Truncation.NONE);
    assertThat(truncatedTo(stream, new StreamChange.SetMetadata(FIVE))).isZero();
    stream.change(stream.effectOfExpiry(6));
    assertThat(truncatedTo(stream)).isZero();
    assertThat(stream.info().limitsTruncate()).isFalse();
  }

  /** That build sends a truncation in the form of a deletion. */
  @Test
  void itsRepeatOfATruncationEndsNone() {
    StreamState stream = stream(3, StreamMetadata.none(), new Truncation(3, 0));
    assertThat(truncatedTo(stream, new StreamChange.DeleteBefore(4))).isEqualTo(3);
  }

  @Test
  void aLateRetryOfADeletionDoesNotEndALaterTruncation() {
    StreamState stream = stream(3, StreamMetadata.none(), Truncation.NONE);
    assertThat(truncatedTo(stream, new StreamChange.Truncate(6), new StreamChange.DeleteBefore(4)))
        .isEqualTo(5);
  }
}
