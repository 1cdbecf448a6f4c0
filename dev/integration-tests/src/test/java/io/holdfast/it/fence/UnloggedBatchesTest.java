// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlGate.Side;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.JournalSystem.Part;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.StoredOwner;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Batches that are stored and in no log reach the feed, although nobody uses their streams. */
@Tag("slow")
@Tag("store")
class UnloggedBatchesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final List<String> FEED = new CopyOnWriteArrayList<>();

  private static String keyspace;
  private static JournalSystem survivor;
  private static CassandraStorage storage;

  /** A node whose requests can be stopped. */
  private record Node(CqlGate gate, JournalSystem journal) implements AutoCloseable {
    static Node start() {
      CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
      return new Node(
          gate, JournalSystem.start(CASSANDRA, keyspace, TestConfig.PURGING + gate.settings()));
    }

    void dieAfter(CqlRequest request, String id, Runnable cause) throws InterruptedException {
      gate.freezeAt(request.of(id), 1, Side.AFTER);
      cause.run();
      gate.awaitFrozen();
      gate.kill();
    }

    /** The entry leaves beside the event, and never arrives. */
    void dieAfterStoring(String id, long sequenceNr) {
      gate.holdRequests(CqlRequest.LOG_WRITE.of(id));
      gate.holdAnswers(CqlRequest.EVENT_WRITE.of(id));
      journal.send(JournalSystem.atomic(id, sequenceNr, "unlogged"));
      await().until(() -> gate.heldAnswers() == 2);
      gate.kill();
    }

    void storeWithoutAnswer(String id) {
      gate.timeOut(CqlRequest.EVENT_WRITE.of(id), Side.AFTER);
      assertThat(journal.write(JournalSystem.atomic(id, 1, "unlogged")).failure()).isNotNull();
    }

    Part prepare(String id, UUID transaction) {
      SerializedPayload payload = new SerializedPayload("text/plain", ByteString.fromString(id));
      RecordedEvent event = new RecordedEvent(new EventData(id, "Noted", payload, null), 1);
      Part part = journal.takePart(id, 0, transaction, event);
      get(part.prepared());
      return part;
    }

    @Override
    public void close() {
      journal.close();
      gate.close();
    }
  }

  @BeforeAll
  static void start() {
    keyspace = KEYSPACES.empty();
    survivor = JournalSystem.start(CASSANDRA, keyspace, "");
    storage = new CassandraStorage(survivor.system());
    get(storage.connect());
    PersistenceQuery.get(survivor.system())
        .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER)
        .<Object>allEvents(FeedFilter.all(), FeedOffset.beginning())
        .runForeach(
            event -> FEED.add(event.persistenceId() + " " + event.sequenceNr()), survivor.system());
  }

  @AfterAll
  static void stop() {
    survivor.close();
  }

  private static StoredOwner owner(String id) {
    return StoredOwner.of(CASSANDRA.session(), keyspace, id);
  }

  private static int sweptParts(UUID writer) {
    String select =
        "SELECT position FROM %s.commit_log WHERE writer_id = ? AND position < 0 ALLOW FILTERING"
            .formatted(keyspace);
    return CASSANDRA.session().execute(select, writer).all().size();
  }

  /** All cases share one wait, which takes more than half a minute. */
  @Test
  void afterTheirWriterHasDiedOrHasGotNoAnswer() throws InterruptedException {
    UUID committed = UUID.randomUUID();
    UUID undecided = UUID.randomUUID();
    try (Node alive = Node.start()) {
      alive.storeWithoutAnswer("unanswered");
      try (Node dying = Node.start()) {
        dying.journal().store("idle", 1, "1");
        dying.journal().store("damaged", 1, "1");
        dying.journal().store("damaged", 2, "2");
        await().until(() -> FEED.contains("damaged 2"));
        dying.journal().store("truncated", 1, "1", "2");
        await().until(() -> FEED.contains("truncated 2"));
        dying.journal().deleteTo("truncated", 2);
        Part withdrawn = dying.prepare("withdrawn", committed);
        dying.prepare("deposited", committed);
        dying.prepare("half claimed", committed);
        dying.prepare("undecided", undecided);
        get(storage.decide(committed, Decision.COMMIT));
        withdrawn.told().complete(true);
        assertThat(withdrawn.answer()).isInstanceOf(OwnerAnswer.Appended.class);
        dying.dieAfterStoring("truncated", 3);
      }
      StoredOwner idle = owner("idle");
      StoredOwner damaged = owner("damaged");
      CASSANDRA
          .session()
          .execute(
              "DELETE payload FROM %s.events WHERE persistence_id = 'damaged' AND partition_nr = 0 AND seq_nr = 2"
                  .formatted(keyspace));
      try (Node claimer = Node.start()) {
        TestKit actor = new TestKit(claimer.journal().system());
        Object recovery =
            new JournalProtocol.ReplayMessages(1, 0, 0, "half claimed", actor.getRef());
        claimer.dieAfter(
            CqlRequest.FIRST_CLAIM, "half claimed", () -> claimer.journal().tell(recovery));
      }
      try (Node newborn = Node.start()) {
        newborn.dieAfterStoring("first write", 1);
      }

      await()
          .untilAsserted(() ->
              assertThat(FEED)
                  .containsOnlyOnce(
                      "withdrawn 1",
                      "deposited 1",
                      "half claimed 1",
                      "truncated 3",
                      "first write 1",
                      "unanswered 1"));

      await().until(() -> owner("undecided").claimed());
      assertThat(get(storage.decide(undecided, Decision.COMMIT))).isEqualTo(Decision.ABORT);
      assertThat(FEED).doesNotContain("undecided 1");
      await().until(() -> sweptParts(idle.writer()) >= 16);
      assertThat(owner("idle")).as("a stream whose batches are all logged").isEqualTo(idle);
      assertThat(owner("damaged"))
          .as("a claim would clear what a repair can restore")
          .isEqualTo(damaged);
      assertThat(alive.journal().replay("unanswered").texts()).containsExactly("unlogged");
      alive.journal().store("unanswered", 2, "2");
    }
  }

  @Test
  void whenTheirWriterEnds() {
    try (Node ending = Node.start()) {
      ending.journal().store("before the end", 1, "1");
      UUID writer = owner("before the end").writer();
      ending.storeWithoutAnswer("at the end");
      ending.journal().stop();

      await()
          .until(() ->
              get(storage.readWriters(1)).stream()
                  .anyMatch(entry -> entry.id().equals(writer) && entry.end().isPresent()));
      assertThat(owner("at the end").writer()).isNotEqualTo(writer);
      await().until(() -> FEED.contains("at the end 1"));
    }
  }
}
