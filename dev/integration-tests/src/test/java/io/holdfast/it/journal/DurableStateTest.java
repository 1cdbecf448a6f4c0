// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static io.holdfast.it.fixtures.compat.FormerPekkoCalls.deleteAnyRevision;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlGate.Side;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.StateWriter;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.fixtures.TestEventSerializer;
import io.holdfast.journal.JournalException;
import io.holdfast.journal.JournalException.Outcome;
import io.holdfast.journal.StaleRevisionException;
import io.holdfast.metrics.HoldfastMetrics;
import io.holdfast.serialization.SerializationException;
import io.holdfast.test.OwnThread;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.query.javadsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.apache.pekko.persistence.typed.state.javadsl.Effect;
import org.apache.pekko.persistence.typed.state.scaladsl.Effect$;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import scala.Option;

/**
 * Durable states of two actor systems that do not know of each other, with the example of {@code
 * docs/guide/durable-state.md}. The requests of the other system can be held back.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("store")
class DurableStateTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String PLUGIN = "holdfast.durable-state-store";

  /** The highest limit that can be set. */
  private static final int MAX_BYTES = 8 << 20;

  static class Note extends DurableStateBehavior<Note.Command, String> {
    sealed interface Command {}

    record Write(String text, ActorRef<Done> replyTo) implements Command {}

    record Read(ActorRef<String> replyTo) implements Command {}

    private Note(String id) {
      super(
          PersistenceId.of("Note", id),
          SupervisorStrategy.restartWithBackoff(
              Duration.ofMillis(200), Duration.ofSeconds(10), 0.2));
    }

    static Behavior<Command> create(String id) {
      return new Note(id);
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<Command, String> commandHandler() {
      return newCommandHandlerBuilder()
          .forAnyState()
          .onCommand(
              Write.class,
              write ->
                  Effect()
                      .persist(write.text())
                      .thenReply(write.replyTo(), stored -> Done.getInstance()))
          .onCommand(Read.class, (text, read) -> Effect().reply(read.replyTo(), text))
          .build();
    }
  }

  static class Notes {
    private final DurableStateUpdateStore<String> states;

    @SuppressWarnings("unchecked")
    Notes(ActorSystem<?> system) {
      this.states =
          DurableStateStoreRegistry.get(system)
              .getDurableStateStoreFor(
                  DurableStateUpdateStore.class, "holdfast.durable-state-store");
    }

    CompletionStage<Done> delete(String id) {
      String persistenceId = PersistenceId.of("Note", id).id();
      return states
          .getObject(persistenceId)
          .thenCompose(note -> states.deleteObject(persistenceId, note.revision() + 1));
    }
  }

  /** Stores what it is told, and deletes it when it is told nothing. */
  private static final class Slate extends DurableStateBehavior<String, String> {
    Slate(String id) {
      super(PersistenceId.ofUniqueId(id));
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<String, String> commandHandler() {
      return (state, text) -> text.isEmpty() ? deletion() : Effect().persist(text);
    }

    /** Pekko's Java API lacks this effect. */
    @SuppressWarnings("unchecked")
    private static Effect<String> deletion() {
      return (Effect<String>) (Object) Effect$.MODULE$.<String>delete();
    }
  }

  private final String keyspace = KEYSPACES.empty();
  private final String id = "state-" + UUID.randomUUID();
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
    assertThat(get(states.getObject("nobody"))).isEqualTo(state(null, 0));
    gate = CqlGate.start(CASSANDRA.contactPoint());
    other = start(gate.settings());
    otherStates = StateWriter.store(other.system(), PLUGIN);
  }

  private ActorTestKit start(String settings) {
    return ActorTestKit.create(
        "states",
        TestConfig.journal(
            CASSANDRA,
            keyspace,
            TestEventSerializer.SETTINGS
                + settings
                + """
                pekko.actor {
                  serialize-messages = on
                  no-serialization-verification-needed-class-prefix = ["org.apache.pekko.", "io.holdfast.it."]
                }
                pekko.persistence.state.plugin = "%s"
                pekko.persistence.typed.recurse-when-unstashing-read-only-commands = on
                %s.max-bytes = %s
                """
                    .formatted(PLUGIN, PLUGIN, MAX_BYTES)));
  }

  @AfterAll
  void stop() {
    other.shutdownTestKit();
    gate.close();
    kit.shutdownTestKit();
  }

  private static GetObjectResult<Object> state(@Nullable Object value, long revision) {
    return new GetObjectResult<>(Optional.ofNullable(value), revision);
  }

  static Predicate<CqlGate.Request> writeOf(String persistenceId) {
    return request ->
        request.cql().contains(".durable_states SET ") && request.mentions(persistenceId);
  }

  private void write(ActorRef<Note.Command> note, String text) {
    CompletionStage<Done> stored =
        AskPattern.ask(
            note, replyTo -> new Note.Write(text, replyTo), Patience.LIMIT, kit.scheduler());
    get(stored);
  }

  private String read(ActorRef<Note.Command> note) {
    CompletionStage<String> text =
        AskPattern.ask(note, Note.Read::new, Patience.LIMIT, kit.scheduler());
    return get(text);
  }

  @Test
  void anActorRecoversItsState() {
    String note = "own-" + id;
    ActorRef<Note.Command> actor = kit.spawn(Note.create(note));
    assertThat(read(actor)).isEmpty();
    write(actor, "one");
    write(actor, "two");
    kit.stop(actor);
    ActorRef<Note.Command> again = kit.spawn(Note.create(note));
    assertThat(read(again)).isEqualTo("two");
    kit.stop(again);

    get(new Notes(kit.system()).delete(note));
    assertThat(read(kit.spawn(Note.create(note)))).isEmpty();
    assertThat(get(states.getObject("Note|" + note))).isEqualTo(state(null, 3));
  }

  @Test
  void anActorDoesNotOverwriteAStateThatItDoesNotKnow() {
    String note = "shared-" + id;
    ActorRef<Note.Command> here = kit.spawn(Note.create(note));
    ActorRef<Note.Command> there = other.spawn(Note.create(note));
    assertThat(read(here)).isEmpty();
    assertThat(read(there)).isEmpty();
    write(here, "here");
    there.tell(new Note.Write("there", other.system().ignoreRef()));
    // It has failed and recovered before it answers this.
    assertThat(read(there)).isEqualTo("here");
    write(there, "there");
    assertThat(get(states.getObject("Note|" + note))).isEqualTo(state("there", 2));
  }

  /**
   * Pekko 1.x sends the next state while the deletion is in progress. Without the setting that the
   * page names, it also gives both the same revision.
   */
  @Test
  void anActorStoresAStateRightAfterADeletion() {
    String slate = "slate-" + id;
    ActorRef<String> actor = kit.spawn(new Slate(slate));
    for (int i = 1; i <= 10; i++) {
      actor.tell("state " + i);
      actor.tell("");
    }
    actor.tell("last");
    await()
        .untilAsserted(() -> assertThat(get(states.getObject(slate))).isEqualTo(state("last", 21)));
  }

  @Test
  void storesOnlyTheNextRevision() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    HoldfastMetrics.get(kit.system()).bindTo(registry);
    String one = "revisions-" + id;
    StaleRevisionException none =
        failure(states.upsertObject(one, 2, "two", ""), StaleRevisionException.class);
    assertThat(none.storedRevision()).isZero();
    get(states.upsertObject(one, 1, "one", "some tag"));
    for (long wrong : new long[] {1, 3}) {
      StaleRevisionException stale =
          failure(states.upsertObject(one, wrong, "wrong", ""), StaleRevisionException.class);
      assertThat(stale.persistenceId()).isEqualTo(one);
      assertThat(stale.revision()).isEqualTo(wrong);
      assertThat(stale.storedRevision()).isEqualTo(1);
      assertThat(failure(states.deleteObject(one, wrong), DeleteRevisionException.class))
          .hasMessageContainingAll(one, "revision " + wrong, "the next one is 2");
    }
    failure(states.upsertObject(one, 0, "zero", ""), IllegalArgumentException.class);
    assertThat(get(states.getObject(one))).isEqualTo(state("one", 1));

    get(states.deleteObject(one, 2));
    assertThat(get(states.getObject(one))).isEqualTo(state(null, 2));
    get(states.upsertObject(one, 3, "three", ""));
    get(deleteAnyRevision(states, one));
    get(deleteAnyRevision(states, one));
    assertThat(get(states.getObject(one))).isEqualTo(state(null, 4));

    assertThat(timed(registry, "states.writes", "success")).isEqualTo(4);
    assertThat(timed(registry, "states.writes", "conflict")).isEqualTo(5);
    assertThat(timed(registry, "states.writes", "rejected")).isEqualTo(1);
    assertThat(timed(registry, "states.loads", "success")).isEqualTo(3);
  }

  private static long timed(SimpleMeterRegistry registry, String operation, String outcome) {
    return registry.get("holdfast." + operation).tag("outcome", outcome).timer().count();
  }

  @Test
  void storesLargeStatesUpToTheLimit() {
    String large = "large-" + id;
    String most = "x".repeat(MAX_BYTES);
    get(states.upsertObject(large, 1, most, ""));
    get(states.upsertObject(large, 2, most, ""));
    assertThat(
            failure(states.upsertObject(large, 3, most + "x", ""), IllegalArgumentException.class))
        .hasMessageContainingAll(
            large, "revision 3", "8,388,609 bytes", "holdfast.durable-state-store.max-bytes");
    assertThat(get(states.getObject(large)).equals(state(most, 2))).isTrue();
  }

  @Test
  void namesAStateThatCannotBeRead() {
    String unreadable = "unreadable-" + id;
    get(states.upsertObject(unreadable, 1, new TestEvent("one"), ""));
    assertThat(get(states.getObject(unreadable))).isEqualTo(state(new TestEvent("one"), 1));
    get(states.upsertObject(unreadable, 2, new TestEvent(TestEvent.UNLINKED), ""));
    assertThat(failure(states.getObject(unreadable), SerializationException.class))
        .hasMessageContainingAll(
            unreadable, "revision 2", "serializer " + TestEventSerializer.IDENTIFIER, "test-1");
  }

  @ParameterizedTest
  @EnumSource(Side.class)
  void storesAWriteOnceThoughItTimedOut(Side side) throws Exception {
    String late = side + "-" + id;
    gate.timeOut(writeOf(late), side);
    get(otherStates.upsertObject(late, 1, "one", ""));
    get(otherStates.deleteObject(late, 2));
    gate.passLate();
    gate.timeOut(writeOf(late), side);
    get(otherStates.deleteObject(late, 3));
    gate.passLate();
    assertThat(get(otherStates.getObject(late))).isEqualTo(state(null, 3));
  }

  @Test
  void doesNotClaimToKnowWhatBecameOfAWriteThatWasReplaced() throws Exception {
    String replaced = "replaced-" + id;
    gate.timeOut(writeOf(replaced), Side.AFTER);
    gate.freezeAt(writeOf(replaced), 1, Side.BEFORE);
    CompletionStage<Done> first = otherStates.upsertObject(replaced, 1, "first", "");
    gate.awaitFrozen();
    get(states.upsertObject(replaced, 2, "second", ""));
    gate.thaw();
    assertThat(failure(first, JournalException.class).outcome()).isEqualTo(Outcome.UNKNOWN);
    assertThat(get(states.getObject(replaced))).isEqualTo(state("second", 2));
  }

  @Test
  @Tag("slow")
  void twoWritersLoseNothingThoughWritesTimeOut() {
    String shared = "words-" + id;
    StateWriter writer = new StateWriter(states, shared);
    StateWriter late = new StateWriter(otherStates, shared);
    CompletableFuture<Void> here =
        OwnThread.run(() -> {
          for (int i = 0; i < 30; i++) {
            writer.add("here-" + i);
          }
        });
    CompletableFuture<Void> there =
        OwnThread.run(() -> {
          for (int i = 0; i < 30; i++) {
            if (i % 3 > 0) {
              gate.timeOut(writeOf(shared), i % 3 == 1 ? Side.BEFORE : Side.AFTER);
            }
            late.add("there-" + i);
            passLate();
          }
        });
    get(here);
    get(there);
    writer.assertNothingIsLost();
    late.assertNothingIsLost();
  }

  private void passLate() {
    try {
      gate.passLate();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @SuppressWarnings("unchecked") // Pekko asks for a class, which has no type argument
  private static DurableStateStorePagedPersistenceIdsQuery<Object> ids(ActorTestKit system) {
    return DurableStateStoreRegistry.get(system.system())
        .getDurableStateStoreFor(DurableStateStorePagedPersistenceIdsQuery.class, PLUGIN);
  }

  private List<String> all(Source<String, ?> listed) {
    return get(listed.runWith(Sink.seq(), kit.system()));
  }

  @Test
  void listsTheIdsOfItsStates() {
    List<String> stored = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      stored.add("listed-%s-%s".formatted(i, id));
      get(states.upsertObject(stored.get(i), 1, i, ""));
    }
    get(states.deleteObject(stored.get(0), 2));
    ActorTestKit withSmallPages = start("holdfast.advanced.page-size = 3\n");
    DurableStateStorePagedPersistenceIdsQuery<Object> query = ids(withSmallPages);
    List<String> all = all(query.currentPersistenceIds(Optional.empty(), Long.MAX_VALUE));
    assertThat(all).containsAll(stored).doesNotHaveDuplicates();
    for (int begin = 0; begin <= all.size(); begin += 5) {
      Optional<String> last = begin == 0 ? Optional.empty() : Optional.of(all.get(begin - 1));
      assertThat(all(query.currentPersistenceIds(last, 5)))
          .isEqualTo(all.subList(begin, Math.min(begin + 5, all.size())));
    }
    org.apache.pekko.persistence.query.scaladsl.DurableStateStorePagedPersistenceIdsQuery<Object>
        forScala =
            DurableStateStoreRegistry.get(withSmallPages.system()).durableStateStoreFor(PLUGIN);
    assertThat(all(forScala.currentPersistenceIds(Option.apply(all.get(0)), 2).asJava()))
        .isEqualTo(all.subList(1, 3));
    assertThatThrownBy(() -> query.currentPersistenceIds(Optional.empty(), -1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("limit = -1");
    withSmallPages.shutdownTestKit();
  }

  @ParameterizedTest
  @ValueSource(strings = {"payload = textAsBlob('900')", "deleted = true", "tag = 'other'"})
  void doesNotReadAStateThatWasChanged(String change) {
    String changed = change + id;
    get(states.upsertObject(changed, 1, "100", "tag"));
    String update = "UPDATE %s.durable_states SET %s WHERE persistence_id = ? IF EXISTS";
    CASSANDRA.session().execute(String.format(Locale.ROOT, update, keyspace, change), changed);
    assertThat(failure(states.getObject(changed), JournalException.class))
        .hasMessageContainingAll("revision 1 of the state of '" + changed, "was changed")
        .matches(JournalException::isDamage);
    get(states.upsertObject(changed, 2, "200", "tag"));
    assertThat(get(states.getObject(changed))).isEqualTo(state("200", 2));

    // The write of a build without checksums.
    CASSANDRA
        .session()
        .execute(
            String.format(
                Locale.ROOT,
                update,
                keyspace,
                "revision = 3, write_id = ?, payload = textAsBlob('300')"),
            UUID.randomUUID(),
            changed);
    assertThat(get(states.getObject(changed))).isEqualTo(state("300", 3));
  }

  /** In good order, and without. */
  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void refusesAllAfterTheEndOfItsSystem(String coordinated) {
    ActorTestKit ended =
        start(
            "pekko.coordinated-shutdown.run-by-actor-system-terminate = %s\n"
                .formatted(coordinated));
    DurableStateUpdateStore<Object> closed = StateWriter.store(ended.system(), PLUGIN);
    DurableStateStorePagedPersistenceIdsQuery<Object> closedQuery = ids(ended);
    String state = "ended-" + coordinated + id;
    get(closed.upsertObject(state, 1, "one", ""));
    ended.shutdownTestKit();
    assertThat(failure(closed.upsertObject(state, 2, "two", ""), JournalException.class).outcome())
        .isEqualTo(Outcome.UNAVAILABLE);
    assertThat(failure(closed.getObject(state), JournalException.class).outcome())
        .isEqualTo(Outcome.UNAVAILABLE);
    CompletionStage<List<String>> listed =
        closedQuery.currentPersistenceIds(Optional.empty(), 1).runWith(Sink.seq(), kit.system());
    assertThat(failure(listed, JournalException.class).outcome()).isEqualTo(Outcome.UNAVAILABLE);
  }
}
