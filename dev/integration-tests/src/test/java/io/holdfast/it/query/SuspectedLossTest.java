// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Leftovers;
import io.holdfast.it.fixtures.StoredOwner;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.query.QueryUnavailableException;
import io.holdfast.test.OwnThread;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A claim has found the event "first" as the tail. Then half a row of the owner's event "late"
 * appears, whose early entry is open. It looks like lost data, but the claim will clear it.
 */
@Tag("feed")
class SuspectedLossTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String ID = "Order|17";

  private final String keyspace = KEYSPACES.empty();
  private final CqlGate ownerGate = CqlGate.start(CASSANDRA.contactPoint());
  private final CqlGate claimGate = CqlGate.start(CASSANDRA.contactPoint());
  private final CqlGate readGate = CqlGate.start(claimGate.address());
  private final List<String> delivered = new CopyOnWriteArrayList<>();
  private JournalSystem owner;
  private JournalSystem other;
  private CassandraStorage storage;
  private HoldfastReadJournal queries;
  private CompletionStage<JournalSystem.Replayed> claim;

  @BeforeEach
  void addHalfARowDuringAClaim() {
    String impatient =
        "holdfast { query.settle-timeout = 200 ms, advanced.feed.settle-delay = 100 ms }";
    owner = JournalSystem.start(CASSANDRA, keyspace, ownerGate.settings() + WriterLogs.NO_VOIDING);
    other = JournalSystem.start(CASSANDRA, keyspace, readGate.settings() + impatient);
    storage = new CassandraStorage(other.system());
    queries = Reader.of(other).journal();
    owner.store(ID, 1, "first");
    StoredOwner row = StoredOwner.of(CASSANDRA.session(), keyspace, ID);
    WriterLogs.awaitSettled(storage, row.writer());

    long logEnd = get(storage.readLogEnd(row.writer()));
    ownerGate.holdRequests(CqlRequest.EVENT_WRITE.of(ID));
    owner.send(JournalSystem.atomic(ID, 2, "late"));
    await().until(() -> ownerGate.heldAnswers() == 1);
    await().until(() -> get(storage.readLogEnd(row.writer())) > logEnd);

    claimGate.holdRequests(CqlRequest.FIRST_CLAIM.of(ID));
    claim = OwnThread.supply(() -> other.replay(ID));
    await().until(() -> claimGate.heldAnswers() == 1);
    new Leftovers(CASSANDRA, keyspace).addHalfARow(ID, 2, row.epoch());
  }

  @AfterEach
  void stop() throws IOException {
    ownerGate.kill();
    claimGate.releaseAnswers();
    owner.close();
    other.close();
    assertAll(ownerGate::close, readGate::close, claimGate::close);
  }

  @Test
  void aFiniteQueryFailsBeforeTheBatch() throws IOException {
    CompletionStage<?> query =
        runWhileTheRowArrives(
            queries.currentEventsByPersistenceId(ID, 1, Long.MAX_VALUE).map(Reader::text));
    await().until(() -> query.toCompletableFuture().isDone());
    letTheClaimWin();

    assertThat(delivered).containsExactly("first");
    assertDamage(query);
  }

  @Test
  void aLiveQueryGoesOnWithTheWinner() throws IOException {
    CompletionStage<?> query =
        runWhileTheRowArrives(queries.eventsByPersistenceId(ID, 1, 2).map(Reader::text));
    await().until(() -> !delivered.isEmpty());
    letTheClaimWin();

    get(query);
    assertThat(delivered).containsExactly("first", "winner");
  }

  @Test
  @Tag("slow")
  void readersFailOnlyWhileTheSuspicionLasts() throws IOException {
    ownerGate.kill();
    assertDamage(run(feed(FeedOffset.beginning())));
    assertDamage(run(queries.eventsByPersistenceId(ID, 1, Long.MAX_VALUE)));
    assertDamage(queries.currentLastSequenceNumberByPersistenceId(ID));
    assertThat(Reader.of(other).current(ID, 1, 1)).hasSize(1);
    assertDamage(run(feed(FeedOffset.streamsFirst())));

    letTheClaimWin();
    assertThat(get(run(feed(FeedOffset.beginning())))).containsExactly("first", "winner");
  }

  /** The rest of the row arrives after the query has found its end, and before it reads events. */
  private CompletionStage<?> runWhileTheRowArrives(Source<String, ?> texts) throws IOException {
    readGate.holdRequests(
        request -> request.cql().contains(".events ") && !request.cql().contains("writetime"));
    CompletionStage<?> query = texts.runForeach(delivered::add, other.system());
    await().until(() -> readGate.heldAnswers() > 0);
    ownerGate.releaseAnswers();
    await().until(() -> get(storage.readBatch(ID, 2)).isPresent());
    readGate.releaseAnswers();
    return query;
  }

  private void letTheClaimWin() throws IOException {
    claimGate.releaseAnswers();
    assertThat(get(claim).texts()).containsExactly("first");
    other.store(ID, 2, "winner");
  }

  private Source<String, ?> feed(FeedOffset from) {
    return queries
        .<TestEvent>currentAllEvents(FeedFilter.all(), from)
        .map(event -> event.getEvent().text());
  }

  private <T> CompletionStage<List<T>> run(Source<T, ?> source) {
    return source.runWith(Sink.seq(), other.system());
  }

  private static void assertDamage(CompletionStage<?> query) {
    assertThat(failure(query, QueryUnavailableException.class))
        .matches(QueryUnavailableException::isDamage)
        .hasMessageContainingAll(ID, "nodetool repair");
  }
}
