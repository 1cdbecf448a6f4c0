// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.protocol.StreamActors;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ForeignOffsetException;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.it.fixtures.StateWriter;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.journal.Cleanup;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.InMemoryEventStore;
import java.time.Clock;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two stores in one actor system, each with a keyspace of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SeveralStoresTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final String keyspace1 = CASSANDRA.newKeyspaceName();
  private final String keyspace2 = CASSANDRA.newKeyspaceName();
  private TestCluster cluster;
  private ActorSystem<Void> system;
  private EventStore first;
  private EventStore second;
  private EventStore unfed;

  @BeforeAll
  void start() {
    cluster =
        TestCluster.start(
            CASSANDRA,
            keyspace1,
            1,
            """
            tenant2 = ${holdfast} { cassandra.keyspace = "%s", event-store.max-batch-events = 2 }
            the.same = ${holdfast}
            unfed = ${holdfast} { cassandra.keyspace = "%s", journal { feed = off, max-batch-size = 3 } }
            unfed.recovery.accept-snapshots-of = [holdfast]
            misspelt = ${holdfast} { cassandra { keyspace = misspelt, partitionsize = 1 } }
            hurried = ${holdfast} { cassandra.keyspace = hurried, advanced.feed.max-events-ahead = 0 }
            greedy = ${holdfast} { cassandra { keyspace = greedy, max-read-bytes = 1 GiB } }
            crossed = ${tenant2} { cassandra.keyspace = crossed, event-store.journal = "tenant2.journal" }
            """
                .formatted(keyspace2, CASSANDRA.newKeyspaceName()));
    system = cluster.node(0).system();
    first = cluster.store(0);
    second = EventStore.builder(system).config("tenant2").start();
    unfed = EventStore.builder(system).config("unfed").start();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static void append(EventStore store, String stream, String payload) {
    get(store.append(AppendEventInput.of(stream, "Told", payload)));
  }

  private static List<String> read(EventStore store, String stream) {
    return get(store.readStream(stream)).events().stream()
        .map(event -> String.valueOf(event.payload()))
        .toList();
  }

  private List<FeedEvent> readAll(EventStore store, String category) {
    return get(
        store
            .readAll(FeedFilter.all().category(category), FeedOffset.beginning())
            .runWith(Sink.seq(), system));
  }

  private static long rows(String keyspace, String table, String where) {
    return CASSANDRA
        .session()
        .execute(
            "SELECT count(*) FROM %s.%s WHERE %s ALLOW FILTERING".formatted(keyspace, table, where))
        .one()
        .getLong(0);
  }

  @Test
  void keepTheStreamsOfOneNameApart() {
    append(first, "both-1", "1");
    append(second, "both-1", "2");
    append(second, "both-1", "3");
    assertThat(read(first, "both-1")).hasSize(1);
    assertThat(read(second, "both-1")).hasSize(2);
    assertThat(get(first.getStreamVersion("both-1"))).isEqualTo(1);
    assertThat(get(second.getStreamVersion("both-1"))).isEqualTo(2);
    assertThat(get(second.subscribeToStream("both-1", 2).take(1).runWith(Sink.seq(), system)))
        .hasSize(1);
    assertThat(rows(keyspace1, "events", "persistence_id = 'both-1'")).isEqualTo(1);
    assertThat(rows(keyspace2, "events", "persistence_id = 'both-1'")).isEqualTo(2);
    assertThat(Destination.internalsOf(first).config()).isEqualTo("holdfast");
    assertThat(Destination.internalsOf(second).config()).isEqualTo("tenant2");
  }

  @Test
  void keepTheDurableStatesOfOneIdApart() {
    List<String> stores = List.of("holdfast", "tenant2");
    for (String store : stores) {
      get(states(store).upsertObject("Note|both", 1, "of " + store, ""));
    }
    for (String store : stores) {
      assertThat(get(states(store).getObject("Note|both")).value()).contains("of " + store);
    }
  }

  private DurableStateUpdateStore<Object> states(String store) {
    return StateWriter.store(system, store + ".durable-state-store");
  }

  private StreamReply.ToGetVersion version(StreamActors streams, String stream) {
    return get(
        streams
            .entityRef(stream)
            .<StreamReply.ToGetVersion>ask(
                replyTo -> new StreamCommand.GetVersion(ReadConsistency.OWNER, replyTo),
                Patience.LIMIT));
  }

  @Test
  void takeMessagesOfTheirOwn() {
    append(first, "told-1", "1");
    append(second, "told-1", "2");
    append(second, "told-1", "3");
    assertThat(version(StreamActors.start(system), "told-1")).isEqualTo(new StreamReply.Version(1));
    assertThat(version(StreamActors.start(system, "tenant2"), "told-1"))
        .isEqualTo(new StreamReply.Version(2));
  }

  @Test
  void haveAFeedEachAndRefuseTheOthersOffsets() {
    append(first, "fed-1", "1");
    append(second, "fed-1", "2");
    append(second, "fed-2", "3");
    assertThat(readAll(first, "fed")).hasSize(1);
    List<FeedEvent> all = readAll(second, "fed");
    assertThat(all).hasSize(2);
    FeedOffset ofSecond = all.get(0).offset();
    assertThat(
            failure(
                first.subscribeAll(FeedFilter.all(), ofSecond).runWith(Sink.seq(), system),
                RejectedException.class))
        .hasCauseInstanceOf(ForeignOffsetException.class);
  }

  @Test
  void rejectWhateverAsksForAFeedThatIsOff() {
    append(unfed, "unfed-1", "1");
    FeedOffset beginning = FeedOffset.beginning();
    DurableSubscription subscription = subscribe(unfed, new ConcurrentLinkedQueue<>());
    List<CompletionStage<?>> answers =
        List.of(
            unfed.readAll(FeedFilter.all(), beginning).runWith(Sink.ignore(), system),
            unfed.subscribeAll(FeedFilter.all(), beginning).runWith(Sink.ignore(), system),
            unfed.subscribeAll(FeedFilter.all(), FeedOffset.now()).runWith(Sink.ignore(), system),
            unfed.findOffset(beginning),
            unfed.findOffset(FeedOffset.now()),
            subscription.started(),
            subscription.status());
    for (CompletionStage<?> answer : answers) {
      assertThat(failure(answer, RejectedException.class))
          .hasMessageContaining("unfed.journal.feed is off");
    }
  }

  /** Persists what it is told, with a snapshot each time. */
  private static final class Teller extends EventSourcedBehavior<Teller.Tell, String, String> {
    record Tell(String text, ActorRef<String> replyTo) {}

    private final String store;
    private final String snapshots;
    private final CompletableFuture<?> answer;

    Teller(String id, String store, String snapshots, CompletableFuture<?> answer) {
      super(PersistenceId.ofUniqueId(id));
      this.store = store;
      this.snapshots = snapshots;
      this.answer = answer;
    }

    @Override
    public SignalHandler<String> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(
              RecoveryFailed.class,
              (state, failed) -> answer.completeExceptionally(failed.failure()))
          .build();
    }

    @Override
    public String journalPluginId() {
      return store + ".journal";
    }

    @Override
    public String snapshotPluginId() {
      return snapshots + ".snapshot-store";
    }

    @Override
    public boolean shouldSnapshot(String state, String event, long sequenceNr) {
      return true;
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<Tell, String, String> commandHandler() {
      return newCommandHandlerBuilder()
          .forAnyState()
          .onCommand(
              Tell.class,
              tell -> Effect().persist(tell.text()).thenReply(tell.replyTo(), state -> state))
          .build();
    }

    @Override
    public EventHandler<String, String> eventHandler() {
      return newEventHandlerBuilder().forAnyState().onAnyEvent((state, event) -> state + event);
    }
  }

  private String tell(String id, String store, String text) {
    return tell(id, store, store, text);
  }

  private String tell(String id, String store, String snapshots, String text) {
    return get(send(id, store, snapshots, text));
  }

  /** The state of a new actor after the text, or the failure of its recovery. */
  private CompletionStage<String> send(String id, String store, String snapshots, String text) {
    CompletableFuture<String> state = new CompletableFuture<>();
    ActorRef<Teller.Tell> teller =
        system.systemActorOf(
            new Teller(id, store, snapshots, state), "teller-" + store + "-" + text, Props.empty());
    AskPattern.<Teller.Tell, String>ask(
            teller, replyTo -> new Teller.Tell(text, replyTo), Patience.LIMIT, system.scheduler())
        .thenAccept(state::complete);
    return state;
  }

  private List<String> events(String store, String id) {
    HoldfastReadJournal queries =
        PersistenceQuery.get(system).getReadJournalFor(HoldfastReadJournal.class, store + ".query");
    List<EventEnvelope<String>> all =
        get(
            queries
                .<String>currentAllEvents(FeedFilter.all(), Offset.noOffset())
                .filter(event -> event.persistenceId().equals(id))
                .runWith(Sink.seq(), system));
    assertThat(
            get(
                queries
                    .currentEventsByPersistenceId(id, 1, Long.MAX_VALUE)
                    .runWith(Sink.seq(), system)))
        .hasSameSizeAs(all);
    assertThat(get(queries.currentPersistenceIds().runWith(Sink.seq(), system))).contains(id);
    return all.stream().map(EventEnvelope::event).toList();
  }

  @Test
  void refuseAnActorTheSnapshotsOfAnotherStore() {
    HoldfastHealthCheck health = new HoldfastHealthCheck(system.classicSystem());
    tell("mixed", "holdfast", "x");
    await().until(() -> rows(keyspace1, "snapshots", "persistence_id = 'mixed'") == 1);

    assertThat(failure(send("mixed", "tenant2", "holdfast", "z"), IllegalStateException.class))
        .hasMessageContainingAll(
            "'mixed'", "tenant2.snapshot-store", "tenant2.recovery.accept-snapshots-of");
    assertThat(health.recentProblems().get("stores-differ")).contains("'mixed'");
    assertThat(tell("mixed", "holdfast", "y")).isEqualTo("xy");
  }

  /** Otherwise the other store's actor with that id would recover this actor's state. */
  @Test
  void letNoActorChangeTheSnapshotsOfAnotherStore() {
    var classic = system.classicSystem();
    var snapshots =
        Persistence.get(classic).snapshotStoreFor("holdfast.snapshot-store", ConfigFactory.empty());
    var journal = Persistence.get(classic).journalFor("tenant2.journal", ConfigFactory.empty());
    TestKit actor = new TestKit(classic);
    var latest = SnapshotSelectionCriteria.latest();
    snapshots.tell(new SnapshotProtocol.LoadSnapshot("stray", latest, 9), actor.getRef());
    actor.expectMsgClass(Patience.LIMIT, SnapshotProtocol.LoadSnapshotResult.class);
    journal.tell(
        new JournalProtocol.ReplayMessages(1, 9, 9, "stray", actor.getRef()), actor.getRef());
    actor.expectMsgClass(Patience.LIMIT, JournalProtocol.RecoverySuccess.class);

    snapshots.tell(
        new SnapshotProtocol.SaveSnapshot(SnapshotMetadata.apply("stray", 1), "a"), actor.getRef());
    assertThat(actor.expectMsgClass(Patience.LIMIT, SaveSnapshotFailure.class).cause())
        .hasMessageContaining("tenant2.snapshot-store");
    snapshots.tell(new SnapshotProtocol.DeleteSnapshots("stray", latest), actor.getRef());
    assertThat(actor.expectMsgClass(Patience.LIMIT, DeleteSnapshotsFailure.class).cause())
        .hasMessageContaining("tenant2.snapshot-store");
    assertThat(rows(keyspace1, "snapshots", "persistence_id = 'stray'")).isZero();
  }

  @Test
  void letAStoreAcceptTheSnapshotsOfAnother() {
    tell("accepted", "unfed", "holdfast", "p");
    await().until(() -> rows(keyspace1, "snapshots", "persistence_id = 'accepted'") == 1);
    get(new Cleanup(system, "unfed").deleteAllEvents("accepted"));

    assertThat(tell("accepted", "unfed", "holdfast", "q")).isEqualTo("pq");
  }

  @Test
  void keepEventsAndSnapshotsOfPersistentActorsApart() {
    assertThat(tell("teller", "holdfast", "a")).isEqualTo("a");
    assertThat(tell("teller", "tenant2", "b")).isEqualTo("b");
    assertThat(tell("teller", "tenant2", "c")).isEqualTo("bc");
    assertThat(events("holdfast", "teller")).containsExactly("a");
    assertThat(events("tenant2", "teller")).containsExactly("b", "c");
    await().until(() -> rows(keyspace2, "snapshots", "persistence_id = 'teller'") == 2);
    await().until(() -> rows(keyspace1, "snapshots", "persistence_id = 'teller'") == 1);
    assertThat(failure(first.readStream("teller"), RejectedException.class))
        .hasMessageContaining("event 1 of 'teller' was written by a persistent actor");
  }

  @Test
  void keepDurableSubscriptionsOfOneNameApart() {
    append(first, "kept-1", "1");
    append(second, "kept-1", "2");
    append(second, "kept-2", "3");
    Queue<String> ofFirst = new ConcurrentLinkedQueue<>();
    Queue<String> ofSecond = new ConcurrentLinkedQueue<>();
    get(subscribe(first, ofFirst).started());
    get(subscribe(second, ofSecond).started());
    await()
        .untilAsserted(() -> {
          assertThat(ofFirst).containsExactly("kept-1");
          assertThat(ofSecond).containsExactly("kept-1", "kept-2");
        });
    assertThat(rows(keyspace1, "subscriptions", "name = 'kept'")).isEqualTo(1);
    assertThat(rows(keyspace2, "subscriptions", "name = 'kept'")).isEqualTo(1);
  }

  private DurableSubscription subscribe(EventStore store, Queue<String> to) {
    return DurableSubscription.named("kept")
        .filter(FeedFilter.all().category("kept"))
        .start(
            store,
            event -> {
              to.add(event.event().streamId());
              return CompletableFuture.completedFuture(Done.getInstance());
            });
  }

  @Test
  void nameTheirOwnSettingsInMessages() {
    assertThat(
            failure(
                second.append(AppendEventInput.of("a".repeat(501), "Told", "1")),
                RejectedException.class))
        .hasMessageContaining("tenant2.event-store.max-id-length");
    List<NewEvent<String>> three = Collections.nCopies(3, NewEvent.of("Told", "1"));
    assertThat(
            failure(
                second.appendBatch(AppendBatchInput.of("batch-1", three)), RejectedException.class))
        .hasMessageContaining("tenant2.event-store.max-batch-events");
    List<NewEvent<String>> four = Collections.nCopies(4, NewEvent.of("Told", "1"));
    assertThat(
            failure(
                unfed.appendBatch(AppendBatchInput.of("batch-1", four)), RejectedException.class))
        .hasMessageContaining("limit of 3 (unfed.journal.max-batch-size)");
  }

  /** The first store has it without being told. */
  @Test
  void shareTheSystemsClockInAnyTimeZone() {
    Clock inTokyo = Clock.system(ZoneId.of("Asia/Tokyo"));
    EventStore further = EventStore.builder(system).clock(inTokyo).start();
    append(further, "timed-1", "1");
    assertThat(read(first, "timed-1")).hasSize(1);
  }

  /** It would write to the keyspace of the first store. */
  @Test
  void refusesAJournalThatOnlyAnActorKnows() {
    Config ofActor =
        ConfigFactory.parseString("late = ${holdfast} { cassandra.keyspace = late }")
            .resolveWith(system.settings().config());
    TestKit actor = new TestKit(Adapter.toClassic(system));
    Persistence.get(Adapter.toClassic(system))
        .journalFor("late.journal", ofActor)
        .tell(new JournalProtocol.ReplayMessages(1, 0, 0, "actor", actor.getRef()), actor.getRef());
    assertThat(
            actor
                .expectMsgClass(Patience.LIMIT, JournalProtocol.ReplayMessagesFailure.class)
                .cause())
        .hasMessageContainingAll("late.journal", "configuration of the actor system");
  }

  @Test
  void refusesAStoreThatWouldBeAnothersOrNone() {
    assertThatIllegalStateException()
        .isThrownBy(() -> EventStore.builder(system).config("the.same").start())
        .withMessageContainingAll("the.same.cassandra.keyspace = " + keyspace1, "'holdfast'");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> EventStore.builder(system).config("nowhere").start())
        .withMessageContainingAll("nowhere", "'cassandra'", "${holdfast}");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> EventStore.builder(system).config("").start())
        .withMessageContaining("no section can be at .cassandra");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> EventStore.builder(system).config("misspelt").start())
        .withMessageContainingAll(
            "misspelt.cassandra.partitionsize", "nearest is misspelt.cassandra.partition-size");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> EventStore.builder(system).config("hurried").start())
        .withMessageContaining("hurried.advanced.feed.max-events-ahead = 0");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> EventStore.builder(system).config("greedy").start())
        .withMessageContainingAll("greedy.cassandra.max-read-bytes", "holdfast.cassandra");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> EventStore.builder(system).config("crossed").start())
        .withMessageContainingAll("crossed.event-store.journal = tenant2.journal", "config(");
    assertThatIllegalStateException()
        .isThrownBy(() -> InMemoryEventStore.builder().config("tenant2"))
        .withMessageContaining("in memory");
  }
}
