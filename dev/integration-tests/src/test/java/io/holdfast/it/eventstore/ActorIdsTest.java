// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.WriteStatus;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.QueryLog;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.fixtures.TextActor;
import io.holdfast.journal.BatchRejectedException;
import io.holdfast.journal.Cleanup;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A persistent actor and the event store are given the same id by mistake. */
class ActorIdsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static TestCluster cluster;
  private static EventStore store;
  private static JournalSystem actors;

  @BeforeAll
  static void start() {
    String keyspace = KEYSPACES.empty();
    cluster = TestCluster.start(CASSANDRA, keyspace, 1, QueryLog.SETTING);
    store = cluster.store(0);
    get(store.ready());
    actors = JournalSystem.start(CASSANDRA, keyspace, "");
  }

  @AfterAll
  static void stop() {
    actors.close();
    cluster.close();
  }

  private static AppendBatchInput note(String id) {
    return AppendBatchInput.of(id, List.of(NewEvent.of("Noted", "text")));
  }

  private static void assertRejected(CompletionStage<?> append) {
    assertThat(failure(append, RejectedException.class))
        .hasMessageContainingAll("persistent actor", "another id");
  }

  @Test
  void theStoreRejectsEachKindOfAppendToAnActorsId() {
    String id = "Order|17";
    actors.store(id, 1, "one");

    assertRejected(store.appendBatch(note(id)));
    assertRejected(store.appendBatch(note(id).withExpectedVersion(0)));
    assertRejected(store.append(AppendEventInput.of(id, NewEvent.of("Noted", "a").withId("a"))));
    assertRejected(store.appendAll(AppendToStreams.of(note("Basket|17"), note(id))));

    assertThat(get(store.streamExists("Basket|17"))).isFalse();
    assertThat(actors.replay(id).texts()).containsExactly("one");
    assertRejected(store.appendBatch(note(id))); // The last owner has written nothing.
    assertThat(actors.replay(id).texts()).containsExactly("one");
    actors.store(id, 2, "two");
  }

  @Test
  void anActorOnTheSameNodeContinues() {
    String id = "Order|local";

    var actor = cluster.node(0).system().systemActorOf(TextActor.create(id), "a", Props.empty());
    for (long number = 1; number <= 2; number++) {
      CompletableFuture<Long> stored = new CompletableFuture<>();
      actor.tell(new TextActor.Append(List.of("text"), stored));
      assertThat(get(stored)).isEqualTo(number);

      assertRejected(store.appendBatch(note(id)));
    }
  }

  @Test
  void anActorKeepsAnIdThatTheStoreHadFoundFree() {
    String id = "Order|raced";
    get(store.appendBatch(AppendBatchInput.of(id, List.of())));
    actors.store(id, 1, "one");

    assertThat(get(store.tryAppend(note(id))).writeStatus()).isEqualTo(WriteStatus.NOT_STORED);
    assertRejected(store.appendBatch(note(id)));
    assertThat(actors.replay(id).texts()).containsExactly("one");
  }

  @Test
  void anActorKeepsItsIdAfterARejectedEvent() {
    String id = "Order|filled";
    actors.store(id, 1, "one");
    assertThat(persist(id, 2, new Object()).rejected()).containsOnlyKeys(2L);

    assertRejected(store.appendBatch(note(id)));
  }

  @Test
  void anActorKeepsItsIdIfOnlyASnapshotIsLeft() {
    String id = "Order|snapshot";
    actors.store(id, 1, "one");
    TestKit probe = new TestKit(actors.system());
    Persistence.get(actors.system())
        .snapshotStoreFor("holdfast.snapshot-store", ConfigFactory.empty())
        .tell(
            new SnapshotProtocol.SaveSnapshot(SnapshotMetadata.apply(id, 1, 0), "one"),
            probe.getRef());
    assertThat(probe.receiveOne(Patience.LIMIT)).isInstanceOf(SaveSnapshotSuccess.class);
    actors.deleteTo(id, 1);

    assertRejected(store.appendBatch(note(id)));

    get(new Cleanup(actors.system()).deleteAll(id));
    assertThat(get(store.appendBatch(note(id))).currentVersion()).isEqualTo(2);
  }

  @Test
  void theJournalRejectsAnActorsEventsInAStream() {
    String id = "Order|18";
    get(store.appendBatch(note(id)));
    actors.replay(id);

    for (long number = 2; number < 20; number++) { // Failures would open the circuit breaker.
      Object event = number == 3 ? new Object() : new TestEvent("text");
      assertThat(persist(id, number, event).rejected().get(number))
          .isInstanceOf(BatchRejectedException.class)
          .hasMessageContainingAll("'Order|18'", "event store", "another persistence id");
    }

    get(store.appendBatch(note(id).withExpectedVersion(1)));
    assertThat(get(store.readStream(id)).events()).hasSize(2);
  }

  @Test
  void aCleanupRefusesAListWithAStream() {
    actors.store("Cart|listed", 1, "one");
    get(store.appendBatch(note("Order|listed")));
    List<String> ids = List.of("Cart|listed", "Order|listed");
    Cleanup cleanup = new Cleanup(actors.system());

    for (CompletionStage<?> refused :
        List.of(
            cleanup.deleteAll(ids),
            cleanup.deleteAllEvents(ids),
            cleanup.deleteEventsTo(ids, 1),
            cleanup.dryRun().deleteAll(ids))) {
      assertThat(failure(refused, IllegalArgumentException.class))
          .hasMessageContainingAll("'Order|listed'", "event store", "deleteStream");
    }
    get(cleanup.cleanupBeforeSnapshot(ids, 1)); // It deletes nothing of a stream.

    assertThat(get(store.readStream("Order|listed")).events()).hasSize(1);
    assertThat(actors.replay("Cart|listed").texts()).containsExactly("one");
  }

  @Test
  void anIdIsFreeOnceItsEventsAreDeleted() {
    String id = "Order|reused";
    actors.store(id, 1, "one");
    get(store.deleteStream(id, ExpectedVersion.any()));
    get(store.appendBatch(note(id)));
    get(store.deleteStream(id, ExpectedVersion.any()));

    assertThat(actors.replay(id).highestSequenceNr()).isEqualTo(2);
    actors.store(id, 3, "three");
  }

  @Test
  void anActorContinuesInAStreamThatIsMixedAlready() {
    String id = "Order|mixed";
    actors.store(id, 1, "one");
    assertThat(persist(id, 2, recorded("{}", "{}")).stored()).containsExactly(2L);

    actors.store(id, 3, "three");
  }

  @Test
  void aWarmAppendReadsNeitherEventsNorSnapshots() {
    get(store.appendBatch(note("Order|warm")));
    var actor =
        cluster.node(0).system().systemActorOf(TextActor.create("Cart|1"), "b", Props.empty());
    CompletableFuture<Long> first = new CompletableFuture<>();
    actor.tell(new TextActor.Append(List.of("one"), first));
    get(first);
    QueryLog.QUERIES.clear();

    get(store.appendBatch(note("Order|warm")));
    CompletableFuture<Long> second = new CompletableFuture<>();
    actor.tell(new TextActor.Append(List.of("two"), second));
    get(second);

    assertThat(QueryLog.QUERIES)
        .isNotEmpty()
        .noneMatch(query -> query.matches("(?s)SELECT.*\\.(events|snapshots) .*"));
  }

  @Test
  void theJournalRejectsARecordedEventThatCouldNotBeRead() {
    assertThat(persist("Copy|1", 1, recorded("{", "{}")).rejected().get(1L))
        .hasMessageContaining("is not JSON");
    assertThat(persist("Copy|2", 1, recorded("{}", "[]")).rejected().get(1L))
        .hasMessageContaining("metadata");
  }

  private static RecordedEvent recorded(String json, String metadata) {
    SerializedPayload payload = SerializedPayload.json(1, ByteString.fromString(json));
    return new RecordedEvent(new EventData("a", "Noted", payload, metadata), 1);
  }

  private static JournalSystem.Written persist(String id, long number, Object event) {
    return actors.write(JournalSystem.atomic(List.of(JournalSystem.event(id, number, event))));
  }
}
