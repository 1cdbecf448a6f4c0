// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import static io.holdfast.it.fixtures.CqlRequest.BID;
import static io.holdfast.it.fixtures.CqlRequest.CLEARING;
import static io.holdfast.it.fixtures.CqlRequest.EPOCH_READ;
import static io.holdfast.it.fixtures.CqlRequest.FIRST_CLAIM;
import static io.holdfast.it.fixtures.CqlRequest.LAST_BATCH_READ;
import static io.holdfast.it.fixtures.CqlRequest.OWNERSHIP_READ;
import static io.holdfast.it.fixtures.CqlRequest.REVOCATION;
import static io.holdfast.it.fixtures.CqlRequest.TAIL_READ;
import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.data.TupleValue;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Bid;
import io.holdfast.internal.fence.Owner;
import io.holdfast.internal.fence.Preview;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.fence.WriterListener;
import io.holdfast.internal.fence.WriterSettings;
import io.holdfast.internal.journal.JournalSetup;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlGate.Side;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.StoredOwner;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The requests of claims from writers that have ended in order, and from those that have not. */
class SealedWritersTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final Queue<CqlGate.Request> REQUESTS = new ConcurrentLinkedQueue<>();
  private static final AtomicLong BYTES_READ = new AtomicLong();

  private static String keyspace;
  private static TcpRelay counter;
  private static CqlGate gate;
  private static JournalSystem claimer;
  private static CassandraStorage storage;

  private final String type = UUID.randomUUID().toString();
  private final String id = type + "|first";
  private final String other = type + "|other";

  @BeforeAll
  static void start() {
    keyspace = CASSANDRA.newKeyspaceName();
    counter =
        TcpRelay.start(
            CASSANDRA.contactPoint(),
            () -> new TcpRelay.Connection(InputStream::transferTo, SealedWritersTest::count));
    gate = CqlGate.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), counter.port()));
    gate.watch(REQUESTS::add);
    claimer = JournalSystem.start(CASSANDRA, keyspace, gate.settings());
    storage = new CassandraStorage(claimer.system());
    get(storage.connect());
  }

  @AfterAll
  static void stop() {
    claimer.close();
    gate.close();
    counter.close();
  }

  private static void count(InputStream from, OutputStream to) throws IOException {
    byte[] buffer = new byte[8_192];
    for (int read = from.read(buffer); read > 0; read = from.read(buffer)) {
      BYTES_READ.addAndGet(read);
      to.write(buffer, 0, read);
    }
  }

  /** Its clock is ahead, so that readers take its log last unless another log depends on it. */
  private static JournalSystem earlierNode() {
    return JournalSystem.start(
        CASSANDRA,
        keyspace,
        TestConfig.ORDERLY_END,
        new JournalSetup(() -> Instant.now().plusSeconds(600)));
  }

  private static Writer<EventRow> writer() {
    return writer(new WriterSettings(1, 1, 100, 1_000));
  }

  private static Writer<EventRow> writer(WriterSettings settings) {
    return new Writer<>(
        CassandraStorage.newWriterId(), storage, Clocks.system(), settings, WriterListener.NONE);
  }

  private static CompletionStage<Void> fill(
      Writer<EventRow> writer, String stream, long first, long last) {
    return writer.write(stream, completedFuture(List.of(Batch.ofFillers(stream, first, last))));
  }

  private static void seal(Writer<?> writer) {
    get(writer.end());
    get(writer.seal());
  }

  /** The protocol's requests for a stream, without fence reads. */
  private static List<CqlRequest> requestsFor(String stream) {
    return REQUESTS.stream()
        .flatMap(request ->
            Arrays.stream(CqlRequest.values())
                .filter(kind -> kind != CqlRequest.FENCE_READ && kind.of(stream).test(request)))
        .toList();
  }

  private static long logReads() {
    return REQUESTS.stream().filter(one -> one.cql().matches("SELECT .*commit_log .*")).count();
  }

  private static List<CqlRequest> requestsOfRecovery(String stream, long highest) {
    REQUESTS.clear();
    assertThat(claimer.replay(stream, 1, 0, 0).highestSequenceNr()).isEqualTo(highest);
    return requestsFor(stream);
  }

  private List<Long> feedOf(String stream) {
    return get(
        PersistenceQuery.get(claimer.system())
            .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER)
            .currentAllEvents(FeedFilter.all().entityType(type), FeedOffset.beginning())
            .filter(event -> event.persistenceId().equals(stream))
            .map(event -> event.sequenceNr())
            .runWith(Sink.seq(), claimer.system()));
  }

  @Test
  void aRecoveryMakesOneWriteAndTheFeedKeepsItsOrder() {
    try (JournalSystem earlier = earlierNode()) {
      earlier.store(id, 1, "1");
      earlier.store(id, 2, "2", "3");
      earlier.store(other, 1, "1");
    }

    assertThat(requestsOfRecovery(id, 3))
        .containsExactly(
            OWNERSHIP_READ, TAIL_READ, LAST_BATCH_READ, OWNERSHIP_READ, BID, OWNERSHIP_READ);
    assertThat(logReads()).as("the seal and the last row").isEqualTo(2);
    assertThat(requestsOfRecovery(other, 1)).hasSize(5);
    assertThat(logReads()).isZero();

    claimer.store(id, 4, "4");
    assertThat(feedOf(id)).containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void ownersThatHaveWrittenNothingPassTheOrderOn() {
    try (JournalSystem earlier = earlierNode()) {
      earlier.store(id, 1, "1");
    }
    for (Writer<?> idle : List.of(writer(), writer())) {
      get(idle.recover(id));
      seal(idle);
    }

    // No row follows the head, so the size bound comes from the row at the head.
    assertThat(requestsOfRecovery(id, 1))
        .containsExactly(
            OWNERSHIP_READ, TAIL_READ, EPOCH_READ, OWNERSHIP_READ, BID, OWNERSHIP_READ);
    assertThat(storedBids()).as("bids after three restarts").isEqualTo(1);
    claimer.store(id, 2, "2");
    assertThat(feedOf(id)).containsExactly(1L, 2L);
  }

  @Test
  void appendsAndTransactionsNeitherRevokeNorClear() {
    String single = type + "|single";
    try (TestCluster earlier = TestCluster.start(CASSANDRA, keyspace, 1, TestConfig.ORDERLY_END)) {
      append(earlier.store(0), single);
    }
    REQUESTS.clear();
    try (TestCluster next = TestCluster.start(CASSANDRA, keyspace, 1, gate.settings())) {
      append(next.store(0), single);
    }

    assertThat(REQUESTS)
        .as("decisions")
        .filteredOn(one -> one.cql().matches("INSERT INTO .*transactions .*"))
        .hasSize(1);
    for (String stream : List.of(single, id, other)) {
      assertThat(requestsFor(stream))
          .containsOnlyOnce(BID)
          .doesNotContain(FIRST_CLAIM, REVOCATION, CLEARING);
      assertThat(feedOf(stream)).containsExactly(1L, 2L);
    }
  }

  private void append(EventStore store, String single) {
    get(store.append(AppendEventInput.of(single, "Counted", "one")));
    get(
        store.appendAll(
            AppendToStreams.of(
                AppendBatchInput.of(id, List.of(NewEvent.of("Counted", "one"))),
                AppendBatchInput.of(other, List.of(NewEvent.of("Counted", "one"))))));
  }

  private int storedBids() {
    return requireNonNull(
            CASSANDRA
                .session()
                .execute(
                    "SELECT bids FROM %s.streams WHERE persistence_id = ?".formatted(keyspace), id)
                .all()
                .get(0)
                .getSet(0, TupleValue.class))
        .size();
  }

  private StreamOwnership row() {
    return get(storage.readOwnership(id)).orElseThrow();
  }

  /** Lets a new writer take the stream, add an event and end. */
  private StreamOwnership appendAndSeal() {
    Writer<EventRow> owner = writer();
    long next = get(owner.recover(id)).highestSequenceNr() + 1;
    get(fill(owner, id, next, next));
    seal(owner);
    return row();
  }

  @Test
  void aBidOnTheOutdatedRowOfAQueryLoses() {
    long head = 0;
    for (int laterOwners = 1; laterOwners <= 2; laterOwners++) {
      appendAndSeal();
      Writer<EventRow> late = writer();
      assertThat(get(late.read(id, Preview.unused())).isRecovered()).isFalse();
      for (int i = 0; i < laterOwners; i++) {
        appendAndSeal();
      }
      head += 1 + laterOwners;
      REQUESTS.clear();
      assertThat(get(late.recover(id)).highestSequenceNr()).isEqualTo(head);
      assertThat(requestsFor(id)).startsWith(BID).contains(REVOCATION);
      seal(late);
    }
  }

  private static Bid rivalAfter(StreamOwnership ended, long head) {
    return new Bid(
        new Owner(CassandraStorage.newWriterId(), ended.epoch() + 2), ended.epoch(), head);
  }

  /** The search takes for granted that Cassandra merges bids and marks in this way. */
  @Test
  void bidsForOneEpochAddUpAndLateOnesCountForNothing() {
    StreamOwnership first = appendAndSeal();
    StreamOwnership second = appendAndSeal();
    StreamOwnership third = appendAndSeal();

    get(storage.announce(id, rivalAfter(first, 1)));
    assertThat(row()).isEqualTo(third);
    assertThat(storedBids()).isEqualTo(1);

    get(storage.announce(id, rivalAfter(second, 2)));
    assertThat(row().owners()).hasSize(2);
    assertThat(requestsOfRecovery(id, 3)).contains(REVOCATION, FIRST_CLAIM).doesNotContain(BID);

    StreamOwnership claimed = row();
    get(storage.announce(id, rivalAfter(third, 3)));
    assertThat(row()).isEqualTo(claimed);
    assertThat(claimed.isContested()).isFalse();
    get(storage.contest(id, claimed.epoch()));
    get(storage.contest(id, 0));
    assertThat(row().isContested()).isTrue();
  }

  @Test
  void aMarkCountsWhereTheRowOfAnEarlierStreamWasDeleted() {
    CASSANDRA
        .session()
        .execute("DELETE FROM %s.streams WHERE persistence_id = ?".formatted(keyspace), id);
    appendAndSeal();
    get(storage.contest(id, 0));

    assertThat(requestsOfRecovery(id, 1)).contains(REVOCATION).doesNotContain(BID);
  }

  @Test
  void aBidderDeletesAndChangesWithoutLosingItsHead() {
    for (int round = 1; round <= 2; round++) {
      appendAndSeal();
      appendAndSeal();
      Writer<EventRow> owner = writer();
      get(owner.recover(id));
      long epoch = row().epoch();
      get(owner.change(id, round, Optional.of("{}")));
      assertThat(row()).isEqualTo(new StreamOwnership(owner.id(), epoch, 2L * round, round, "{}"));
      seal(owner);
    }
    assertThat(requestsFor(id)).doesNotContain(REVOCATION);
  }

  @Test
  void aStreamInDoubtIsClaimedInFullAndNoOther() {
    Writer<EventRow> owner = writer();
    get(fill(owner, other, 1, 1));
    gate.timeOut(CqlRequest.EVENT_WRITE.of(id), Side.AFTER);
    failure(fill(owner, id, 1, 1), StorageException.class);
    seal(owner);

    assertThat(requestsOfRecovery(id, 1)).contains(REVOCATION, CLEARING);
    assertThat(requestsOfRecovery(other, 1)).doesNotContain(REVOCATION, CLEARING);
  }

  @Test
  void evenAReadCompletesAnInterruptedDeletion() {
    Writer<EventRow> owner = writer();
    get(fill(owner, id, 1, 3));
    gate.timeOut(CqlRequest.DELETION.of(id), Side.BEFORE);
    failure(owner.deleteTo(id, 2), StorageException.class);
    seal(owner);

    assertThat(get(writer().read(id, Preview.unused())).state())
        .matches(new RecoveredStream(3, 2, null)::hasContentOf);
    assertThat(get(storage.firstUndeleted(id, 2))).isZero();
  }

  @Test
  void aSealedWriterConfirmsAndChangesNothing() {
    Writer<EventRow> owner = writer();
    get(fill(owner, id, 1, 1));
    seal(owner);

    for (CompletionStage<?> refused :
        List.of(owner.confirm(id), owner.recover(id), owner.deleteTo(id, 1))) {
      assertThat(failure(refused, StorageException.class).effect())
          .isEqualTo(StorageException.Effect.NONE);
    }
  }

  @Test
  void noSealIsStoredWithoutStreamsOrForAClosedLog() {
    Writer<EventRow> closed = writer();
    get(fill(closed, id, 1, 1));
    get(storage.revoke(closed.id(), Map.of()));

    for (Writer<?> writer : List.of(closed, writer())) {
      seal(writer);
      assertThat(get(storage.readSeal(writer.id()))).isEmpty();
    }
  }

  @Test
  void aSealWithoutALogServesOnlyClaimersWithoutOne() {
    WriterSettings noFeed = new WriterSettings(1, 0, 100, 1_000);
    Writer<EventRow> owner = writer(noFeed);
    get(fill(owner, id, 1, 1));
    seal(owner);
    Writer<EventRow> next = writer(noFeed);
    get(next.recover(id));
    seal(next);

    assertThat(requestsFor(id)).contains(BID).doesNotContain(REVOCATION);
    assertThat(requestsOfRecovery(id, 1)).contains(REVOCATION);
  }

  @ParameterizedTest
  @CsvSource({"'', 2", "'', 3", "header, '2,3'"})
  void aDamagedLastBatchFailsTheClaim(String columns, String sequenceNrs) {
    Writer<EventRow> owner = writer();
    get(fill(owner, id, 1, 1));
    get(fill(owner, id, 2, 3));
    seal(owner);
    CASSANDRA
        .session()
        .execute(
            "DELETE %s FROM %s.events USING TIMESTAMP %s WHERE persistence_id = ? AND partition_nr = 0 AND seq_nr IN (%s)"
                .formatted(
                    columns,
                    keyspace,
                    StoredOwner.of(CASSANDRA.session(), keyspace, id).epoch(),
                    sequenceNrs),
            id);

    assertThat(failure(writer().recover(id), DamageException.class))
        .hasMessageContaining("--give-up-events");
  }

  @Test
  void claimsReadLittleOfABusyLog() {
    List<String> streams = IntStream.range(100, 132).mapToObj(i -> type + "|" + i).toList();
    Writer<EventRow> owner = writer();
    streams.stream().map(one -> fill(owner, one, 1, 1)).toList().forEach(done -> get(done));
    for (long round = 1; round <= 20; round++) {
      long next = round;
      streams.stream()
          .map(one -> fill(owner, one + "-later", next, next))
          .toList()
          .forEach(done -> get(done));
    }
    WriterLogs.awaitSettled(storage, owner.id());

    assertThat(bytesOfClaim(streams.subList(0, 16))).as("from a running writer").isLessThan(10_000);
    seal(owner);
    assertThat(bytesOfClaim(streams.subList(16, 32))).as("from a sealed one").isLessThan(2_000);
  }

  /** The median, because the node's background requests fall into some claims. */
  private static long bytesOfClaim(List<String> streams) {
    long[] bytes = new long[streams.size()];
    for (int i = 0; i < bytes.length; i++) {
      BYTES_READ.set(0);
      requestsOfRecovery(streams.get(i), 1);
      bytes[i] = BYTES_READ.get();
    }
    Arrays.sort(bytes);
    System.out.println("bytes read by each claim: " + Arrays.toString(bytes));
    return bytes[bytes.length / 2];
  }
}
