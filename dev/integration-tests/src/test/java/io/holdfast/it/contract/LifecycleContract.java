// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.contract;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Streams that are truncated, deleted or closed, or that keep only some of their events. */
interface LifecycleContract extends StoreUnderTest {
  @Test
  default void truncatesAStream() {
    fill(9);
    StreamInfo info = get(store().truncateStream(streamId(), 4));
    assertThat(info).isEqualTo(new StreamInfo(streamId(), 9, 4, false, StreamMetadata.none(), 3));
    assertThat(versions()).containsExactly(4L, 5L, 6L, 7L, 8L, 9L);
    assertThat(get(store().truncateStream(streamId(), 2)).firstVersion()).isEqualTo(4);
    forget(streamId());
    assertThat(versions()).containsExactly(4L, 5L, 6L, 7L, 8L, 9L);
    assertThat(versions(get(store().readStream(streamId(), ReadStreamOptions.all().toVersion(5)))))
        .containsExactly(4L, 5L);
    assertThat(get(subscribe(1, 2))).containsExactly(4L, 5L);
    assertThat(tryAppend(ExpectedVersion.exactly(9), "next"))
        .isInstanceOf(AppendOutcome.Appended.class);
    failure(store().truncateStream(streamId(), 0), RejectedException.class);
  }

  @Test
  default void goesOnInItsNumberingAfterADeletion() {
    fill(3);
    failure(
        store().deleteStream(streamId(), ExpectedVersion.exactly(2)), ConcurrencyException.class);
    assertThat(versions()).hasSize(3);
    get(store().deleteStream(streamId(), ExpectedVersion.exactly(3)));
    assertThat(versions()).isEmpty();
    assertThat(get(store().readLastEvent(streamId()))).isEmpty();
    assertThat(get(store().streamExists(streamId()))).isFalse();
    assertThat(get(store().getStreamVersion(streamId()))).isEqualTo(3);
    forget(streamId());
    conflict(tryAppend(ExpectedVersion.streamExists(), "a"));
    conflict(tryAppend(ExpectedVersion.exactly(0), "a"));
    assertThat(
            storedVersions(
                tryAppend(ExpectedVersion.noStream(), "a", "b"), AppendOutcome.Appended.class))
        .containsExactly(4L, 5L);
    assertThat(
            storedVersions(
                tryAppend(ExpectedVersion.noStream(), "a", "b"),
                AppendOutcome.AlreadyAppended.class))
        .containsExactly(4L, 5L);
    assertThat(ids()).containsExactly("a", "b");
  }

  @Test
  default void deletesNothingOfAStreamThatDoesNotExist() {
    assertThat(get(store().deleteStream(streamId(), ExpectedVersion.any())).version()).isZero();
    failure(
        store().deleteStream(streamId(), ExpectedVersion.streamExists()),
        ConcurrencyException.class);
    assertThat(tryAppend(ExpectedVersion.exactly(0), "a"))
        .isInstanceOf(AppendOutcome.Appended.class);
  }

  @Test
  default void closesAStreamForGood() {
    fill(2);
    failure(
        store().closeStream(streamId(), ExpectedVersion.noStream()), ConcurrencyException.class);
    assertThat(get(store().closeStream(streamId(), ExpectedVersion.any())).closed()).isTrue();
    forget(streamId());
    for (ExpectedVersion expected :
        List.of(ExpectedVersion.any(), ExpectedVersion.exactly(2), ExpectedVersion.exactly(1))) {
      assertThat(tryAppend(expected, "x"))
          .isInstanceOfSatisfying(
              AppendOutcome.Rejected.class,
              rejected ->
                  assertThat(rejected.exception()).isInstanceOf(StreamClosedException.class));
    }
    failure(
        store().append(AppendEventInput.of(streamId(), "Told", "without an id")),
        StreamClosedException.class);
    // A repetition of a stored append is not a new one.
    assertThat(tryAppend(ExpectedVersion.exactly(1), "e2"))
        .isInstanceOf(AppendOutcome.AlreadyAppended.class);
    assertThat(ids()).containsExactly("e1", "e2");
    // Neither is a check of its version.
    get(store().appendAll(AppendToStreams.of().checking(streamId(), ExpectedVersion.exactly(2))));
    failure(
        store().appendAll(AppendToStreams.of().checking(streamId(), ExpectedVersion.exactly(1))),
        ConcurrencyException.class);
    get(store().closeStream(streamId(), ExpectedVersion.any()));
    get(store().deleteStream(streamId(), ExpectedVersion.any()));
    assertThat(get(store().getStreamInfo(streamId())))
        .isEqualTo(new StreamInfo(streamId(), 2, 3, true, StreamMetadata.none(), 0));
    failure(
        store().append(AppendEventInput.of(streamId(), "Told", "deleted")),
        StreamClosedException.class);
  }

  @Test
  default void closesAStreamThatDoesNotExist() {
    get(store().closeStream(streamId(), ExpectedVersion.noStream()));
    forget(streamId());
    failure(
        store().append(AppendEventInput.of(streamId(), "Told", "x")), StreamClosedException.class);
    assertThat(get(store().streamExists(streamId()))).isFalse();
  }

  @Test
  default void keepsNoMoreEventsThanItsMetadataSays() {
    fill(9);
    StreamMetadata metadata = StreamMetadata.none().withMaxCount(3);
    assertThat(get(store().setStreamMetadata(streamId(), metadata)).metadata()).isEqualTo(metadata);
    assertThat(versions()).containsExactly(7L, 8L, 9L);
    tryAppend(ExpectedVersion.any(), "next");
    forget(streamId());
    assertThat(versions()).containsExactly(8L, 9L, 10L);
    assertThat(streamed(ReadStreamOptions.all().reversed())).containsExactly(10L, 9L, 8L);
    assertThat(get(subscribe(1, 3))).containsExactly(8L, 9L, 10L);
    assertThat(get(store().getStreamInfo(streamId())).firstVersion()).isEqualTo(8);
    assertThat(get(store().getStreamInfo(streamId())).metadata()).isEqualTo(metadata);
  }

  @Test
  default void keepsAMaximumAgeOfWholeMilliseconds() {
    StreamMetadata metadata = StreamMetadata.none().withMaxAge(Duration.ofNanos(5_999_999));
    assertThat(metadata.maxAge()).contains(Duration.ofMillis(5));
    assertThat(get(store().setStreamMetadata(streamId(), metadata)).metadata()).isEqualTo(metadata);
    forget(streamId());
    assertThat(get(store().getStreamInfo(streamId())).metadata()).isEqualTo(metadata);
    StreamMetadata longest = StreamMetadata.none().withMaxAge(Duration.ofMillis(Long.MAX_VALUE));
    get(store().setStreamMetadata(streamId(), longest));
    fill(1);
    assertThat(versions()).containsExactly(1L);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> StreamMetadata.none().withMaxAge(ChronoUnit.FOREVER.getDuration()))
        .withMessageContainingAll("maxAge", "for ever");
  }

  @Test
  default void knowsABatchOfWhichTheStreamKeepsTheLastEventsAlone() {
    get(store().setStreamMetadata(streamId(), StreamMetadata.none().withMaxCount(2)));
    for (ExpectedVersion first : List.of(ExpectedVersion.any(), ExpectedVersion.noStream())) {
      get(store().deleteStream(streamId(), ExpectedVersion.any()));
      long before = get(store().getStreamVersion(streamId()));
      String[] ids = IntStream.range(0, 5).mapToObj(i -> before + "/" + i).toArray(String[]::new);
      AppendOutcome.Appended appended = (AppendOutcome.Appended) tryAppend(first, ids);
      for (ExpectedVersion again :
          List.of(
              ExpectedVersion.exactly(before), ExpectedVersion.any(), ExpectedVersion.noStream())) {
        assertThat(tryAppend(again, ids))
            .isEqualTo(new AppendOutcome.AlreadyAppended(appended.events(), before + 5));
        forget(streamId());
        assertThat(tryAppend(again, ids))
            .isEqualTo(new AppendOutcome.AlreadyAppended(appended.events(), before + 5));
      }
      conflict(tryAppend(ExpectedVersion.exactly(before + 1), ids));
      assertThat(ids()).containsExactly(ids[3], ids[4]);
    }
    String[] truncated = {"x", "y"};
    tryAppend(ExpectedVersion.exactly(10), truncated);
    get(store().truncateStream(streamId(), 12));
    assertThat(
            storedVersions(
                tryAppend(ExpectedVersion.exactly(10), truncated),
                AppendOutcome.AlreadyAppended.class))
        .containsExactly(11L, 12L);
    get(store().truncateStream(streamId(), 13));
    conflict(tryAppend(ExpectedVersion.exactly(10), truncated));
    tryAppend(ExpectedVersion.exactly(12), "third");
    tryAppend(ExpectedVersion.exactly(13), "second");
    for (ExpectedVersion expected :
        List.of(ExpectedVersion.any(), ExpectedVersion.noStream(), ExpectedVersion.exactly(10))) {
      conflict(tryAppend(expected, "first", "second", "third"));
    }
  }

  @Test
  default void isNewAgainWhenAllItsEventsAreTooOld() {
    get(
        store()
            .setStreamMetadata(
                streamId(), StreamMetadata.none().withMaxAge(Duration.ofMinutes(10))));
    fill(2);
    clock().advance(Duration.ofMinutes(20));
    assertThat(
            storedVersions(
                tryAppend(ExpectedVersion.noStream(), "again"), AppendOutcome.Appended.class))
        .containsExactly(3L);
  }

  @Test
  default void keepsEventsNoLongerThanItsMetadataSays() {
    get(
        store()
            .setStreamMetadata(
                streamId(), StreamMetadata.none().withMaxAge(Duration.ofMinutes(10))));
    fill(4);
    clock().advance(Duration.ofMinutes(7));
    tryAppend(ExpectedVersion.any(), "younger");
    assertThat(versions()).containsExactly(1L, 2L, 3L, 4L, 5L);
    clock().advance(Duration.ofMinutes(3));
    assertThat(versions()).containsExactly(1L, 2L, 3L, 4L, 5L);
    clock().advance(Duration.ofMillis(1));
    assertThat(versions()).containsExactly(5L);
    assertThat(versions(get(store().readStream(streamId(), ReadStreamOptions.all().limit(1)))))
        .containsExactly(5L);
    assertThat(streamed(ReadStreamOptions.all())).containsExactly(5L);
    assertThat(get(subscribe(1, 1))).containsExactly(5L);
    forget(streamId());
    assertThat(versions()).containsExactly(5L);
    clock().advance(Duration.ofMinutes(8));
    assertThat(versions()).isEmpty();
    assertThat(get(store().readLastEvent(streamId()))).isEmpty();
    assertThat(get(store().getStreamVersion(streamId()))).isEqualTo(5);
    assertThat(
            storedVersions(
                tryAppend(ExpectedVersion.exactly(5), "again"), AppendOutcome.Appended.class))
        .containsExactly(6L);
  }
}
