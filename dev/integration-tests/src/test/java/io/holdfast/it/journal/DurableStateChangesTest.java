// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.feed.Feed;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlGate.Side;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Seeds;
import io.holdfast.it.fixtures.StateWriter;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.fixtures.TestEventSerializer;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.it.journal.DurableStateTest.Note;
import io.holdfast.it.journal.DurableStateTest.Notes;
import io.holdfast.journal.JournalException;
import io.holdfast.journal.JournalException.Outcome;
import io.holdfast.serialization.SerializationException;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Pekko's queries for changes of durable states. Two actor systems write, and the requests of one
 * of them can be held back.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("store")
class DurableStateChangesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String PLUGIN = "holdfast.durable-state-store";

  interface NoteList {
    /** The offset of the last call; {@code Offset.noOffset()} before the first one. */
    Offset offset();

    void put(String persistenceId, String text, Offset offset);

    void remove(String persistenceId, Offset offset);
  }

  static class NoteFollower {
    @SuppressWarnings("unchecked")
    static CompletionStage<Done> follow(ActorSystem<?> system, NoteList list) {
      DurableStateStoreBySliceQuery<String> notes =
          DurableStateStoreRegistry.get(system)
              .getDurableStateStoreFor(
                  DurableStateStoreBySliceQuery.class, "holdfast.durable-state-store");
      return notes
          .changesBySlices("Note", 0, 1023, list.offset())
          .runForeach(
              change -> {
                if (change instanceof UpdatedDurableState<String> note) {
                  list.put(note.persistenceId(), note.value(), note.offset());
                } else {
                  list.remove(change.persistenceId(), change.offset());
                }
              },
              system);
    }
  }

  /** The latest change of each state that a reader has got, and how far it has read. */
  private static final class View {
    final Map<String, String> latest = new ConcurrentHashMap<>();
    volatile Offset offset = Offset.noOffset();

    void add(DurableStateChange<Object> change) {
      // As if it had been stored. Whoever sees the change also sees its offset.
      offset = FeedOffset.parse(change.offset().toString());
      latest.put(change.persistenceId(), text(change));
    }
  }

  private final String keyspace = KEYSPACES.empty();
  private final String id = UUID.randomUUID().toString();
  private CqlGate gate;
  private ActorTestKit kit;
  private ActorTestKit other;
  private DurableStateUpdateStore<Object> states;
  private DurableStateUpdateStore<Object> otherStates;

  @BeforeAll
  void start() {
    kit = start("");
    states = StateWriter.store(kit.system(), PLUGIN);
    // The first request creates the tables.
    get(states.getObject("nobody"));
    gate = CqlGate.start(CASSANDRA.contactPoint());
    other = start(gate.settings());
    otherStates = StateWriter.store(other.system(), PLUGIN);
  }

  private ActorTestKit start(String settings) {
    return ActorTestKit.create(
        "changes",
        TestConfig.journal(
            CASSANDRA,
            keyspace,
            TestEventSerializer.SETTINGS
                + settings
                + "\npekko.persistence.state.plugin = \"%s\"".formatted(PLUGIN)));
  }

  @AfterAll
  void stop() {
    other.shutdownTestKit();
    gate.close();
    kit.shutdownTestKit();
  }

  @SuppressWarnings("unchecked") // Pekko asks for a class, which has no type argument
  private static DurableStateStoreQuery<Object> byTag(ActorTestKit kit) {
    return DurableStateStoreRegistry.get(kit.system())
        .getDurableStateStoreFor(DurableStateStoreQuery.class, PLUGIN);
  }

  @SuppressWarnings("unchecked")
  private static DurableStateStoreBySliceQuery<Object> bySlices(ActorTestKit kit) {
    return DurableStateStoreRegistry.get(kit.system())
        .getDurableStateStoreFor(DurableStateStoreBySliceQuery.class, PLUGIN);
  }

  private static List<DurableStateChange<Object>> all(
      ActorTestKit kit, Source<DurableStateChange<Object>, ?> changes) {
    return get(changes.runWith(Sink.seq(), kit.system()));
  }

  private static List<String> texts(List<DurableStateChange<Object>> changes) {
    return changes.stream().map(DurableStateChangesTest::text).toList();
  }

  private static String text(DurableStateChange<Object> change) {
    return change instanceof UpdatedDurableState<Object> updated
        ? text(updated.persistenceId(), updated.revision(), updated.value())
        : text(
            change.persistenceId(), ((DeletedDurableState<Object>) change).revision(), "deleted");
  }

  private static String text(String persistenceId, long revision, Object value) {
    return "%s at %s: %s".formatted(persistenceId, revision, value);
  }

  @Test
  void readersFollowActorsAsThePageShows() {
    Map<String, String> notes = new ConcurrentHashMap<>();
    CompletionStage<Done> following =
        NoteFollower.follow(
            kit.system(),
            new NoteList() {
              @Override
              public Offset offset() {
                return Offset.noOffset();
              }

              @Override
              public void put(String persistenceId, String text, Offset offset) {
                notes.put(persistenceId, text);
              }

              @Override
              public void remove(String persistenceId, Offset offset) {
                notes.remove(persistenceId);
              }
            });
    ActorRef<Note.Command> actor = other.spawn(Note.create(id));
    for (String text : List.of("one", "two")) {
      CompletionStage<Done> stored =
          AskPattern.ask(
              actor, replyTo -> new Note.Write(text, replyTo), Patience.LIMIT, other.scheduler());
      get(stored);
      await().until(() -> text.equals(notes.get("Note|" + id)));
    }
    get(new Notes(kit.system()).delete(id));
    await().until(() -> !notes.containsKey("Note|" + id));
    assertThat(following.toCompletableFuture()).isNotDone();
  }

  @Test
  void continuesAfterAStateThatCannotBeRead() {
    String tag = "unreadable-" + id;
    Offset begin = get(Feed.get(kit.system(), "holdfast").find(FeedOffset.now()));
    get(states.upsertObject("a-" + tag, 1, new TestEvent(TestEvent.UNLINKED), tag));
    get(states.upsertObject("b-" + tag, 1, "one", tag));
    SerializationException unreadable =
        failure(
            byTag(kit).currentChanges(tag, begin).runWith(Sink.ignore(), kit.system()),
            SerializationException.class);
    assertThat(texts(all(kit, byTag(kit).currentChanges(tag, unreadable.offset().orElseThrow()))))
        .containsExactly(text("b-" + tag, 1, "one"));
    get(states.deleteObject("a-" + tag, 2));
  }

  @Test
  void findsTheLatestChangeOfEachStateWithATag() {
    String red = "red-" + id;
    get(states.upsertObject("a-" + red, 1, "one", red));
    get(otherStates.upsertObject("a-" + red, 2, "two", red));
    get(states.upsertObject("b-" + red, 1, "one", "blue"));
    get(states.upsertObject("c-" + red, 1, "one", red));
    get(otherStates.deleteObject("c-" + red, 2));
    get(states.upsertObject("d-" + red, 1, "one", red));
    get(states.upsertObject("d-" + red, 2, "two", "blue"));
    List<DurableStateChange<Object>> first =
        all(kit, byTag(kit).currentChanges(red, Offset.noOffset()));
    assertThat(texts(first))
        .containsExactlyInAnyOrder(text("a-" + red, 2, "two"), text("c-" + red, 2, "deleted"));

    get(states.upsertObject("a-" + red, 3, "three", red));
    get(states.upsertObject("c-" + red, 3, "three", red));
    // From the middle, with another node.
    List<DurableStateChange<Object>> second =
        all(other, byTag(other).currentChanges(red, first.get(0).offset()));
    assertThat(texts(second))
        .containsExactlyInAnyOrder(text("a-" + red, 3, "three"), text("c-" + red, 3, "three"));
    // Changes may come again, but no former ones.
    Offset end = second.get(second.size() - 1).offset();
    assertThat(texts(second)).containsAll(texts(all(kit, byTag(kit).currentChanges(red, end))));

    for (Offset wrong : List.of(FeedOffset.beginning(), FeedOffset.now(), Offset.sequence(1))) {
      assertThatThrownBy(() -> byTag(kit).changes(red, wrong))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("NoOffset");
    }
  }

  @Test
  void findsTheStatesOfATypeBySlices() {
    String type = "Slices-" + id;
    List<String> stored = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      get(states.upsertObject(type + "|" + i, 1, i, ""));
      stored.add(text(type + "|" + i, 1, i));
    }
    get(states.upsertObject("Other" + type + "|1", 1, 1, ""));
    DurableStateStoreBySliceQuery<Object> queries = bySlices(kit);
    List<String> found = new ArrayList<>();
    for (Pair<Integer, Integer> range : queries.sliceRanges(4)) {
      List<DurableStateChange<Object>> part =
          all(
              kit,
              queries.currentChangesBySlices(
                  type, range.first(), range.second(), Offset.noOffset()));
      assertThat(part)
          .allSatisfy(change ->
              assertThat(queries.sliceForPersistenceId(change.persistenceId()))
                  .isBetween(range.first(), range.second()));
      found.addAll(texts(part));
    }
    assertThat(found).containsExactlyInAnyOrderElementsOf(stored);

    org.apache.pekko.persistence.query.typed.scaladsl.DurableStateStoreBySliceQuery<Object>
        forScala = DurableStateStoreRegistry.get(kit.system()).durableStateStoreFor(PLUGIN);
    assertThat(forScala.sliceRanges(4).apply(3).end()).isEqualTo(1023);
    assertThat(
            texts(
                all(
                    kit,
                    forScala.currentChangesBySlices(type, 0, 1023, Offset.noOffset()).asJava())))
        .containsExactlyInAnyOrderElementsOf(stored);
  }

  /** It was logged before the reader began, and the reader finds nothing of it in the states. */
  @Test
  void doesNotMissAWriteThatIsUnderWay() throws Exception {
    String tag = "under-way-" + id;
    get(states.upsertObject("a-" + tag, 1, "one", tag));
    gate.freezeAt(DurableStateTest.writeOf("b-" + tag), 1, Side.BEFORE);
    CompletionStage<Done> write = otherStates.upsertObject("b-" + tag, 1, "one", tag);
    gate.awaitFrozen();
    View view = new View();
    byTag(kit).changes(tag, Offset.noOffset()).runForeach(view::add, kit.system());
    await().until(() -> view.latest.containsKey("a-" + tag));
    gate.thaw();
    get(write);
    await().until(() -> view.latest.containsKey("b-" + tag));
  }

  /** A reader cannot wait for ever for the write of a node that may have died. */
  @Test
  @Tag("slow")
  void noWriteTakesEffectThatAReaderHasPassed() throws Exception {
    String tag = "passed-" + id;
    ActorTestKit hasty = start("holdfast.feed.settle-timeout = 10 ms");
    for (long revision : new long[] {1, 2}) {
      gate.freezeAt(DurableStateTest.writeOf(tag), 1, Side.BEFORE);
      CompletionStage<Done> late = otherStates.upsertObject(tag, revision, "late", tag);
      gate.awaitFrozen();
      List<String> before = revision == 1 ? List.of() : List.of(text(tag, revision - 1, "in time"));
      assertThat(texts(all(hasty, byTag(hasty).currentChanges(tag, Offset.noOffset()))))
          .isEqualTo(before);
      gate.thaw();
      JournalException refused = failure(late, JournalException.class);
      assertThat(refused).hasMessageContainingAll(tag, "revision " + revision, "reader");
      assertThat(refused.outcome()).isEqualTo(Outcome.UNAVAILABLE);
      assertThat(get(states.getObject(tag)).revision()).isEqualTo(revision - 1);

      get(otherStates.upsertObject(tag, revision, "in time", tag));
      assertThat(texts(all(kit, byTag(kit).currentChanges(tag, Offset.noOffset()))))
          .containsExactly(text(tag, revision, "in time"));
    }
    hasty.shutdownTestKit();
  }

  @Test
  void findsStatesWhoseLogIsDeleted() {
    String tag = "deleted-log-" + id;
    for (int i = 1; i <= 5; i++) {
      get(states.upsertObject(tag, i, i, tag));
    }
    View view = new View();
    byTag(kit).changes(tag, Offset.noOffset()).runForeach(view::add, kit.system());
    get(states.upsertObject(tag, 6, 6, tag));
    await().until(() -> text(tag, 6, 6).equals(view.latest.get(tag)));
    Offset old = view.offset;
    for (int i = 7; i <= 12; i++) {
      get(states.upsertObject(tag, i, i, tag));
    }
    WriterLogs.deleteAll(new CassandraStorage(kit.system()));
    // The first system may still have the rows in memory.
    ActorTestKit later = start("");
    failure(
        byTag(later).currentChanges(tag, old).runWith(Sink.seq(), later.system()),
        ExpiredOffsetException.class);
    assertThat(texts(all(later, byTag(later).currentChanges(tag, Offset.noOffset()))))
        .containsExactly(text(tag, 12, 12));
    later.shutdownTestKit();
  }

  /** Two nodes write, some writes get no answer, and readers stop and continue. */
  @Test
  @Tag("slow")
  void everyReaderLearnsTheLatestRevisionOfEachState() throws Exception {
    Random random = new Random(Seeds.next());
    String red = "random-red-" + id;
    Map<String, String> tags = new HashMap<>();
    Map<String, String> latest = new HashMap<>();
    View live = new View();
    View resumed = new View();
    for (int i = 0; i < 100; i++) {
      if (i == 20) {
        byTag(other).changes(red, Offset.noOffset()).runForeach(live::add, other.system());
      }
      String one = "random-%s-%s".formatted(id, random.nextInt(12));
      boolean here = random.nextBoolean();
      if (!here && random.nextInt(3) == 0) {
        gate.timeOut(
            DurableStateTest.writeOf(one), random.nextBoolean() ? Side.BEFORE : Side.AFTER);
      }
      DurableStateUpdateStore<Object> store = here ? states : otherStates;
      long revision = get(states.getObject(one)).revision() + 1;
      if (revision > 1 && random.nextInt(5) == 0) {
        get(store.deleteObject(one, revision));
        latest.put(one, text(one, revision, "deleted"));
      } else {
        tags.put(one, random.nextInt(4) == 0 ? "blue" : red);
        get(store.upsertObject(one, revision, i, tags.get(one)));
        latest.put(one, text(one, revision, i));
      }
      if (random.nextInt(4) == 0) {
        gate.passLate();
        all(kit, byTag(kit).currentChanges(red, resumed.offset).take(1 + random.nextInt(3)))
            .forEach(resumed::add);
      }
    }
    gate.passLate();
    all(kit, byTag(kit).currentChanges(red, resumed.offset)).forEach(resumed::add);
    latest.keySet().removeIf(one -> !red.equals(tags.get(one)));
    assertThat(latest).isNotEmpty();
    assertThat(resumed.latest).containsAllEntriesOf(latest);
    await().untilAsserted(() -> assertThat(live.latest).containsAllEntriesOf(latest));
  }
}
