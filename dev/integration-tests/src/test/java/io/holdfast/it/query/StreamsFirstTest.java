// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.StoredOwner;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Streams in all states, for a reader that reads many of them with one request. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StreamsFirstTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String SETTINGS =
      """
      holdfast.feed.keep-deleted-events = off
      holdfast.cassandra.partition-size = 100
      holdfast.journal.max-batch-size = 100
      """;
  private static final int PLAIN_STREAMS = 40;
  private static final FeedFilter ALL = FeedFilter.all();

  /** The events that a reader must get of each stream, as {@code id:sequenceNr}. */
  private final Map<String, List<String>> history = new HashMap<>();

  private String keyspace;
  private CqlGate gate;
  private JournalSystem journal;
  private JournalSystem.Part undecided;
  private JournalSystem.Part committed;

  @BeforeAll
  void start() {
    keyspace = KEYSPACES.empty();
    gate = CqlGate.start(CASSANDRA.contactPoint());
    journal = JournalSystem.start(CASSANDRA, keyspace, SETTINGS + gate.settings());
    for (int i = 0; i < PLAIN_STREAMS; i++) {
      store("Plain|" + i, 1 + i % 9);
    }
    store("Long|in one partition", 30, 30, 30);
    store("Long|over the border", 5, 100, 100, 5);
    store("Long|to the border", 100);
    journal.store("Large|1", 1, "x".repeat(200_000), "x".repeat(200_000), "small");
    expect("Large|1", 1, 3);
    storeDeleted();
    storeWithLastBatchesThatAreNoHistory();
    storeTransactions();
  }

  private static boolean isGroupRead(CqlGate.Request request) {
    return request.cql().contains(".events WHERE persistence_id IN");
  }

  private void storeDeleted() {
    Map.of("Deleted|in a batch", 3, "Deleted|all", 6)
        .forEach((id, deletedTo) -> {
          store(id, 2, 4);
          journal.deleteTo(id, deletedTo);
          expect(id, deletedTo + 1, 6);
        });
    store("Deleted|partition", 100, 3);
    journal.deleteTo("Deleted|partition", 101);
    expect("Deleted|partition", 102, 103);
    store("Deleted|not erased", 2, 2);
    claim("Deleted|not erased", 4, 3);
    expect("Deleted|not erased", 4, 4);
  }

  private void storeWithLastBatchesThatAreNoHistory() {
    for (String id : List.of("Half|row", "Half|batch")) {
      store(id, 2);
      insertUnlogged(id, 3, 4);
    }
    store("Fenced|1", 2, 2);
    expect("Fenced|1", 1, 2);
    String lastRow = "FROM %s.events WHERE persistence_id = ? AND partition_nr = 0 AND seq_nr = 4";
    CASSANDRA
        .session()
        .execute("DELETE payload " + String.format(Locale.ROOT, lastRow, keyspace), "Half|row");
    CASSANDRA
        .session()
        .execute("DELETE " + String.format(Locale.ROOT, lastRow, keyspace), "Half|batch");
    claim("Fenced|1", 2, 0);
  }

  /** A batch that was never acknowledged. If a logged one lacks data, that is damage. */
  private void insertUnlogged(String id, long first, long last) {
    EventRow.ActorEvent event =
        new EventRow.ActorEvent(new SerializedObject(20, "", ByteString.fromString("text")));
    List<EventRow> rows =
        LongStream.rangeClosed(first, last)
            .mapToObj(number -> new EventRow(id, number, 1, "", "", Set.of(), event, null))
            .toList();
    StoredOwner owner = StoredOwner.of(CASSANDRA.session(), keyspace, id);
    get(
        new CassandraStorage(journal.system())
            .insert(
                new Batch<>(id, first, last, rows, Set.of(), Set.of()),
                first,
                owner.epoch(),
                owner.writer(),
                LogRow.FIRST_POSITION));
  }

  private void storeTransactions() {
    UUID transaction = UUID.randomUUID();
    committed = prepare("Part|committed", transaction);
    get(new CassandraStorage(journal.system()).decide(transaction, Decision.COMMIT));
    expect("Part|committed", 1, 2);
    undecided = prepare("Part|undecided", UUID.randomUUID());
  }

  private JournalSystem.Part prepare(String id, UUID transaction) {
    store(id, 1);
    EventData data =
        new EventData("e", "T", SerializedPayload.json(1, ByteString.fromString("{}")), null);
    JournalSystem.Part part = journal.takePart(id, 1, transaction, new RecordedEvent(data, 1));
    get(part.prepared());
    return part;
  }

  /** As if a claimer had died before it cleared and erased. */
  private void claim(String id, long head, long deletedTo) {
    StoredOwner owner = StoredOwner.of(CASSANDRA.session(), keyspace, id);
    CASSANDRA
        .session()
        .execute(
            "UPDATE %s.streams SET owner = now(), epoch = ?, head = ?, deleted_to = ? WHERE persistence_id = ?"
                .formatted(keyspace),
            owner.epoch() + 2,
            head,
            deletedTo,
            id);
  }

  private void store(String id, int... batches) {
    int last = 0;
    for (int size : batches) {
      journal.store(id, last + 1, Collections.nCopies(size, "text").toArray(String[]::new));
      last += size;
    }
    expect(id, 1, last);
  }

  private void expect(String id, int first, int last) {
    history.put(id, IntStream.rangeClosed(first, last).mapToObj(i -> id + ":" + i).toList());
  }

  @AfterEach
  void openGate() throws IOException {
    gate.stopShorteningPages();
    gate.releaseAnswers();
  }

  @AfterAll
  void stop() {
    committed.told().complete(true);
    undecided.told().complete(false);
    journal.close();
    gate.close();
  }

  /** In the order of the table {@code streams}, which stored offsets rely on. */
  private List<String> expected(FeedFilter filter) {
    return CASSANDRA
        .session()
        .execute("SELECT persistence_id FROM %s.streams".formatted(keyspace))
        .all()
        .stream()
        .map(row -> row.getString(0))
        .filter(filter::includesStream)
        .flatMap(id -> history.getOrDefault(id, List.of()).stream())
        .toList();
  }

  private CompletionStage<List<EventEnvelope<Object>>> begin(FeedFilter filter, FeedOffset from) {
    return Reader.of(journal)
        .journal()
        .currentAllEvents(filter, from)
        .runWith(Sink.seq(), journal.system());
  }

  private static List<String> names(List<EventEnvelope<Object>> events) {
    return events.stream().map(event -> event.persistenceId() + ":" + event.sequenceNr()).toList();
  }

  private void assertReadsHistory(FeedFilter filter) {
    assertThat(names(get(begin(filter, FeedOffset.streamsFirst())))).isEqualTo(expected(filter));
  }

  @Test
  void readsOnlyTheHistoryOfEachStream() {
    assertReadsHistory(ALL);
  }

  @Test
  void readsTheStreamsOfAFilter() {
    assertReadsHistory(ALL.slices(0, 511));
    assertReadsHistory(ALL.entityType("Deleted"));
    assertThat(names(get(begin(ALL.eventType("T"), FeedOffset.streamsFirst()))))
        .containsExactly("Part|committed:2");
  }

  @Test
  void readsNoPlainStreamByItself() {
    Queue<CqlGate.Request> requests = new ConcurrentLinkedQueue<>();
    gate.watch(requests::add);
    assertReadsHistory(ALL.entityType("Plain"));
    assertThat(requests)
        .anyMatch(StreamsFirstTest::isGroupRead)
        .noneMatch(request -> request.cql().contains(".events WHERE persistence_id = ?"));
  }

  @Test
  void continuesFromAStoredOffset() {
    List<EventEnvelope<Object>> all = get(begin(ALL, FeedOffset.streamsFirst()));
    for (int i = 0; i < all.size(); i += 199) {
      EventEnvelope<Object> last = all.get(i);
      String offset = last.offset().toString();
      assertThat(offset)
          .endsWith(
              "@s%s.%s"
                  .formatted(
                      HexFormat.of().formatHex(last.persistenceId().getBytes(UTF_8)),
                      last.sequenceNr()));
      assertThat(names(get(begin(ALL, FeedOffset.parse(offset)))))
          .isEqualTo(names(all.subList(i + 1, all.size())));
    }
  }

  @Test
  void readsShortPages() {
    gate.shortenPages(request -> request.cql().contains(" FROM " + keyspace + "."));
    assertReadsHistory(ALL.entityType("Deleted"));
    gate.shortenPages(StreamsFirstTest::isGroupRead);
    assertReadsHistory(ALL.entityType("Plain"));
  }

  @Test
  void readsStreamsOneByOneIfTheirGroupFails() {
    gate.timeOut(request -> request.cql().contains("WHERE writer_id IN"), CqlGate.Side.AFTER);
    assertReadsHistory(ALL);
  }

  @Test
  void leavesOutEventsThatAreDeletedWhileTheyAreRead() throws IOException {
    store("Raced|1", 2, 2);
    FeedFilter raced = ALL.entityType("Raced");
    gate.holdAnswers(StreamsFirstTest::isGroupRead);
    CompletionStage<List<EventEnvelope<Object>>> read = begin(raced, FeedOffset.streamsFirst());
    await().until(() -> gate.heldAnswers() == 1);
    journal.deleteTo("Raced|1", 3);
    expect("Raced|1", 4, 4);
    gate.releaseAnswers();
    assertThat(names(get(read))).isEqualTo(expected(raced));
  }
}
