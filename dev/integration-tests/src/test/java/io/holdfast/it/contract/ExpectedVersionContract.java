// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.contract;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Appends that expect a version of their stream. */
interface ExpectedVersionContract extends StoreUnderTest {
  @Test
  default void appendsToANewStreamWhereNoneIsExpected() {
    conflict(tryAppend(ExpectedVersion.streamExists(), "a"));
    conflict(tryAppend(ExpectedVersion.exactly(1), "a"));
    assertThat(versions()).isEmpty();
    assertThat(
            storedVersions(
                tryAppend(ExpectedVersion.noStream(), "a"), AppendOutcome.Appended.class))
        .containsExactly(1L);
  }

  @Test
  default void appendsToAnExistingStreamAtTheExpectedVersion() {
    fill(2);
    ConcurrencyException noStream = conflict(tryAppend(ExpectedVersion.noStream(), "x"));
    assertThat(noStream).hasMessageContaining(streamId()).hasMessageContaining("not to exist");
    assertThat(noStream.expectedVersion()).isZero();
    assertThat(noStream.actualVersion()).isEqualTo(2);
    ConcurrencyException below = conflict(tryAppend(ExpectedVersion.exactly(1), "x"));
    assertThat(below.expectedVersion()).isEqualTo(1);
    assertThat(below.expected()).isEqualTo(ExpectedVersion.exactly(1));
    conflict(tryAppend(ExpectedVersion.exactly(3), "x"));
    assertThat(tryAppend(ExpectedVersion.exactly(2), "c"))
        .isInstanceOf(AppendOutcome.Appended.class);
    assertThat(tryAppend(ExpectedVersion.streamExists(), "d"))
        .isInstanceOf(AppendOutcome.Appended.class);
    assertThat(tryAppend(ExpectedVersion.any(), "e")).isInstanceOf(AppendOutcome.Appended.class);
    assertThat(ids()).containsExactly("e1", "e2", "c", "d", "e");
  }

  @Test
  default void appendsAtTheExpectedFirstVersion() {
    fill(3);
    ExpectedVersion.Exactly three = ExpectedVersion.exactly(3);
    assertThat(tryAppend(three.withFirstVersion(1), "d"))
        .isInstanceOf(AppendOutcome.Appended.class);
    get(store().truncateStream(streamId(), 3));
    ExpectedVersion all = ExpectedVersion.exactly(4).withFirstVersion(1);
    ConcurrencyException truncated = conflict(tryAppend(all, "e"));
    assertThat(truncated).hasMessageContaining("its first version is 3");
    assertThat(truncated.expected()).isEqualTo(all);
    failure(store().deleteStream(streamId(), all), ConcurrencyException.class);
    assertThat(tryAppend(ExpectedVersion.exactly(4).withFirstVersion(3), "e"))
        .isInstanceOf(AppendOutcome.Appended.class);
    assertThat(read().stream())
        .isEqualTo(new StreamInfo(streamId(), 5, 3, false, StreamMetadata.none(), 2));
  }

  @Test
  default void rejectsANegativeVersion() {
    for (long version : List.of(-1L, -4L, Long.MIN_VALUE, Long.MIN_VALUE + 1)) {
      assertThat(tryAppend(ExpectedVersion.exactly(version), "a"))
          .isInstanceOfSatisfying(
              AppendOutcome.Rejected.class,
              rejected -> assertThat(rejected.exception()).hasMessageContaining("" + version));
    }
    assertThat(get(store().streamExists(streamId()))).isFalse();
  }

  @Test
  default void answersAnEmptyBatchAfterTheCheck() {
    fill(1);
    conflict(tryAppend(ExpectedVersion.noStream()));
    assertThat(tryAppend(ExpectedVersion.exactly(1)))
        .isEqualTo(new AppendOutcome.Appended(List.of(), 1));
  }
}
