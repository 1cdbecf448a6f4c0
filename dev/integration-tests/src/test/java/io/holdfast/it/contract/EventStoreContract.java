// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.contract;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.protocol.AppendAll;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Seeds;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.TestClock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The behaviour that all event stores share. Each subject has an interface with its tests; this
 * class has those that concern several subjects.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class EventStoreContract
    implements ExpectedVersionContract,
        ConditionsContract,
        RepeatedAppendsContract,
        SeveralStreamsContract,
        EventContentsContract,
        ReadingContract,
        FeedContract,
        UpcastingContract,
        LifecycleContract,
        DecidersContract,
        TruncatedFoldsContract,
        CommandIdsContract {
  private final TestClock clock = TestClock.at(NOW);
  private String streamId = "";

  @Override
  public TestClock clock() {
    return clock;
  }

  @Override
  public String streamId() {
    return streamId;
  }

  @Override
  @BeforeEach
  public void newStream() {
    streamId = "stream-" + UUID.randomUUID();
    clock.set(NOW);
  }

  @Test
  @SuppressWarnings("NullAway")
  void namesAnArgumentThatIsNullInTheCall() {
    EventStore store = store();
    ReadConsistency owner = ReadConsistency.OWNER;
    AppendBatchInput none = AppendBatchInput.of(streamId(), List.of());
    Map<ThrowingCallable, String> calls = new LinkedHashMap<>();
    calls.put(() -> store.append(null), "input");
    calls.put(() -> store.appendBatch(null), "input");
    calls.put(() -> store.tryAppend((AppendBatchInput) null), "input");
    calls.put(() -> store.tryAppend((AppendEventInput<?>) null), "input");
    calls.put(() -> store.appendAll(null), "input");
    calls.put(() -> store.tryAppendAll(null), "input");
    calls.put(() -> AppendToStreams.of((AppendBatchInput) null), "batches");
    calls.put(() -> AppendToStreams.of(none).checking(null, ExpectedVersion.any()), "streamId");
    calls.put(() -> AppendToStreams.of(none).checking(streamId(), null), "expectedVersion");
    calls.put(() -> AppendEventInput.of(null, event("a")), "streamId");
    calls.put(() -> AppendEventInput.of(streamId(), null), "event");
    calls.put(() -> AppendBatchInput.of(null, List.of()), "streamId");
    calls.put(() -> AppendBatchInput.of(streamId(), null), "events");
    calls.put(() -> AppendBatchInput.of(streamId(), Collections.singletonList(null)), "events");
    calls.put(() -> none.withExpectedVersion(null), "expectedVersion");
    calls.put(() -> NewEvent.of("Told", null), "payload");
    calls.put(() -> NewEvent.of(null, 1), "type");
    calls.put(() -> event("a").withId(null), "id");
    calls.put(() -> event("a").withMetadata(null), "metadata");
    calls.put(() -> event("a").withTags((String) null), "tags");
    calls.put(() -> EventMetadata.empty().with(null, 1), "name");
    calls.put(
        () -> new EventMetadata(null, null, null, Collections.singletonMap(null, 1)), "entries");
    calls.put(() -> StreamMetadata.none().withMaxAge(null), "age");
    calls.put(() -> ReadStreamOptions.all().consistency(null), "consistency");
    calls.put(() -> ReadStreamOptions.all().matching(null), "query");
    calls.put(() -> EventQuery.types((String) null), "types");
    calls.put(() -> EventQuery.tags("a", null), "tags");
    calls.put(() -> EventQuery.all().or(null), "other");
    calls.put(() -> ExpectedVersion.noneMatching(null, 0), "query");
    calls.put(() -> JsonEventSerializer.lossless().register(null), "type");
    calls.put(() -> JsonEventSerializer.lossless().register(null, String.class), "name");
    calls.put(() -> DurableSubscription.named(null), "name");
    calls.put(() -> store.withTimeout(null), "timeout");
    calls.put(() -> store.readStream(null), "streamId");
    calls.put(() -> store.readStream(streamId(), null), "options");
    calls.put(() -> store.readLastEvent(null), "streamId");
    calls.put(() -> store.readLastEvent(streamId(), null), "consistency");
    calls.put(() -> store.streamEvents(null, ReadStreamOptions.all()), "streamId");
    calls.put(() -> store.streamEvents(streamId(), null), "options");
    calls.put(() -> store.subscribeToStream(null, 1), "streamId");
    calls.put(() -> store.subscribeAll(null, FeedOffset.beginning()), "filter");
    calls.put(() -> store.subscribeAll(FeedFilter.all(), null), "from");
    calls.put(() -> store.readAll(null, FeedOffset.beginning()), "filter");
    calls.put(() -> store.readAll(FeedFilter.all(), null), "from");
    calls.put(() -> store.getStreamVersion(null, owner), "streamId");
    calls.put(() -> store.getStreamVersion(streamId(), null), "consistency");
    calls.put(() -> store.getStreamVersions(null), "streamIds");
    calls.put(() -> store.getStreamVersions(Collections.singletonList(null)), "streamIds");
    calls.put(() -> store.getStreamVersions(List.of(), null), "consistency");
    calls.put(() -> store.streamExists(null), "streamId");
    calls.put(() -> store.streamExists(streamId(), null), "consistency");
    calls.put(() -> store.getStreamInfo(null), "streamId");
    calls.put(() -> store.getStreamInfo(streamId(), null), "consistency");
    StreamInfo info = new StreamInfo(streamId(), 1, 1, false, StreamMetadata.none(), 0);
    calls.put(() -> store.saveSnapshot(null), "snapshot");
    calls.put(() -> store.readSnapshot(null, "total", 1), "stream");
    calls.put(() -> store.readSnapshot(info, null, 1), "name");
    calls.put(() -> new StreamSnapshot<>(streamId(), "total", 1, 1, 1, null), "state");
    calls.put(() -> StateSnapshots.of("total", 1, null), "stateType");
    calls.put(() -> store.truncateStream(null, 1), "streamId");
    calls.put(() -> store.deleteStream(null, ExpectedVersion.any()), "streamId");
    calls.put(() -> store.deleteStream(streamId(), null), "expectedVersion");
    calls.put(() -> store.closeStream(null, ExpectedVersion.any()), "streamId");
    calls.put(() -> store.closeStream(streamId(), null), "expectedVersion");
    calls.put(() -> store.setStreamMetadata(null, StreamMetadata.none()), "streamId");
    calls.put(() -> store.setStreamMetadata(streamId(), null), "metadata");
    calls.put(() -> new CloudEventWriter(null), "mapper");
    calls.put(() -> new AppendAll.Part(streamId(), null, ExpectedVersion.any()), "events");
    calls.put(() -> FeedFilter.all().entityType(null), "type");
    calls.put(() -> FeedFilter.all().category((String) null), "category");
    calls.put(() -> FeedOffset.parse(null), "text");
    calls.put(() -> FeedOffset.since(null), "time");
    calls.forEach((call, argument) ->
        assertThatNullPointerException().isThrownBy(call).withMessageContaining(argument));
  }

  int randomPrograms() {
    return 10;
  }

  @Test
  void behavesAsTheModelInRandomPrograms() {
    runRandomPrograms(randomPrograms());
  }

  /** Runs as many programs, and more until each kind of step was taken. */
  void runRandomPrograms(int programs) {
    Random random = new Random(Seeds.next());
    Set<Step> untaken = EnumSet.allOf(Step.class);
    for (int program = 0; program < programs || !untaken.isEmpty(); program++) {
      newStream();
      StreamModel model = new StreamModel();
      List<String> trace = new ArrayList<>();
      for (int step = 0; step < 60; step++) {
        untaken.remove(take(random, model, trace));
      }
    }
  }

  private enum Step {
    APPEND,
    TRUNCATE,
    DELETE,
    CLOSE,
    KEEP,
    FORGET,
    READ
  }

  private Step take(Random random, StreamModel model, List<String> trace) {
    int choice = random.nextInt(100);
    if (choice < 60) {
      StreamModel.Append append = model.draw(random);
      trace.add(append.toString());
      AppendBatchInput input =
          AppendBatchInput.of(
                  streamId(),
                  append.events().stream()
                      .map(e -> NewEvent.of("Told", e.payload()).withId(e.id()).withTags(e.tag()))
                      .toList())
              .withExpectedVersion(append.expected());
      StreamModel.Outcome expected = model.append(append);
      AppendOutcome outcome = get(store().tryAppend(input));
      assertThat(StreamModel.Outcome.of(outcome)).as("%s", trace).isEqualTo(expected);
      return Step.APPEND;
    } else if (choice < 65) {
      long before = 1L + random.nextInt((int) model.version() + 2);
      trace.add("truncate before " + before);
      model.deleteTo(before - 1);
      get(store().truncateStream(streamId(), before));
      return Step.TRUNCATE;
    } else if (choice < 67) {
      trace.add("delete");
      model.deleteTo(model.version());
      get(store().deleteStream(streamId(), ExpectedVersion.any()));
      return Step.DELETE;
    } else if (choice < 68) {
      trace.add("close");
      model.close();
      get(store().closeStream(streamId(), ExpectedVersion.any()));
      return Step.CLOSE;
    } else if (choice < 72) {
      int maxCount = 1 + random.nextInt(12);
      trace.add("keep " + maxCount);
      model.keep(maxCount);
      get(store().setStreamMetadata(streamId(), StreamMetadata.none().withMaxCount(maxCount)));
      return Step.KEEP;
    } else if (choice < 76) {
      trace.add("forget");
      forget(streamId());
      return Step.FORGET;
    } else {
      boolean reverse = random.nextBoolean();
      EventQuery query = random.nextBoolean() ? EventQuery.all() : StreamModel.drawQuery(random);
      ReadStreamOptions all = ReadStreamOptions.all().matching(query);
      ReadStreamResult read = get(store().readStream(streamId(), reverse ? all.reversed() : all));
      assertThat(
              read.events().stream()
                  .map(e -> e.version() + " " + e.id() + " " + e.payload())
                  .toList())
          .as("%s", trace)
          .isEqualTo(model.read(reverse, query));
      assertThat(read.currentVersion()).isEqualTo(model.version());
      return Step.READ;
    }
  }

  @Test
  void isReadyOnceAppendsSucceed() {
    get(store().ready());
  }

  @Test
  void doesTheSameWithinATimeLimit() {
    EventStore limited = store().withTimeout(APPEND_TIMEOUT);
    get(limited.ready());
    get(limited.appendBatch(AppendBatchInput.of(streamId(), events("a", "b"))));
    assertThat(versions(get(limited.readStream(streamId())))).containsExactly(1L, 2L);
    assertThat(get(limited.truncateStream(streamId(), 2)).firstVersion()).isEqualTo(2);
    assertThat(get(limited.getStreamVersions(List.of(streamId())))).containsEntry(streamId(), 2L);
    EventStore patient = store().withTimeout(ChronoUnit.FOREVER.getDuration());
    assertThat(get(patient.getStreamVersion(streamId()))).isEqualTo(2);
    for (Duration wrong : List.of(Duration.ZERO, Duration.ofMillis(-1))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> store().withTimeout(wrong))
          .withMessageContainingAll(wrong.toString(), "above zero");
    }
  }
}
