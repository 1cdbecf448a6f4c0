// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.contract;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.WriteStatus;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Test;

/** Appends to several streams, all or none. */
interface SeveralStreamsContract extends StoreUnderTest {
  private AppendBatchInput batch(String stream, ExpectedVersion expected, String... ids) {
    return AppendBatchInput.of(stream, events(ids)).withExpectedVersion(expected);
  }

  private AppendAllOutcome refused(AppendToStreams input) {
    AppendAllOutcome outcome = get(store().tryAppendAll(input));
    assertThat(outcome.writeStatus()).isEqualTo(WriteStatus.NOT_STORED);
    return outcome;
  }

  @Test
  default void appendsToSeveralStreamsOnce() {
    String other = streamId() + "-other";
    String checked = streamId() + "-checked";
    fill(1);
    get(store().append(AppendEventInput.of(checked, event("c1"))));
    AppendToStreams input =
        AppendToStreams.of(
                batch(streamId(), ExpectedVersion.exactly(1), "a", "b"),
                AppendBatchInput.of(other, List.of(event("a").withTags(other)))
                    .withExpectedVersion(ExpectedVersion.noStream()))
            .checking(checked, ExpectedVersion.exactly(1));

    Map<String, AppendOutcome.Stored> stored = get(store().tryAppendAll(input)).orThrow().streams();
    assertThat(stored).containsOnlyKeys(streamId(), other);
    assertThat(storedVersions(requireNonNull(stored.get(streamId())), AppendOutcome.Appended.class))
        .containsExactly(2L, 3L);
    assertThat(storedVersions(requireNonNull(stored.get(other)), AppendOutcome.Appended.class))
        .containsExactly(1L);
    assertThat(ids()).containsExactly("e1", "a", "b");
    get(store().append(AppendEventInput.of(checked, event("c2")).withExpectedVersion(1)));
    forget(other);

    Map<String, AppendOutcome.Stored> again = get(store().tryAppendAll(input)).orThrow().streams();
    assertThat(
            storedVersions(
                requireNonNull(again.get(streamId())), AppendOutcome.AlreadyAppended.class))
        .containsExactly(2L, 3L);
    assertThat(
            storedVersions(requireNonNull(again.get(other)), AppendOutcome.AlreadyAppended.class))
        .containsExactly(1L);
    assertThat(requireNonNull(get(store().appendAll(input)).get(other)).currentVersion())
        .isEqualTo(1);
    assertThat(get(store().getStreamVersions(List.of(streamId(), other, checked))))
        .isEqualTo(Map.of(streamId(), 3L, other, 1L, checked, 2L));
    assertThat(
            get(
                store()
                    .readAll(FeedFilter.all().tag(other), FeedOffset.beginning())
                    .map(item -> item.event().id())
                    .runWith(Sink.seq(), system())))
        .containsExactly("a");
  }

  @Test
  default void appendsToNoneOfSeveralStreamsIfOneRefuses() {
    String other = streamId() + "-other";
    String checked = streamId() + "-checked";
    fill(1);
    AppendToStreams input =
        AppendToStreams.of(
                batch(streamId(), ExpectedVersion.exactly(0), "a"),
                batch(other, ExpectedVersion.any(), "b"))
            .checking(checked, ExpectedVersion.streamExists());
    AppendAllOutcome refused = refused(input);
    assertThat(refused.streamFailures())
        .hasSize(2)
        .allSatisfy(one -> assertThat(one).isInstanceOf(ConcurrencyException.class));
    assertThat(refused.failure().orElseThrow())
        .isInstanceOf(ConcurrencyException.class)
        .hasMessageContainingAll("'" + streamId() + "'", "'" + checked + "'");
    assertThat(failure(store().appendAll(input), ConcurrencyException.class))
        .hasMessage(refused.failure().orElseThrow().getMessage());
    assertThat(get(store().getStreamVersions(List.of(streamId(), other, checked))))
        .isEqualTo(Map.of(streamId(), 1L, other, 0L, checked, 0L));
  }

  @Test
  default void saysWhichEventsWereAppendedTogether() {
    String other = streamId() + "-other";
    fill(1);
    AppendToStreams input =
        AppendToStreams.of(
            AppendBatchInput.of(
                streamId(),
                List.of(event("a").withTags(streamId()), event("b").withTags(streamId()))),
            AppendBatchInput.of(other, List.of(event("c").withTags(streamId()))));
    List<StreamDomainEvent<?>> appended = new ArrayList<>();
    get(store().tryAppendAll(input)).orThrow().streams().values().stream()
        .map(AppendOutcome.Stored::events)
        .forEach(appended::addAll);
    UUID transactionId = requireNonNull(appended.get(0).transactionId());
    assertThat(appended).hasSize(3).allMatch(e -> transactionId.equals(e.transactionId()));
    get(store().appendAll(AppendToStreams.of(batch(other, ExpectedVersion.any(), "d"))));

    assertThat(read().events())
        .extracting(StreamDomainEvent::transactionId)
        .containsExactly(null, transactionId, transactionId);
    assertThat(get(store().readStream(other)).events())
        .extracting(StreamDomainEvent::transactionId)
        .startsWith(transactionId)
        .doesNotHaveDuplicates()
        .doesNotContainNull();
    assertThat(
            get(
                store()
                    .readAll(FeedFilter.all().tag(streamId()), FeedOffset.beginning())
                    .map(item -> item.event().transactionId())
                    .runWith(Sink.seq(), system())))
        .containsExactly(transactionId, transactionId, transactionId);

    forget(streamId());
    AppendOutcome again =
        get(store().tryAppend(batch(streamId(), ExpectedVersion.exactly(1), "a", "b")));
    assertThat(again).isInstanceOf(AppendOutcome.AlreadyAppended.class);
    assertThat(again.orThrow().events())
        .extracting(StreamDomainEvent::transactionId)
        .containsOnly(transactionId);
  }

  /** The rest of the events would be another append. */
  @Test
  default void doesNotCompleteAnAppendToSeveralStreams() {
    String other = streamId() + "-other";
    tryAppend(ExpectedVersion.any(), "a");
    AppendAllOutcome refused =
        refused(
            AppendToStreams.of(
                batch(streamId(), ExpectedVersion.any(), "a"),
                batch(other, ExpectedVersion.any(), "b")));
    assertThat(refused.failure().orElseThrow())
        .isInstanceOf(ConcurrencyException.class)
        .hasMessageContainingAll("'" + streamId() + "'", "already");
    assertThat(get(store().streamExists(other))).isFalse();
  }

  @Test
  default void appendsToSeveralStreamsUnlessAnEventMatches() {
    String other = streamId() + "-other";
    appendIf(ExpectedVersion.any(), tagged("a", "red"), tagged("b", "blue"));
    forget(streamId());
    AppendBatchInput toOther = batch(other, noneTagged("red", 0), "c");
    assertThat(
            refused(AppendToStreams.of(toOther).checking(streamId(), noneTagged("red", 0)))
                .failure()
                .orElseThrow())
        .isInstanceOf(ConcurrencyException.class)
        .hasMessageContainingAll("'" + streamId() + "'", "event 1 of type 'Told'", "the id 'a'");
    assertThat(
            refused(AppendToStreams.of(toOther, batch(streamId(), noneTagged("blue", 1), "d")))
                .failure()
                .orElseThrow())
        .hasMessageContainingAll("event 2 of type 'Told'", "the id 'b'");
    AppendToStreams met =
        AppendToStreams.of(toOther, batch(streamId(), noneTagged("blue", 2), "d"))
            .checking(streamId() + "-new", noneTagged("red", 0));
    assertThat(get(store().appendAll(met))).containsOnlyKeys(streamId(), other);
    assertThat(ids()).containsExactly("a", "b", "d");
  }

  /** Each of the two stores what the other one must not find. */
  @Test
  default void letsOneOfTwoAppendsPassThatExcludeEachOther() {
    for (int round = 0; round < 10; round++) {
      String first = streamId() + "-" + round;
      String second = first + "-2";
      List<CompletionStage<AppendAllOutcome>> outcomes = new ArrayList<>();
      for (List<String> streams : List.of(List.of(first, second), List.of(second, first))) {
        AppendBatchInput off = AppendBatchInput.of(streams.get(0), List.of(tagged("a", "off")));
        outcomes.add(
            store()
                .tryAppendAll(
                    AppendToStreams.of(off).checking(streams.get(1), noneTagged("off", 0))));
      }
      assertThat(outcomes.stream().map(outcome -> get(outcome)).toList())
          .filteredOn(AppendAllOutcome.Stored.class::isInstance)
          .hasSize(1);
      assertThat(get(store().getStreamVersions(List.of(first, second))).values())
          .containsExactlyInAnyOrder(0L, 1L);
    }
  }

  /** Even if a stream that the append depends on changes as soon as the events are stored. */
  @Test
  default void storesConcurrentAppendsToSeveralStreamsOnce() {
    for (int round = 0; round < 5; round++) {
      String checked = streamId() + "-" + round;
      AppendToStreams input =
          AppendToStreams.of(
                  batch(checked + "-1", ExpectedVersion.any(), "a"),
                  batch(checked + "-2", ExpectedVersion.noStream(), "b"))
              .checking(checked, ExpectedVersion.noStream());
      List<CompletableFuture<AppendAllOutcome>> outcomes =
          IntStream.range(0, 6)
              .mapToObj(i -> store().tryAppendAll(input).toCompletableFuture())
              .toList();
      get(CompletableFuture.anyOf(outcomes.toArray(CompletableFuture[]::new)));
      get(store().append(AppendEventInput.of(checked, event("c"))));
      assertThat(outcomes.stream().map(outcome -> get(outcome).orThrow()).toList())
          .filteredOn(stored ->
              stored.streams().values().stream().allMatch(AppendOutcome.Appended.class::isInstance))
          .hasSize(1);
      assertThat(get(store().getStreamVersions(List.of(checked + "-1", checked + "-2"))).values())
          .containsExactly(1L, 1L);
    }
  }

  /** Once everything is stored, other expectations may hold, too. */
  @Test
  default void appendsToAsManyStreamsAsAllowed() {
    Function<ExpectedVersion, AppendToStreams> input =
        expected ->
            new AppendToStreams(
                IntStream.range(0, AppendToStreams.MAX_STREAMS)
                    .mapToObj(i -> batch(streamId() + "-" + i, expected, "a"))
                    .toList(),
                Map.of());
    assertThat(get(store().appendAll(input.apply(ExpectedVersion.noStream()))))
        .hasSize(AppendToStreams.MAX_STREAMS);
    for (ExpectedVersion met : List.of(ExpectedVersion.exactly(0), ExpectedVersion.any())) {
      assertThat(get(store().tryAppendAll(input.apply(met))).orThrow().streams().values())
          .hasSize(AppendToStreams.MAX_STREAMS)
          .allMatch(AppendOutcome.AlreadyAppended.class::isInstance);
    }
    assertThat(refused(input.apply(ExpectedVersion.exactly(1))).streamFailures())
        .hasSize(AppendToStreams.MAX_STREAMS)
        .allMatch(ConcurrencyException.class::isInstance);
  }

  @Test
  default void appendsToSeveralStreamsWhateverTheyKeepUnlessOneIsClosed() {
    String limited = streamId() + "-limited";
    String closed = streamId() + "-closed";
    fill(2);
    get(store().deleteStream(streamId(), ExpectedVersion.any()));
    get(store().setStreamMetadata(limited, StreamMetadata.none().withMaxCount(1)));
    get(store().closeStream(closed, ExpectedVersion.any()));
    AppendBatchInput first = batch(streamId(), ExpectedVersion.noStream(), "a");
    AppendBatchInput second = batch(limited, ExpectedVersion.any(), "b", "c");
    assertThat(
            refused(AppendToStreams.of(first, second, batch(closed, ExpectedVersion.any(), "d")))
                .failure()
                .orElseThrow())
        .isInstanceOf(StreamClosedException.class);
    assertThat(get(store().getStreamVersions(List.of(streamId(), limited, closed))))
        .isEqualTo(Map.of(streamId(), 2L, limited, 0L, closed, 0L));

    get(store().appendAll(AppendToStreams.of(first, second)));
    forget(limited);
    assertThat(get(store().tryAppendAll(AppendToStreams.of(first, second))).orThrow().streams())
        .hasSize(2)
        .allSatisfy(
            (stream, again) -> assertThat(again).isInstanceOf(AppendOutcome.AlreadyAppended.class));
    assertThat(versions()).containsExactly(3L);
    assertThat(versions(get(store().readStream(limited)))).containsExactly(2L);
  }

  @Test
  default void rejectsWrongAppendsToSeveralStreams() {
    AppendBatchInput one = batch(streamId(), ExpectedVersion.any(), "a");
    String[] tooMany =
        IntStream.rangeClosed(0, 5_000).mapToObj(i -> "e" + i).toArray(String[]::new);
    AppendToStreams many = AppendToStreams.of(one);
    for (int i = 0; i < AppendToStreams.MAX_STREAMS; i++) {
      many = many.checking(streamId() + "-" + i, ExpectedVersion.any());
    }
    for (AppendToStreams wrong :
        List.of(
            AppendToStreams.of(),
            many,
            AppendToStreams.of(one, one),
            AppendToStreams.of(one, batch(streamId() + "-0", ExpectedVersion.any(), "b", "b")),
            AppendToStreams.of(one, batch(streamId() + "-0", ExpectedVersion.any(), tooMany)),
            AppendToStreams.of(one, batch("", ExpectedVersion.any(), "b")),
            AppendToStreams.of(one).checking(streamId() + "-0", ExpectedVersion.exactly(-1)),
            AppendToStreams.of(one).checking(streamId(), ExpectedVersion.any()))) {
      assertThat(refused(wrong).failure().orElseThrow()).isInstanceOf(RejectedException.class);
    }
    assertThat(get(store().streamExists(streamId()))).isFalse();
  }
}
