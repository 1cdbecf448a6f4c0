// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.JournalSystem.Written;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.journal.ModelledActor.Observer;
import io.holdfast.it.journal.ModelledActor.Recovered;
import io.holdfast.journal.Cleanup;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots at a sequence number that has no event: after a rejection, or imported ones. */
@Tag("store")
class SnapshotsBeyondEventsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static JournalSystem one;
  private static JournalSystem other;

  private String id;

  @BeforeAll
  static void start() {
    String keyspace = KEYSPACES.empty();
    String settings = "pekko.persistence.snapshot-store.plugin = holdfast.snapshot-store";
    one = JournalSystem.start(CASSANDRA, keyspace, settings);
    other = JournalSystem.start(CASSANDRA, keyspace, settings);
  }

  @AfterAll
  static void stop() {
    one.close();
    other.close();
  }

  @BeforeEach
  void drawId() {
    id = UUID.randomUUID().toString();
  }

  private ActorRef open(JournalSystem node, long lastSequenceNr, String... texts)
      throws InterruptedException {
    Observer observer = new Observer();
    ActorRef actor = node.system().actorOf(ModelledActor.props(id, observer));
    assertThat(Patience.take(observer.recoveries))
        .isEqualTo(new Recovered(List.of(texts), lastSequenceNr));
    return actor;
  }

  private static void persist(ActorRef actor, String... texts) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    actor.tell(new ModelledActor.Write(List.of(List.of(texts)), false, done), ActorRef.noSender());
    get(done);
  }

  private void importSnapshot(long sequenceNr, String state) {
    ActorRef store = Persistence.get(one.system()).snapshotStoreFor("", ConfigFactory.empty());
    Object save = new SnapshotProtocol.SaveSnapshot(SnapshotMetadata.apply(id, sequenceNr), state);
    assertThat(get(Patterns.ask(store, save, Patience.LIMIT)))
        .isInstanceOf(SaveSnapshotSuccess.class);
  }

  private void assertQueriesAndFeedHave(Long... sequenceNrs) {
    HoldfastReadJournal queries =
        PersistenceQuery.get(other.system())
            .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER);
    assertThat(
            get(
                queries
                    .currentEventsByPersistenceId(id, 0, Long.MAX_VALUE)
                    .map(EventEnvelope::sequenceNr)
                    .runWith(Sink.seq(), other.system())))
        .containsExactly(sequenceNrs);
    for (FeedOffset begin : List.of(FeedOffset.beginning(), FeedOffset.streamsFirst())) {
      assertThat(
              get(
                  queries
                      .<Object>currentAllEvents(FeedFilter.all(), begin)
                      .filter(event -> event.persistenceId().equals(id))
                      .map(event -> event.sequenceNr())
                      .runWith(Sink.seq(), other.system())))
          .as("the feed from %s", begin)
          .containsExactly(sequenceNrs);
    }
  }

  @Test
  void aSnapshotAfterRejectedEventsHidesNoLaterEvent() throws InterruptedException {
    ActorRef actor = open(one, 0);
    persist(actor, "a");
    persist(actor, TestEvent.REFUSED);
    persist(actor, "lost", TestEvent.REFUSED);
    CompletableFuture<Long> saved = new CompletableFuture<>();
    actor.tell(new ModelledActor.Snapshot(saved), ActorRef.noSender());
    assertThat(get(saved)).isEqualTo(4);

    // An incarnation that does not see the snapshot.
    other.store(id, other.replay(id).highestSequenceNr() + 1, "b");

    open(one, 5, "a", "b");
    assertQueriesAndFeedHave(1L, 5L);
  }

  @ParameterizedTest
  @ValueSource(longs = {3, 100_001, 5_000_000_000_000L})
  void goesOnAfterASnapshotOverAnEmptyJournal(long at) throws InterruptedException {
    importSnapshot(at, "a");
    persist(open(one, at, "a"), "b");
    persist(open(other, at + 1, "a", "b"), "c");

    assertThat(one.replay(id).sequenceNrs()).containsExactly(at + 1, at + 2);
    assertQueriesAndFeedHave(at + 1, at + 2);
    one.deleteTo(id, at + 1);
    assertThat(other.replay(id).sequenceNrs()).containsExactly(at + 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anActorThatSkipsTheSnapshotWritesAfterIt(boolean hasEvents) throws InterruptedException {
    for (Recovery recovery :
        List.of(
            Recovery.create(SnapshotSelectionCriteria.none()),
            Recovery.create(SnapshotSelectionCriteria.create(41, Long.MAX_VALUE)),
            Recovery.none())) {
      drawId();
      if (hasEvents) {
        other.store(id, 1, "a");
      }
      importSnapshot(42, "a");
      persist(one.system().actorOf(ModelledActor.props(id, new Observer(), recovery)), "b");
      open(other, 43, "a", "b");
    }
  }

  @Test
  void goesOnIfTheFirstEventAfterSuchASnapshotIsRejected() throws InterruptedException {
    importSnapshot(200_000, "a");
    persist(open(one, 200_000, "a"), TestEvent.REFUSED);
    assertThat(other.replay(id).highestSequenceNr()).isEqualTo(200_001);
  }

  @Test
  @Tag("slow")
  void keepsTheEventsBeforeAGap() throws InterruptedException {
    one.store(id, 1, "a");
    importSnapshot(25_000, "a imported");
    persist(open(one, 25_000, "a", "imported"), "b");

    open(other, 25_001, "a", "imported", "b");
    assertQueriesAndFeedHave(1L, 25_001L);
  }

  @Test
  void crossesAHugeGapWhenTheEventsBeforeItAreDeleted() {
    one.store(id, 1, "a");
    Written refused = one.write(JournalSystem.atomic(id, 1_000_000_000, "b"));
    refused.assertUnavailable();
    assertThat(refused.failure()).hasMessageContainingAll("10,000,000", "Cleanup.deleteAllEvents");

    get(new Cleanup(one.system()).deleteAllEvents(id));
    one.replay(id);
    one.store(id, 1_000_000_000, "b");
    assertThat(other.replay(id).sequenceNrs()).containsExactly(1_000_000_000L);
    assertQueriesAndFeedHave(1_000_000_000L);
  }
}
