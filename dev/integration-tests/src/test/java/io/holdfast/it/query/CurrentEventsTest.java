// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.StoredOwner;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.query.HoldfastScalaReadJournal;
import io.holdfast.query.QueryUnavailableException;
import io.holdfast.serialization.SerializationException;
import io.holdfast.testkit.CassandraExtension;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Queries that end, over partitions of four sequence numbers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("store")
class CurrentEventsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String SETTINGS =
      """
      holdfast.feed.keep-deleted-events = off
      holdfast.cassandra.partition-size = 4
      holdfast.journal.max-batch-size = 4
      holdfast { advanced.page-size = 3, query.settle-timeout = 500 ms }
      """;
  private static final long END = Long.MAX_VALUE;

  private String keyspace;
  private JournalSystem writer;
  private JournalSystem other;
  private Reader reader;

  @BeforeAll
  void start() {
    keyspace = CASSANDRA.newKeyspaceName();
    writer = JournalSystem.start(CASSANDRA, keyspace, SETTINGS);
    writer.replay("none");
    other = JournalSystem.start(CASSANDRA, keyspace, SETTINGS);
    reader = Reader.of(other);
  }

  @AfterAll
  void stop() {
    other.close();
    writer.close();
  }

  /** In batches of one to four. */
  private void store(String id, int events) {
    for (int next = 1, size = 1; next <= events; size = size % 4 + 1) {
      String[] texts =
          LongStream.range(next, Math.min(next + size, events + 1))
              .mapToObj(Long::toString)
              .toArray(String[]::new);
      writer.store(id, next, texts);
      next += texts.length;
    }
  }

  private static List<Long> range(long from, long to) {
    return LongStream.rangeClosed(from, to).boxed().toList();
  }

  @Test
  void readsWithinAnyBounds() {
    store("bounds", 23);
    for (long from : new long[] {0, 1, 4, 5, 12, 23, 24}) {
      for (long to : new long[] {0, 1, 4, 5, 12, 23, 24, END}) {
        assertThat(Reader.sequenceNrs(reader.current("bounds", from, to)))
            .as("%d to %d", from, to)
            .isEqualTo(range(Math.max(1, from), Math.min(23, to)));
      }
    }
  }

  @Test
  void seesEachEventOnceItIsAcknowledged() {
    for (int events = 1; events <= 13; events++) {
      writer.store("growing", events, "" + events);
      assertThat(Reader.sequenceNrs(reader.current("growing", 1, END))).isEqualTo(range(1, events));
    }
  }

  @Test
  void readsNothingOfAStreamThatWasNeverWritten() {
    assertThat(reader.current("unwritten", 1, END)).isEmpty();
    assertThat(get(reader.journal().currentLastSequenceNumberByPersistenceId("unwritten")))
        .isEmpty();
  }

  @Test
  void leavesOutDeletedEvents() {
    store("deleted", 11);
    writer.deleteTo("deleted", 6);
    assertThat(Reader.sequenceNrs(reader.current("deleted", 1, END))).isEqualTo(range(7, 11));
    writer.deleteTo("deleted", END);
    assertThat(reader.current("deleted", 1, END)).isEmpty();
    assertThat(get(reader.journal().currentLastSequenceNumberByPersistenceId("deleted")))
        .contains(11L);
    writer.store("deleted", 12, "12");
    assertThat(Reader.sequenceNrs(reader.current("deleted", 1, END))).isEqualTo(range(12, 12));
  }

  @Test
  void leavesOutRejectedEvents() {
    writer.write(
        JournalSystem.atomic("rejected", 1, "1"),
        JournalSystem.atomic("rejected", 2, "refused"),
        JournalSystem.atomic("rejected", 3, "3", "4"));
    writer.write(JournalSystem.atomic("rejected", 5, "refused"));
    writer.store("rejected", 6, "6");
    assertThat(Reader.sequenceNrs(reader.current("rejected", 1, END)))
        .containsExactly(1L, 3L, 4L, 6L);
  }

  @Test
  void tellsOffsetTimeAndMetadata() {
    long before = System.currentTimeMillis();
    writer.write(
        JournalSystem.atomic(
            List.of(
                JournalSystem.event("order|1", 1, new TestEvent("one")).withMetadata("by hand"))));
    EventEnvelope envelope = reader.current("order|1", 1, END).get(0);
    assertThat(envelope.event()).isEqualTo(new TestEvent("one"));
    assertThat(envelope.offset()).isEqualTo(Offset.sequence(1));
    long written = envelope.timestamp();
    assertThat(written).isBetween(before, System.currentTimeMillis());
    assertThat(envelope.getEventMetaData()).contains("by hand");

    HoldfastReadJournal journal = reader.journal();
    org.apache.pekko.persistence.query.typed.EventEnvelope<TestEvent> typed =
        reader.all(journal.<TestEvent>currentEventsByPersistenceIdTyped("order|1", 1, END)).get(0);
    assertThat(typed.event()).isEqualTo(new TestEvent("one"));
    assertThat(typed.timestamp()).isEqualTo(written);
    assertThat(typed.entityType()).isEqualTo("order");
    assertThat(typed.slice())
        .isEqualTo(Persistence.get(other.system()).sliceForPersistenceId("order|1"));
    assertThat(typed.getEventMetaData()).contains("by hand");
    assertThat(get(journal.<TestEvent>loadEnvelope("order|1", 1))).isEqualTo(typed);
    assertThat(get(journal.timestampOf("order|1", 1)).map(time -> time.toEpochMilli()))
        .contains(written);
    assertThat(get(journal.timestampOf("order|1", 2))).isEmpty();
    assertThat(
            failure(journal.loadEnvelope("order|1", 2), NoSuchElementException.class).getMessage())
        .contains("'order|1' has no event 2");
  }

  /** Pekko cannot tell the entity type of some. */
  @Test
  void noIdBreaksAQueryForOthers() {
    Map<String, String> types = new TreeMap<>();
    for (String id :
        List.of("acme|17|", "acme|17|x", "acme||", "acme|", "|acme", "||acme", "|", "||", "|||")) {
      writer.store(id, 1, "1");
      types.put(id, id.startsWith("acme") ? "acme" : "");
    }
    HoldfastReadJournal journal = reader.journal();
    assertThat(entityTypes(journal.currentAllEvents(FeedFilter.all(), Offset.noOffset())))
        .containsAllEntriesOf(types);
    for (String type : List.of("acme", "")) {
      Map<String, String> ofType = new TreeMap<>(types);
      ofType.values().removeIf(other -> !other.equals(type));
      assertThat(entityTypes(journal.currentEventsBySlices(type, 0, 1023, Offset.noOffset())))
          .containsAllEntriesOf(ofType);
    }
    assertThat(reader.all(journal.currentPersistenceIds())).containsAll(types.keySet());
    types.forEach((id, type) -> {
      assertThat(entityTypes(journal.currentEventsByPersistenceIdTyped(id, 1, END)))
          .isEqualTo(Map.of(id, type));
      assertThat(reader.current(id, 1, END)).hasSize(1);
    });
  }

  /** The driver would make a question mark of half a surrogate pair, and so read another id. */
  @Test
  @SuppressWarnings("NullAway")
  void checksArgumentsInTheCall() {
    HoldfastReadJournal journal = reader.journal();
    for (String id : List.of("", "b\ud800", "z".repeat(40_000))) {
      for (ThrowingCallable call :
          List.<ThrowingCallable>of(
              () -> journal.currentEventsByPersistenceId(id, 1, END),
              () -> journal.eventsByPersistenceIdTyped(id, 1, END),
              () -> journal.currentLastSequenceNumberByPersistenceId(id),
              () -> journal.timestampOf(id, 1),
              () -> journal.loadEnvelope(id, 1),
              () -> journal.currentPersistenceIds(Optional.of(id), 1))) {
        assertThatIllegalArgumentException()
            .isThrownBy(call)
            .withMessageContaining("the persistence id");
      }
    }
    Map<ThrowingCallable, String> calls = new HashMap<>();
    calls.put(() -> journal.currentEventsByPersistenceId(null, 1, END), "persistenceId");
    calls.put(() -> journal.eventsByPersistenceId(null, 1, END), "persistenceId");
    calls.put(() -> journal.timestampOf(null, 1), "persistenceId");
    calls.put(() -> journal.sliceForPersistenceId(null), "persistenceId");
    calls.put(() -> journal.currentPersistenceIds(null, 1), "afterId");
    calls.put(() -> journal.allEvents(null, Offset.noOffset()), "filter");
    calls.put(() -> journal.currentAllEvents(FeedFilter.all(), null), "offset");
    calls.put(() -> journal.eventsByTag(null, Offset.noOffset()), "tag");
    calls.put(() -> journal.currentEventsByTag("red", null), "offset");
    calls.put(() -> journal.eventsBySlices(null, 0, 1, Offset.noOffset()), "entityType");
    calls.put(() -> journal.currentEventsBySlices("order", 0, 1, null), "offset");
    calls.forEach((call, argument) ->
        assertThatNullPointerException().isThrownBy(call).withMessageContaining(argument));
  }

  private Map<String, String> entityTypes(
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<Object>, NotUsed> source) {
    Map<String, String> types = new TreeMap<>();
    reader.all(source).forEach(event -> types.put(event.persistenceId(), event.entityType()));
    return types;
  }

  @Test
  void appliesTheJournalsEventAdapters() {
    writer.store("words", 1, "one", "two three", "", "four");
    String adapters =
        """
        holdfast.journal {
          event-adapters.words = "io.holdfast.it.query.SplittingAdapter"
          event-adapter-bindings."io.holdfast.it.fixtures.TestEvent" = words
        }
        """;
    try (JournalSystem adapting = JournalSystem.start(CASSANDRA, keyspace, SETTINGS + adapters)) {
      List<EventEnvelope> found = Reader.of(adapting).current("words", 1, END);
      assertThat(found.stream().map(Reader::text)).containsExactly("one", "two", "three", "four");
      assertThat(Reader.sequenceNrs(found)).containsExactly(1L, 2L, 2L, 4L);
      assertThat(found)
          .map(EventEnvelope::offset)
          .isEqualTo(Stream.of(1, 1, 2, 4).map(Offset::sequence).toList());
      continuesAfterEachPart(Reader.of(adapting));

      // All parts come before the failure of the next event.
      writer.store("unreadable", 1, "one two three", TestEvent.UNLINKED);
      Reader reading = Reader.of(adapting);
      assertThat(
              reading.allAndFailure(
                  reading
                      .journal()
                      .currentEventsByPersistenceId("unreadable", 1, END)
                      .map(Reader::text)))
          .hasSize(4)
          .startsWith("one", "two", "three");
      writer.store("unreadable", 3, "four");
      skipsWhatCannotBeRead(reading);
      // Other tests read all events of this keyspace.
      writer.deleteTo("unreadable", 3);
    }
  }

  /** The events of one actor in the feed, which other tests' events share. */
  private static Source<String, ?> inFeed(
      Reader reader, String id, Offset from, List<Offset> offsets) {
    int slice = FeedFilter.sliceOf(id);
    return reader
        .journal()
        .<TestEvent>currentEventsBySlices("", slice, slice, from)
        .map(event -> {
          offsets.add(FeedOffset.parse(event.offset().toString()));
          return event.sequenceNr()
              + "."
              + HoldfastReadJournal.partOf(event)
              + " "
              + event.event().text();
        });
  }

  private static void continuesAfterEachPart(Reader reader) {
    List<Offset> offsets = new CopyOnWriteArrayList<>();
    List<String> all = reader.all(inFeed(reader, "words", Offset.noOffset(), offsets));
    assertThat(all).containsExactly("1.0 one", "2.0 two", "2.1 three", "4.0 four");
    for (int i = 0; i < all.size(); i++) {
      assertThat(reader.all(inFeed(reader, "words", offsets.get(i), offsets)))
          .isEqualTo(all.subList(i + 1, all.size()));
    }
  }

  private static void skipsWhatCannotBeRead(Reader reader) {
    List<Offset> offsets = new CopyOnWriteArrayList<>();
    List<Object> read =
        reader.allAndFailure(inFeed(reader, "unreadable", Offset.noOffset(), offsets));
    Offset after = ((SerializationException) read.get(3)).offset().orElseThrow();
    assertThat(reader.all(inFeed(reader, "unreadable", after, offsets)))
        .containsExactly("3.0 four");
    read =
        reader.allAndFailure(reader.journal().currentEventsByPersistenceId("unreadable", 2, END));
    assertThat(((SerializationException) read.get(0)).offset()).contains(Offset.sequence(2));
  }

  @Test
  void servesScala() {
    store("scala", 6);
    HoldfastScalaReadJournal scala =
        PersistenceQuery.get(other.system()).readJournalFor(HoldfastReadJournal.IDENTIFIER);
    assertThat(
            Reader.sequenceNrs(
                reader.all(scala.currentEventsByPersistenceId("scala", 2, END).asJava())))
        .isEqualTo(range(2, 6));
    assertThat(reader.all(scala.currentPersistenceIds().asJava())).contains("scala");
  }

  @Test
  void readsNoFasterThanItIsAsked() {
    store("slow", 40);
    SinkQueueWithCancel<EventEnvelope> queue =
        reader.open(reader.journal().currentEventsByPersistenceId("slow", 1, END));
    for (long next = 1; next <= 10; next++) {
      assertThat(get(queue.pull()).map(EventEnvelope::sequenceNr)).contains(next);
    }
    // The reader has read some events ahead. The later ones are now deleted.
    writer.deleteTo("slow", 39);
    int more = 0;
    while (get(queue.pull()).isPresent()) {
      more++;
    }
    assertThat(more).isBetween(1, 25);
  }

  /** As a claimer leaves it that dies after its first step, if no log has the last batch. */
  @Test
  void failsRatherThanLeaveOutWhatMayHaveBeenAcknowledged() {
    store("claimed", 3);
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        JournalSystem dying =
            JournalSystem.start(CASSANDRA, keyspace, SETTINGS + gate.settings())) {
      dying.replay("claimed");
      gate.timeOut(CqlRequest.EVENT_WRITE.of("claimed"), CqlGate.Side.AFTER);
      assertThat(dying.write(JournalSystem.atomic("claimed", 4, "4", "5", "6")).failure())
          .isNotNull();
      gate.kill();
    }
    revoke("claimed");
    List<Object> found =
        reader.allAndFailure(
            reader
                .journal()
                .currentEventsByPersistenceId("claimed", 1, END)
                .map(EventEnvelope::sequenceNr));
    assertThat(found).hasSize(4).startsWith(1L, 2L, 3L);
    assertThat(found.get(3))
        .isInstanceOf(QueryUnavailableException.class)
        .asString()
        .contains("'claimed'", "after 3", "holdfast.query.settle-timeout");
    // Nothing is in doubt below.
    assertThat(Reader.sequenceNrs(reader.current("claimed", 1, 3))).isEqualTo(range(1, 3));

    assertThat(other.replay("claimed").highestSequenceNr()).isEqualTo(6);
    assertThat(Reader.sequenceNrs(reader.current("claimed", 1, END))).isEqualTo(range(1, 6));
  }

  private void revoke(String id) {
    get(new CassandraStorage(other.system()).revoke(owner(id), Map.of(id, epoch(id))));
  }

  private UUID owner(String id) {
    return StoredOwner.of(CASSANDRA.session(), keyspace, id).writer();
  }

  /** It has a revocation for each stream that was used since, and all expire a week later. */
  @Test
  @Tag("slow")
  void readsAStreamWhoseOwnerHasDiedWithAnInboxThatCassandraDoesNotReadAnyMore() {
    try (JournalSystem dead = JournalSystem.start(CASSANDRA, keyspace, SETTINGS)) {
      dead.store("orphan", 1, "1", "2");
    }
    leaveTombstones(owner("orphan"), 110_000);
    assertThat(Reader.sequenceNrs(reader.current("orphan", 1, END))).isEqualTo(range(1, 2));
  }

  private void leaveTombstones(UUID inbox, int tombstones) {
    PreparedStatement delete =
        CASSANDRA
            .session()
            .prepare(
                "DELETE FROM %s.revocations WHERE writer_id = ? AND revocation_id = ?"
                    .formatted(keyspace));
    for (int left = tombstones; left > 0; left -= 1_000) {
      BatchStatementBuilder batch = BatchStatement.builder(BatchType.UNLOGGED);
      for (int i = 0; i < 1_000; i++) {
        batch.addStatement(delete.bind(inbox, Uuids.timeBased()));
      }
      CASSANDRA.session().execute(batch.build());
    }
  }

  /** A row of a batch that reached too few replicas, or that comes late, is nobody's event. */
  @Test
  void emitsNoRowsOfABatchThatIsNotWhole() {
    store("torn", 3);
    CASSANDRA
        .session()
        .execute(
            "INSERT INTO %s.events (persistence_id, partition_nr, seq_nr, batch_first_seq_nr, writer_id, timestamp) VALUES ('torn', 0, 5, 4, now(), 0) USING TIMESTAMP %s"
                .formatted(keyspace, epoch("torn")));
    assertThat(Reader.sequenceNrs(reader.current("torn", 1, END))).isEqualTo(range(1, 3));
  }

  private long epoch(String id) {
    return StoredOwner.of(CASSANDRA.session(), keyspace, id).epoch();
  }

  @Test
  void listsPersistenceIdsPageByPage() {
    List<String> written = LongStream.range(0, 11).mapToObj(i -> "listed " + i + " é").toList();
    written.forEach(id -> writer.store(id, 1, "1"));
    List<String> all = reader.all(reader.journal().currentPersistenceIds());
    assertThat(all).containsAll(written).doesNotHaveDuplicates();

    List<String> paged = new java.util.ArrayList<>();
    Optional<String> last = Optional.empty();
    do {
      List<String> page = reader.all(reader.journal().currentPersistenceIds(last, 4));
      assertThat(page).hasSizeLessThanOrEqualTo(4);
      paged.addAll(page);
      last = page.isEmpty() ? Optional.empty() : Optional.of(page.get(page.size() - 1));
    } while (last.isPresent());
    assertThat(paged).containsSubsequence(all);
    assertThat(reader.all(reader.journal().currentPersistenceIds(Optional.of("x"), 0))).isEmpty();
  }
}
