// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.internal.reserved.SettingsKeys;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.JournalSystem.Part;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Streams that are prepared for a transaction, while others read them or take them over. */
class TransactionPartsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static JournalSystem owner;
  private static JournalSystem other;
  private static CassandraStorage storage;

  private final UUID transaction = UUID.randomUUID();

  @BeforeAll
  static void start() {
    String keyspace = KEYSPACES.empty();
    // Live queries there see what is new without looking for it.
    owner = JournalSystem.start(CASSANDRA, keyspace, "holdfast.query.refresh-interval = 1 hour");
    other = JournalSystem.start(CASSANDRA, keyspace, "");
    storage = new CassandraStorage(other.system());
  }

  @AfterAll
  static void stop() {
    owner.close();
    other.close();
  }

  private static RecordedEvent event(String text) {
    return new RecordedEvent(
        new EventData(
            text, "Noted", new SerializedPayload("text/plain", ByteString.fromString(text)), null),
        1);
  }

  /** A stream with one event, and a second one that is prepared. */
  private Part prepared(String id) {
    owner.store(id, 1, "1");
    Part part = owner.takePart(id, 1, transaction, event(id));
    get(part.prepared());
    return part;
  }

  private static HoldfastReadJournal queries(JournalSystem reader) {
    return PersistenceQuery.get(reader.system())
        .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER);
  }

  private static List<Long> settled(String id) {
    return get(
        queries(other)
            .currentEventsByPersistenceId(id, 1, Long.MAX_VALUE)
            .map(EventEnvelope::sequenceNr)
            .runWith(Sink.seq(), other.system()));
  }

  private static List<Long> inFeed(String id) {
    return get(
        queries(other)
            .<Object>currentAllEvents(FeedFilter.all(), FeedOffset.beginning())
            .filter(event -> event.persistenceId().equals(id))
            .map(event -> event.sequenceNr())
            .runWith(Sink.seq(), other.system()));
  }

  @Test
  void areReadFromTheDecisionOn() {
    Part part = prepared("read");
    assertThat(settled("read")).containsExactly(1L);
    assertThat(inFeed("read")).containsExactly(1L);

    assertThat(get(storage.decide(transaction, Decision.COMMIT))).isEqualTo(Decision.COMMIT);
    assertThat(settled("read")).as("before the owner hears of it").containsExactly(1L, 2L);

    part.told().complete(true);
    assertThat(part.answer()).isInstanceOf(OwnerAnswer.Appended.class);
    assertThat(inFeed("read")).containsExactly(1L, 2L);
    owner.store("read", 3, "3");
    assertThat(settled("read")).containsExactly(1L, 2L, 3L);
  }

  @Test
  void reachSubscribersWhenTheyAreDecided() {
    Part part = prepared("subscribed");
    SinkQueueWithCancel<EventEnvelope> events =
        queries(owner)
            .eventsByPersistenceId("subscribed", 1, Long.MAX_VALUE)
            .runWith(Sink.queue(), owner.system());
    assertThat(get(events.pull()).orElseThrow().sequenceNr()).isEqualTo(1);
    CompletionStage<Optional<EventEnvelope>> next = events.pull();
    assertThat(settled("subscribed")).as("while the subscriber looks, too").containsExactly(1L);
    get(storage.decide(transaction, Decision.COMMIT));
    part.told().complete(true);
    assertThat(get(next).orElseThrow().sequenceNr()).isEqualTo(2);
    events.cancel();
  }

  @Test
  void areClearedByAWriterThatTakesTheStreamBeforeTheDecision() {
    Part part = prepared("undecided");
    assertThat(other.replay("undecided").highestSequenceNr()).isEqualTo(1);
    assertThat(get(storage.decide(transaction, Decision.COMMIT))).isEqualTo(Decision.ABORT);
    other.store("undecided", 2, "theirs");

    part.told().completeExceptionally(new IllegalStateException("nobody has told"));
    assertThat(part.answer())
        .isInstanceOfSatisfying(
            OwnerAnswer.Failed.class,
            failed -> assertThat(failed.cause()).hasMessageContaining("was aborted"));
    assertThat(owner.replay("undecided").texts()).containsExactly("1", "theirs");
  }

  @Test
  void areKeptAndLoggedByAWriterThatTakesTheStreamAfterACommit() {
    Part part = prepared("committed");
    get(storage.decide(transaction, Decision.COMMIT));
    assertThat(other.replay("committed").highestSequenceNr()).isEqualTo(2);
    assertThat(inFeed("committed")).as("while the owner knows nothing").containsExactly(1L, 2L);
    other.store("committed", 3, "3");
    part.told().complete(true);
    assertThat(part.answer()).isInstanceOf(OwnerAnswer.Appended.class);
    assertThat(settled("committed")).containsExactly(1L, 2L, 3L);
  }

  @Test
  void doNotDependOnAVersionThatHasChanged() {
    owner.store("checked", 1, "1");
    Part part = owner.takePart("checked", 1, transaction);
    get(part.prepared());
    other.replay("checked");
    other.store("checked", 2, "2");
    assertThat(get(storage.decide(transaction, Decision.COMMIT))).isEqualTo(Decision.ABORT);
    part.told().complete(false);
    assertThat(part.answer()).isInstanceOf(OwnerAnswer.Confirmed.class);
    assertThat(owner.replay("checked").texts()).containsExactly("1", "2");
  }

  @Test
  void letTheStreamGoOnAfterACheck() {
    owner.store("unchanged", 1, "1");
    Part part = owner.takePart("unchanged", 1, transaction);
    get(part.prepared());
    get(storage.decide(transaction, Decision.COMMIT));
    part.told().complete(true);
    assertThat(part.answer()).isInstanceOf(OwnerAnswer.Confirmed.class);
    owner.store("unchanged", 2, "2");
    assertThat(other.replay("unchanged").texts()).containsExactly("1", "2");
  }

  /**
   * So no node can tell a backup without decisions and known commit from a crash before the commit.
   */
  @Test
  @Tag("slow")
  @Tag("store")
  void leaveNoOtherTraceOfTheirCommitIfTheFeedIsOff() {
    String keyspace = CASSANDRA.newKeyspaceName();
    try (JournalSystem node =
        JournalSystem.start(CASSANDRA, keyspace, "holdfast.journal.feed = off")) {
      node.store("a", 1, "1");
      Part part = node.takePart("a", 1, transaction, event("a"));
      get(part.prepared());
      List<String> beforeCommit = rowsWithoutDecisions(keyspace);

      get(new CassandraStorage(node.system()).decide(transaction, Decision.COMMIT));
      part.told().complete(true);
      assertThat(part.answer()).isInstanceOf(OwnerAnswer.Appended.class);
      assertThat(rowsWithoutDecisions(keyspace)).isNotEmpty().isEqualTo(beforeCommit);
    }
  }

  /** A restore also leaves out {@code nodes}. */
  private static List<String> rowsWithoutDecisions(String keyspace) {
    return Schema.TABLES.stream()
        .filter(table -> !List.of("transactions", "nodes").contains(table.name()))
        .map(table -> "SELECT JSON * FROM %s.%s".formatted(keyspace, table.name()))
        .flatMap(query -> CASSANDRA.session().execute(query).all().stream())
        .map(row -> row.getString(0))
        .filter(row -> !row.contains(SettingsKeys.KNOWN_COMMIT))
        .toList();
  }
}
