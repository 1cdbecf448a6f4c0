// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.erasure;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.TypedEvents;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.projection.TypedSourceProvider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The erasure of subjects, with every event store. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ErasureContract {
  sealed interface Entry {}

  /** Belongs to a person. */
  record Told(String person, String text) implements Entry {}

  /** Belongs to a person, and can be changed. */
  record Listed(String person, List<String> texts) implements Entry {}

  /** Belongs to a person. */
  record Scored(String person, Map<String, Integer> counts) implements Entry {}

  record Counted(int count) implements Entry {}

  /** All texts, one after the other. */
  record Texts(String all) {}

  /** Each command is an event. */
  private static class Diary implements StreamDecider<Entry, Texts, Entry> {
    @Override
    public Texts initialState() {
      return new Texts("");
    }

    @Override
    public StatePolicy<Texts> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Entry> decide(Entry command, Texts state) {
      return List.of(command);
    }

    @Override
    public Texts evolve(Texts state, Entry event) {
      return new Texts(state.all() + (event instanceof Told told ? told.text() : "#"));
    }
  }

  private static final class DiaryWithGaps extends Diary {
    @Override
    public Texts evolveErased(Texts state, String type) {
      return state;
    }
  }

  /** Counts the events of one class. */
  private record Tally(DecisionModel<Integer> model)
      implements ModelDecider<Entry, Integer, Entry> {
    Tally(Class<? extends Entry> type) {
      this(
          DecisionModel.of(
              EventQuery.types(type), Entry.class, 0, (n, _) -> n + 1, StatePolicy.immutable()));
    }

    @Override
    public DecisionModel<Integer> model(Entry command) {
      return model;
    }

    @Override
    public List<Entry> decide(Entry command, Integer count) {
      return List.of(command);
    }

    @Override
    public Set<String> tags(Entry event) {
      return Set.of();
    }
  }

  @TempDir static Path folder;

  String ann = "";
  String bob = "";

  @BeforeEach
  void meetOtherPersons() {
    ann = "ann-" + UUID.randomUUID();
    bob = "bob-" + UUID.randomUUID();
  }

  /** Stores on different nodes, with the same streams. */
  abstract List<EventStore> stores();

  /** Runs sources and subscriptions. */
  abstract ActorSystem<?> system();

  /** Master keys, each of which consists of 32 equal bytes. */
  static MasterKey masterKey(int... bytes) {
    String keys =
        IntStream.of(bytes)
            .mapToObj(one -> {
              byte[] key = new byte[32];
              Arrays.fill(key, (byte) one);
              return Base64.getEncoder().encodeToString(key);
            })
            .collect(joining("\n"));
    try {
      return MasterKey.ofFile(Files.writeString(folder.resolve("master-keys"), keys));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  static EventStoreBuilder encrypting(EventStoreBuilder builder, MasterKey masterKey) {
    return builder
        .serializer(JsonEventSerializer.of(Entry.class, Texts.class))
        .encryption(
            masterKey,
            (type, payload) -> {
              if (payload instanceof Told told) {
                return Optional.of(told.person());
              } else if (payload instanceof Scored scored) {
                return Optional.of(scored.person());
              }
              return payload instanceof Listed listed
                  ? Optional.of(listed.person())
                  : Optional.empty();
            });
  }

  EventStore store() {
    return stores().get(0);
  }

  static String newStream() {
    return "Diary|" + UUID.randomUUID();
  }

  static AppendBatchInput batch(String stream, Entry... entries) {
    return AppendBatchInput.of(stream, Arrays.stream(entries).map(NewEvent::of).toList());
  }

  AppendBatchResult append(String stream, Entry... entries) {
    return get(store().appendBatch(batch(stream, entries)));
  }

  static List<Object> payloads(EventStore store, String stream) {
    return get(store.readStream(stream)).events().stream()
        .<Object>map(StreamDomainEvent::payload)
        .toList();
  }

  /** Erases a person, and waits until all nodes know it. */
  void erase(String person) {
    String probe = newStream();
    append(probe, new Told(person, "probe"));
    assertThat(get(store().subjects().erase(person))).isTrue();
    for (EventStore one : stores()) {
      await().until(() -> payloads(one, probe).equals(List.of(new ErasedPayload(person))));
    }
  }

  @Test
  void erasesThePayloadsOfOneSubject() {
    String stream = newStream();
    Entry[] entries = {new Told(ann, "a"), new Counted(1), new Told(bob, "b"), new Told(ann, "c")};
    AppendBatchResult appended = append(stream, entries);
    assertThat(appended.events())
        .extracting(StreamDomainEvent::subject)
        .containsExactly(ann, null, bob, ann);
    for (EventStore one : stores()) {
      assertThat(get(one.readStream(stream)).events()).isEqualTo(appended.events());
    }

    erase(ann);
    for (EventStore one : stores()) {
      ReadStreamResult read = get(one.readStream(stream));
      assertThat(read.currentVersion()).isEqualTo(4);
      assertThat(read.events())
          .extracting(event -> (Object) event.payload())
          .containsExactly(
              new ErasedPayload(ann), new Counted(1), new Told(bob, "b"), new ErasedPayload(ann));
      assertThat(read.events().get(3))
          .isEqualTo(appended.events().get(3).withPayload(new ErasedPayload(ann)));
    }
  }

  @Test
  void readsTheEventsOfOneSubject() {
    var appended =
        append(newStream(), new Told(ann, "a"), new Told(bob, "b"), new Told(ann, "c")).events();
    var events = store().subjects().events(ann);

    assertThat(get(events.runWith(Sink.seq(), system())))
        .containsExactly(appended.get(0), appended.get(2));
    get(store().subjects().erase(ann));
    assertThat(get(events.runWith(Sink.seq(), system())))
        .hasSize(2)
        .allMatch(event -> event.payload().equals(new ErasedPayload(ann)));
    failure(store().subjects().events("").runWith(Sink.seq(), system()), RejectedException.class);
  }

  @Test
  void refusesNewPayloadsOfAnErasedSubject() {
    String stream = newStream();
    append(stream, new Counted(1));
    erase(ann);
    for (EventStore one : stores()) {
      assertThat(
              failure(
                  one.append(AppendEventInput.of(stream, new Told(ann, "again"))),
                  RejectedException.class))
          .hasMessageContainingAll(ann, "was erased");
      assertThat(get(one.tryAppend(batch(stream, new Told(bob, "b"), new Told(ann, "again")))))
          .isInstanceOf(AppendOutcome.Rejected.class);
      assertThat(
              failure(
                  one.appendAll(
                      AppendToStreams.of(
                          batch(stream, new Counted(2)), batch(newStream(), new Told(ann, "x")))),
                  RejectedException.class))
          .hasMessageContaining("was erased");
    }
    assertThat(payloads(store(), stream)).containsExactly(new Counted(1));
  }

  @Test
  void tellsWhetherASubjectEverHadAKey() {
    assertThat(get(store().subjects().erase(ann))).isFalse();
    assertThat(get(store().subjects().erase(ann))).isFalse();
    failure(
        store().append(AppendEventInput.of(newStream(), new Told(ann, "a"))),
        RejectedException.class);

    append(newStream(), new Told(bob, "b"));
    assertThat(get(store().subjects().erase(bob))).isTrue();
    assertThat(get(store().subjects().erase(bob))).isTrue();
    assertThat(failure(store().subjects().erase(""), RejectedException.class))
        .hasMessageContaining("subject is empty");
  }

  /** The first payload of a subject waits for its key. */
  @Test
  void storesAPayloadAsItWasWhenTheAppendWasCalled() {
    String stream = newStream();
    List<String> texts = new ArrayList<>(List.of("a"));
    CompletionStage<?> append = store().append(AppendEventInput.of(stream, new Listed(ann, texts)));
    texts.add("b");
    get(append);
    assertThat(payloads(store(), stream)).containsExactly(new Listed(ann, List.of("a")));
  }

  /** Its key tells a right master key from a wrong one. */
  @Test
  void namesTheStreamOfAPayloadThatCannotBeSerialized() {
    List<String> broken =
        new AbstractList<>() {
          @Override
          public String get(int index) {
            throw new IllegalStateException("broken");
          }

          @Override
          public int size() {
            return 1;
          }
        };
    String stream = newStream();
    RejectedException rejected =
        failure(
            store()
                .appendAll(
                    AppendToStreams.of(
                        batch(newStream(), new Told(bob, "b")),
                        batch(stream, new Listed(ann, broken)))),
            RejectedException.class);
    assertThat(rejected.streamId()).isEqualTo(stream);
  }

  @Test
  void keepsTheSubjectOfHoldfast() {
    String reserved = "holdfast:master-key";
    assertThat(failure(store().subjects().erase(reserved), RejectedException.class))
        .hasMessageContaining("belongs to Holdfast");
    failure(
        store().append(AppendEventInput.of(newStream(), new Told(reserved, "a"))),
        RejectedException.class);
  }

  @Test
  void recognizesARepeatedAppend() {
    String stream = newStream();
    AppendBatchInput input =
        AppendBatchInput.of(stream, List.of(NewEvent.of(new Told(ann, "a")).withId("e1")));
    for (EventStore one : stores()) {
      assertThat(get(one.appendBatch(input)).currentVersion()).isEqualTo(1);
    }
    assertThat(get(store().tryAppend(input))).isInstanceOf(AppendOutcome.AlreadyAppended.class);
  }

  private static void assertRefused(CompletionStage<?> fold, String remedy) {
    assertThat(failure(fold, UnreadableEventException.class))
        .hasMessageContainingAll("event 2 ", "Told", "erased", remedy);
  }

  @Test
  void foldsNoStateOverAnErasedEvent() {
    String id = UUID.randomUUID().toString();
    TypedStreams<Entry> diaries = store().streams("Diary", Entry.class);
    var cached = CommandService.of(diaries, new Diary());
    get(cached.handle(id, new Counted(1)));
    get(cached.handle(id, new Told(ann, "a")));
    get(cached.handleOnce(id, "last", new Counted(2)));
    erase(ann);

    for (var service : List.of(cached, CommandService.of(diaries, new Diary()))) {
      assertRefused(service.tryHandle(id, new Counted(3)), "evolveErased");
      assertRefused(service.load(id), "evolveErased");
      assertRefused(service.loadAt(id, 2), "evolveErased");
      assertRefused(
          service
              .command(id + "b", new Counted(3))
              .and(service.command(id, new Counted(3)))
              .commit(),
          "evolveErased");
      assertThat(get(service.loadAt(id, 1)).state()).isEqualTo(new Texts("#"));
      var retry = get(service.handleOnce(id, "last", new Counted(2)));
      assertThat(retry.version()).isEqualTo(3);
      assertThatExceptionOfType(UnreadableEventException.class).isThrownBy(retry::state);
    }
    assertThat(get(store().getStreamVersion(diaries.streamId(id)))).isEqualTo(3);
  }

  @Test
  void refusesOnlyTheModelsThatSelectAnErasedEvent() {
    String stream = newStream();
    append(stream, new Counted(1), new Told(ann, "a"));
    erase(ann);

    Tally told = new Tally(Told.class);
    assertRefused(
        CommandService.of(store(), told).handle(stream, new Counted(2)), "DecisionModel.of");
    var counted = CommandService.of(store(), new Tally(Counted.class));
    assertThat(get(counted.handle(stream, new Counted(2))).state()).isEqualTo(2);
    var byHand = told.model().after(get(store().readStream(stream)).events().get(1));
    assertThatExceptionOfType(UnreadableEventException.class).isThrownBy(byHand::state);
  }

  @Test
  void aTypedReadLeavesNoErasedEventOut() {
    TypedStreams<Entry> diaries = store().streams("Diary", Entry.class);
    get(diaries.append(ann, new Counted(1), new Told(ann, "a")));
    erase(ann);

    assertRefused(diaries.read(ann), "readWithoutErased");
  }

  @Test
  void takesNoSnapshotFromWhichAnEarlierBuildHasLeftAnErasedEventOut() {
    String stream = newStream();
    append(stream, new Counted(1), new Told(ann, "a"));
    erase(ann);
    get(store().saveSnapshot(new StreamSnapshot<>(stream, "texts", 1, 1, 2, new Texts("#"))));

    var service =
        CommandService.of(store(), new Diary(), Entry.class)
            .withSnapshots(StateSnapshots.of("texts", 1, Texts.class).withInterval(2));
    assertRefused(service.load(stream), "evolveErased");
  }

  @Test
  void leavesErasedEventsOutOnRequest() {
    String id = UUID.randomUUID().toString();
    TypedStreams<Entry> diaries = store().streams("Diary", Entry.class);
    get(diaries.append(id, new Told(ann, "a"), new Told(bob, "b"), new Counted(1)));
    erase(ann);

    TypedEvents<Entry> read = get(diaries.readWithoutErased(id));
    assertThat(read.payloads()).containsExactly(new Told(bob, "b"), new Counted(1));
    assertThat(read.version()).isEqualTo(3);
    StreamDomainEvent<?> erased = get(store().readStream(diaries.streamId(id))).events().get(0);
    assertThatExceptionOfType(UnreadableEventException.class)
        .isThrownBy(() -> diaries.typed(erased));
    CommandService<Entry, Texts, Entry> service = CommandService.of(diaries, new DiaryWithGaps());
    assertThat(get(service.handle(id, new Counted(2))).state()).isEqualTo(new Texts("b##"));
  }

  @Test
  void erasesTheStatesOfDeciders() {
    String id = UUID.randomUUID().toString();
    TypedStreams<Entry> diaries = store().streams("Diary", Entry.class);
    StateSnapshots<Texts> snapshots = StateSnapshots.of("texts", 1, Texts.class).withInterval(3);
    get(diaries.append(id, new Counted(1), new Told(ann, "a")));
    get(
        CommandService.of(diaries, new Diary())
            .withSnapshots(snapshots)
            .handle(id, new Told(ann, "b")));
    StreamInfo stream = get(store().getStreamInfo(diaries.streamId(id)));
    await().until(() -> get(store().readSnapshot(stream, "texts.whole", 1)).isPresent());
    assertThat(get(store().readSnapshot(stream, "texts.whole", 1)))
        .hasValueSatisfying(snapshot -> {
          assertThat(snapshot.state()).isEqualTo(new Texts("#ab"));
          assertThat(snapshot.subject()).isEqualTo(ann);
        });

    erase(ann);
    for (EventStore one : stores()) {
      assertThat(get(one.readSnapshot(stream, "texts.whole", 1))).isEmpty();
    }
    for (EventStore one : stores()) {
      assertThat(
              get(CommandService.of(one.streams("Diary", Entry.class), new DiaryWithGaps())
                      .withSnapshots(snapshots)
                      .load(id))
                  .state())
          .isEqualTo(new Texts("#"));
    }
  }

  @Test
  void deliversErasedEventsToSubscriptions() {
    String category = "d" + UUID.randomUUID().toString().replace("-", "");
    TypedStreams<Entry> diaries = store().streams(category, Entry.class);
    get(diaries.append("1", new Told(ann, "a"), new Told(bob, "b"), new Told(ann, "c")));
    get(diaries.append("1", new Counted(1)));
    erase(ann);

    Queue<Object> all = new ConcurrentLinkedQueue<>();
    DurableSubscription untyped =
        DurableSubscription.named(category)
            .keepsNoPersonalData()
            .filter(diaries.filter())
            .start(
                store(),
                event -> CompletableFuture.completedFuture(all.add(event.event().payload())));
    Queue<Entry> entries = new ConcurrentLinkedQueue<>();
    DurableSubscription typed =
        DurableSubscription.named(category + "-typed")
            .keepsNoPersonalData()
            .start(
                diaries, event -> CompletableFuture.completedFuture(entries.add(event.payload())));
    await().until(() -> all.contains(new Counted(1)) && entries.contains(new Counted(1)));
    assertThat(all)
        .containsExactly(
            new ErasedPayload(ann), new Told(bob, "b"), new ErasedPayload(ann), new Counted(1));
    assertThat(entries).containsExactly(new Told(bob, "b"), new Counted(1));
    assertThat(get(untyped.parked())).isEmpty();
    assertThat(get(typed.parked())).isEmpty();

    for (EventStore one : stores()) {
      assertThat(
              get(
                  one.readAll(diaries.filter(), FeedOffset.beginning())
                      .map(item -> (Object) item.event().payload())
                      .runWith(Sink.seq(), system())))
          .containsExactlyElementsOf(all);
    }
  }

  @Test
  void leavesErasedEventsOutOfProjections() {
    String category = "p" + UUID.randomUUID().toString().replace("-", "");
    TypedStreams<Entry> diaries = store().streams(category, Entry.class);
    get(diaries.append("1", new Told(ann, "a"), new Counted(1), new Told(ann, "b")));
    get(diaries.append("1", new Counted(2)));
    erase(ann);
    TypedSourceProvider<Entry> provider =
        TypedSourceProvider.of(diaries, FeedFilter.sliceRanges(1).get(0), FeedOffset.beginning());
    assertThat(
            get(
                get(provider.source(() -> CompletableFuture.completedFuture(Optional.empty())))
                    .take(2)
                    .map(envelope -> envelope.event().payload())
                    .runWith(Sink.seq(), system())))
        .containsExactly(new Counted(1), new Counted(2));
  }

  @Test
  void encryptsTheKeysAgain() {
    String stream = newStream();
    append(stream, new Told(ann, "a"));
    erase(bob);
    assertThat(get(store().subjects().reencryptKeys())).isPositive();
    assertThat(payloads(store(), stream)).containsExactly(new Told(ann, "a"));
    assertThat(get(store().subjects().erase(ann))).isTrue();
  }

  @Test
  void recognizesARetryWhoseNamesStandInAnotherOrder() {
    String stream = "Noted|" + ann;
    for (List<String> names : List.of(List.of("a", "b"), List.of("b", "a"))) {
      Map<String, Integer> counts = new LinkedHashMap<>();
      names.forEach(name -> counts.put(name, 1));
      AppendEventInput<Scored> input =
          AppendEventInput.of(stream, NewEvent.of(new Scored(ann, counts)).withId("e"));
      assertThat(get(stores().get(0).append(input)).event())
          .extracting(event -> event.version(), event -> event.subject())
          .containsExactly(1L, ann);
    }
    NewEvent<Scored> other = NewEvent.of(new Scored(ann, Map.of("a", 1, "b", 2))).withId("e");
    assertThat(get(stores().get(0).tryAppend(AppendEventInput.of(stream, other))))
        .isInstanceOf(AppendOutcome.Conflict.class);
  }
}
