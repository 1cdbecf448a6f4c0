// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.protocol.StreamActors;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.StoredHeader;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.journal.JournalException;
import io.holdfast.query.QueryUnavailableException;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every read reports events that Cassandra has lost or that were changed, and none skips them. */
@Tag("slow")
@Tag("feed")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DamagedEventsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String SETTINGS =
      """
      holdfast.feed.keep-deleted-events = off
      holdfast.cassandra.partition-size = 4
      holdfast.journal.max-batch-size = 4
      holdfast.feed.copies = off
      """;
  private static final Pattern DELETION = Pattern.compile("DELETE FROM .* seq_nr >= [0-9]+");

  private static final AtomicInteger TESTS = new AtomicInteger();

  private static String keyspace;
  private static JournalSystem journal;
  private static TestCluster cluster;

  private final String type = "Damaged" + TESTS.incrementAndGet();
  private final String id = type + "|1";
  private final FeedFilter own = FeedFilter.all().entityType(type);

  @BeforeAll
  static void start() {
    keyspace = CASSANDRA.newKeyspaceName();
    cluster =
        TestCluster.start(
            CASSANDRA,
            keyspace,
            2,
            SETTINGS,
            builder ->
                builder.serializer(
                    JsonEventSerializer.lossless().register("Total", Total.class).build()));
    journal = JournalSystem.start(CASSANDRA, keyspace, SETTINGS);
  }

  @AfterAll
  static void stop() {
    journal.close();
    cluster.close();
  }

  private static DamagedDataException damageOf(CompletionStage<?> operation) {
    return failure(operation, DamagedDataException.class);
  }

  private static DamagedDataException damageOf(Source<?, ?> events) {
    return damageOf(events.runWith(Sink.ignore(), cluster.node(0).system()));
  }

  private static boolean isDamage(Throwable failure) {
    return failure instanceof JournalException ofJournal
        ? ofJournal.isDamage()
        : ((QueryUnavailableException) failure).isDamage();
  }

  /** Damages the row, which lies in the partition of the batch of four that it belongs to. */
  private void damage(String columns, long sequenceNr) {
    CASSANDRA
        .session()
        .execute(
            "DELETE %s FROM %s.events WHERE persistence_id = '%s' AND partition_nr = %s AND seq_nr = %s"
                .formatted(columns, keyspace, id, (sequenceNr - 1) / 4, sequenceNr));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''      | 6 | is missing, and was not deleted",
        "payload | 6 | is incomplete: its row lacks [payload]",
        "header  | 6 | is incomplete: its row lacks its header",
        "''      | 8 | is missing, and was not deleted",
        "''      | 5 | is missing, and was not deleted",
        "''      | 1 | is missing, and was not deleted",
        "header  | 1 | is incomplete: its row lacks its header",
      })
  void failAReplayAQueryAndTheFeed(String columns, long sequenceNr, String what) {
    String message = "event %s of '%s' %s".formatted(sequenceNr, id, what);
    for (int first = 1; first <= 9; first += 4) {
      journal.store(id, first, "1", "2", "3", "4");
    }
    damage(columns, sequenceNr);
    Reader reader = Reader.of(journal);

    assertThat(journal.failureWhileReplaying(id))
        .hasMessageContainingAll(message, "nodetool repair")
        .matches(DamagedEventsTest::isDamage);
    assertThat(
            failure(
                reader
                    .journal()
                    .currentEventsByPersistenceId(id, 1, Long.MAX_VALUE)
                    .runWith(Sink.seq(), journal.system()),
                RuntimeException.class))
        .hasMessageContaining(message)
        .matches(DamagedEventsTest::isDamage);
    for (FeedOffset from : List.of(FeedOffset.beginning(), FeedOffset.streamsFirst())) {
      assertThat(
              failure(
                  reader
                      .journal()
                      .currentAllEvents(own, from)
                      .runWith(Sink.seq(), journal.system()),
                  RuntimeException.class))
          .hasMessageContaining(message)
          .matches(DamagedEventsTest::isDamage);
    }

    // Deleted events are not missing ones.
    journal.deleteTo(id, sequenceNr);
    assertThat(journal.replay(id).events()).hasSize(12 - (int) sequenceNr);
    assertThat(reader.current(id, 1, Long.MAX_VALUE)).hasSize(12 - (int) sequenceNr);
  }

  /** That row tells readers without the actor that the owner has begun to write. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theFirstRowOfAnOwnerDoesNotEndTheStreamIfItIsLost(int lost) {
    for (int event = 1; event <= 4; event++) {
      if (event == lost && event > 1) {
        journal.restart();
        journal.replay(id);
      }
      journal.store(id, event, "text");
    }
    damage("", lost);
    var queries = Reader.of(journal).journal();
    for (Source<?, ?> events :
        List.<Source<?, ?>>of(
            queries.currentEventsByPersistenceId(id, 1, Long.MAX_VALUE),
            queries.eventsByPersistenceId(id, 1, Long.MAX_VALUE),
            queries.currentAllEvents(own, FeedOffset.streamsFirst()))) {
      assertThat(failure(events.runWith(Sink.ignore(), journal.system()), RuntimeException.class))
          .hasMessageContaining("event %d of '%s' is missing", lost, id);
    }
  }

  /** As a build of schema version 2 could leave them after a take-over. */
  @Test
  void inTwoPartitionsAreReadAfterTheStatementThatTheErrorNames() {
    String quoted = "o'clock";
    journal.store(quoted, 1, "1", "2", "3");
    journal.store(quoted, 4, "4");
    journal.store(quoted, 5, "5");
    journal.store(quoted, 6, "6", "7");
    for (long left = 5; left <= 6; left++) {
      CASSANDRA
          .session()
          .execute(
              "INSERT INTO %s.events (persistence_id, partition_nr, seq_nr, header, payload) VALUES (?, 0, ?, ?, ?) USING TIMESTAMP 1000"
                  .formatted(keyspace),
              quoted,
              left,
              StoredHeader.withoutChecksums(row(quoted, 0, 4)),
              row(quoted, 0, 4).getByteBuffer("payload"));
    }
    Throwable failure = journal.failureWhileReplaying(quoted);
    assertThat(failure)
        .hasMessageContaining("event 5 of 'o'clock' stands in the partitions 0 and 1");
    Matcher deletion = DELETION.matcher(String.valueOf(failure.getMessage()));
    assertThat(deletion.find()).isTrue();
    Reader reader = Reader.of(journal);
    // The first event would be the older one, which was never acknowledged.
    assertThat(
            reader.allAndFailure(
                reader.journal().currentEventsByPersistenceId(quoted, 6, 7).take(1)))
        .singleElement()
        .asString()
        .contains("event 6 of 'o'clock'", deletion.group());

    CASSANDRA.session().execute(deletion.group());
    assertThat(journal.replay(quoted).texts()).containsExactly("1", "2", "3", "4", "5", "6", "7");
  }

  private Row row(String id, long partitionNr, long sequenceNr) {
    return CASSANDRA
        .session()
        .execute(
            "SELECT * FROM %s.events WHERE persistence_id = ? AND partition_nr = ? AND seq_nr = ?"
                .formatted(keyspace),
            id,
            partitionNr,
            sequenceNr)
        .one();
  }

  @Test
  void failReadsOfAnEventStoreInEitherDirection() {
    EventStore store = cluster.store(0);
    for (int first = 1; first <= 9; first += 4) {
      Stages.get(
          store.appendBatch(
              AppendBatchInput.of(
                  id,
                  IntStream.range(0, 4).mapToObj(i -> NewEvent.of("Counted", "" + i)).toList())));
    }
    damage("json", 6);
    for (ReadStreamOptions options :
        List.of(ReadStreamOptions.all(), ReadStreamOptions.all().reversed())) {
      assertThat(damageOf(store.readStream(id, options)))
          .hasMessageContaining("event 6 of '%s' is incomplete: its row lacks [json]", id);
    }
    damage("", 6);
    for (ReadStreamOptions options :
        List.of(ReadStreamOptions.all(), ReadStreamOptions.all().reversed())) {
      assertThat(damageOf(store.readStream(id, options)))
          .hasMessageContaining("event 6 of '%s' is missing", id);
    }
    assertThat(Stages.get(store.readStream(id, ReadStreamOptions.all().limit(5))).events())
        .hasSize(5);

    String message = "event 6 of '%s' is missing".formatted(id);
    for (Source<?, ?> events :
        List.<Source<?, ?>>of(
            store.streamEvents(id, ReadStreamOptions.all()),
            store.subscribeToStream(id, 1),
            store.readAll(own, FeedOffset.beginning()),
            store.subscribeAll(own, FeedOffset.beginning()),
            store.subscribeAll(own, FeedOffset.streamsFirst()))) {
      DamagedDataException damage = damageOf(events);
      assertThat(damage).hasMessageStartingWith(message).hasMessageContaining("nodetool repair");
      assertThat(damage.streamId()).isEqualTo(id);
    }
    Stages.get(store.append(AppendEventInput.of(type + "|intact", "Counted", "1")));
    for (FeedOffset from : List.of(FeedOffset.beginning(), FeedOffset.streamsFirst())) {
      FeedFilter others = own.exceptStream(id).eventType("Counted").slices(0, 1023);
      assertThat(
              Stages.get(store.readAll(others, from).runWith(Sink.seq(), cluster.node(0).system())))
          .extracting(event -> event.event().streamId())
          .containsOnly(type + "|intact");
    }
    assertThat(damageOf(CommandService.of(store, new Counter(), Object.class).handle(id, "count")))
        .hasMessageStartingWith(message);
    for (int node = 0; node < 2; node++) {
      EntityRef<StreamCommand> stream =
          StreamActors.start(cluster.node(node).system()).entityRef(id);
      StreamReply.ToRead reply =
          Stages.get(
              stream.<StreamReply.ToRead>ask(
                  replyTo ->
                      new StreamCommand.Read(1, 12, 12, false, ReadConsistency.OWNER, replyTo),
                  Patience.LIMIT));
      assertThat(reply)
          .isInstanceOfSatisfying(
              StreamReply.Unavailable.class, refusal -> assertThat(refusal.isDamage()).isTrue());
    }
  }

  private static class Counter implements StreamDecider<String, Integer, Object> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public StatePolicy<Integer> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Object> decide(String command, Integer count) {
      return List.of(new Total(count));
    }

    @Override
    public Integer evolve(Integer count, Object event) {
      return count + 1;
    }
  }

  /** The steps of docs/operations/recovery.md. */
  @Test
  void aDeciderGoesOnAfterATruncationAndAnEventThatRestatesItsState() {
    EventStore store = cluster.store(0);
    for (int i = 1; i <= 3; i++) {
      Stages.get(store.append(AppendEventInput.of(id, "Counted", "" + i)));
    }
    damage("", 2);
    var counter = CommandService.of(store, new Counter(), Object.class);
    damageOf(counter.load(id));

    Stages.get(store.truncateStream(id, 3));
    assertThat(failure(counter.load(id), RejectedException.class))
        .hasMessageContaining("stateAfterDeletion");

    Stages.get(store.append(AppendEventInput.of(id, new Total(3))));
    Counter restated =
        new Counter() {
          @Override
          public Integer stateAfterDeletion(long firstVersion) {
            return initialState();
          }

          @Override
          public Integer evolve(Integer count, Object event) {
            return event instanceof Total total ? total.amount() : count + 1;
          }
        };
    var recovered = CommandService.of(store, restated, Object.class);
    Stages.get(store.append(AppendEventInput.of(id, "Counted", "4")));
    assertThat(Stages.get(recovered.handle(id, "count")).state()).isEqualTo(4);
  }

  @Test
  void aDurableSubscriptionNamesTheDamageAndGoesOnAfterATruncation() {
    EventStore store = cluster.store(0);
    for (int i = 1; i <= 3; i++) {
      Stages.get(store.append(AppendEventInput.of(id, "Counted", "" + i)));
    }
    damage("", 2);
    Set<Long> handled = ConcurrentHashMap.newKeySet();
    DurableSubscription subscription =
        DurableSubscription.named(type)
            .onFailure(FailurePolicy.parkEvent())
            .filter(own)
            .start(
                store,
                event -> CompletableFuture.completedFuture(handled.add(event.event().version())));
    Stages.get(subscription.started());

    await()
        .untilAsserted(() ->
            assertThat(Stages.get(subscription.status()).instances().get(0).error().orElse(""))
                .contains("event 2 of '%s' is missing".formatted(id)));
    assertThat(failure(subscription.awaitCaughtUp(Patience.LIMIT), NotHandledException.class))
        .hasCauseInstanceOf(DamagedDataException.class);

    Stages.get(store.truncateStream(id, 3));
    await().until(() -> handled.contains(3L));
  }

  /** Comes last, because it stops every reader of the feed. */
  @Test
  @Order(Integer.MAX_VALUE)
  void aMalformedRowOfAWriterLogIsDamage() {
    journal.store(id, 1, "1");
    String table = keyspace + ".commit_log";
    for (Row log : CASSANDRA.session().execute("SELECT DISTINCT writer_id, bucket FROM " + table)) {
      CASSANDRA
          .session()
          .execute(
              "UPDATE %s USING TIMESTAMP %s SET batch_entries = 0x7fffffff WHERE writer_id = %s AND bucket = 0 AND position = 1"
                  .formatted(table, Long.MAX_VALUE, log.getUuid("writer_id")));
    }
    try (JournalSystem other = JournalSystem.start(CASSANDRA, keyspace, SETTINGS)) {
      assertThat(
              failure(
                  Reader.of(other)
                      .journal()
                      .allEvents(own, FeedOffset.beginning())
                      .runWith(Sink.ignore(), other.system()),
                  QueryUnavailableException.class))
          .hasMessageContainingAll("row 1 of the log of writer", "malformed", "backup")
          .matches(DamagedEventsTest::isDamage);
    }
  }

  /**
   * Changes a column of a row in the first partition.
   *
   * @param later added to the row's write time. With 0, the greater value wins
   */
  private void change(
      String id, long sequenceNr, int later, String column, @Nullable Object value) {
    String where = " WHERE persistence_id = ? AND partition_nr = 0 AND seq_nr = ?";
    long epoch =
        CASSANDRA
            .session()
            .execute(
                "SELECT writetime(header) FROM " + keyspace + ".events" + where, id, sequenceNr)
            .one()
            .getLong(0);
    CASSANDRA
        .session()
        .execute(
            "UPDATE %s.events USING TIMESTAMP %s SET %s = ?%s"
                .formatted(keyspace, epoch + later, column, where),
            value,
            id,
            sequenceNr);
  }

  @Test
  void aTakeOverKeepsALastBatchThatWasChanged() {
    // After the serializer's manifest and the metadata: the batch's length, and the row's columns.
    Map<String, Integer> fields = Map.of("length", 1, "columns", 2);
    journal.store(id, 1, "1", "2", "3");
    ByteBuffer payload = row(id, 0, 2).getByteBuffer("payload");
    change(id, 2, 0, "payload", row(id, 0, 3).getByteBuffer("payload"));
    fields.forEach((field, offset) -> {
      journal.store(field, 1, "1", "2", "3");
      ByteBuffer header = Objects.requireNonNull(row(field, 0, 3).getByteBuffer("header"));
      String text = StandardCharsets.ISO_8859_1.decode(header.duplicate()).toString();
      int index = header.position() + text.indexOf("test-1") + "test-1".length() + offset;
      change(field, 3, 0, "header", header.put(index, (byte) 3));
    });
    journal.restart();

    for (String field : fields.keySet()) {
      assertThat(journal.recoveryFailure(field))
          .hasMessageContainingAll("event 3 of '" + field + "' was changed", "its header");
      // The stream's actor is on one of the two nodes.
      for (EventStore store : List.of(cluster.store(0), cluster.store(1))) {
        for (CompletionStage<?> operation :
            List.<CompletionStage<?>>of(
                store.getStreamVersion(field),
                store.append(AppendEventInput.of(field, "Counted", "4")),
                store.truncateStream(field, 2))) {
          assertThat(damageOf(operation))
              .hasMessageStartingWith("event 3 of '%s' was changed", field);
        }
        List<NewEvent<String>> events = List.of(NewEvent.of("Counted", "4"));
        assertThat(
                damageOf(
                        store.appendAll(
                            AppendToStreams.of(
                                AppendBatchInput.of("intact", events),
                                AppendBatchInput.of(field, events))))
                    .streamId())
            .isEqualTo(field);
      }
      assertThat(row(field, 0, 1)).isNotNull();
    }
    assertThat(journal.failureWhileReplaying(id))
        .hasMessageContainingAll("event 2 of '" + id + "' was changed", "checksum", "backup");
    assertThat(journal.replay(id, 3, 3, 1).texts()).containsExactly("3");

    change(id, 2, 1, "payload", payload);
    assertThat(journal.replay(id).texts()).containsExactly("1", "2", "3");
  }

  @Test
  void anEventStoreUsesNothingThatWasChanged() {
    Map<String, String> changes =
        Map.of(
            "json", "\"900\"",
            "metadata", "{}",
            "content_type", "application/json; schema=1",
            "event_id", "zzz",
            "event_type", "Other");
    EventStore store = cluster.store(0);
    changes.forEach((column, value) -> {
      String stream = type + "|" + column;
      Stages.get(store.append(AppendEventInput.of(stream, "Counted", "100")));
      change(stream, 1, 0, column, value);
      assertThat(damageOf(store.readStream(stream)))
          .hasMessageContaining("event 1 of '%s' was changed", stream);
    });
    assertThat(damageOf(store.readAll(own, FeedOffset.beginning())))
        .hasMessageContaining("was changed");

    Stages.get(store.append(AppendEventInput.of(id, "Counted", "1")));
    for (int schemaVersion : new int[] {-1, 0, 1, 2}) {
      ignoresAChangedSnapshot(store, schemaVersion);
    }
  }

  record Total(int amount) {}

  private void ignoresAChangedSnapshot(EventStore store, int schemaVersion) {
    String name = "total " + schemaVersion;
    StreamInfo stream = Stages.get(store.getStreamInfo(id));
    StreamSnapshot<Total> saved =
        new StreamSnapshot<>(id, name, schemaVersion, 1, 1, new Total(100));
    Stages.get(store.saveSnapshot(saved));
    assertThat(Stages.get(store.readSnapshot(stream, name, schemaVersion))).contains(saved);
    if (schemaVersion < 0) {
      return;
    }
    String where =
        " WHERE stream_id = '%s' AND first_version = 1 AND name = '%s' AND schema_version = %s"
            .formatted(id, name, schemaVersion);
    String table = keyspace + ".stream_snapshots";
    long time =
        CASSANDRA
            .session()
            .execute("SELECT writetime(state) FROM " + table + where)
            .one()
            .getLong(0);
    String update = "UPDATE %s USING TIMESTAMP %d SET state = textAsBlob('{\"amount\":900}')%s";
    CASSANDRA.session().execute(String.format(Locale.ROOT, update, table, time, where));
    assertThat(Stages.get(store.readSnapshot(stream, name, schemaVersion))).isEmpty();
    Stages.get(store.saveSnapshot(saved));
    assertThat(Stages.get(store.readSnapshot(stream, name, schemaVersion))).contains(saved);

    // The save of a build without checksums.
    CASSANDRA.session().execute(String.format(Locale.ROOT, update, table, time + 2, where));
    CASSANDRA
        .session()
        .execute(
            "DELETE FROM %s USING TIMESTAMP %s%s"
                .formatted(table, time + 2, where.replace("schema_version =", "schema_version <")));
    assertThat(Stages.get(store.readSnapshot(stream, name, schemaVersion)))
        .hasValueSatisfying(read -> assertThat(read.state()).isEqualTo(new Total(900)));
  }

  /** The search for a condition reads no payloads. */
  @Test
  void aConditionDoesNotMissAnEventWhoseTypeWasChanged() {
    EventStore store = cluster.store(0);
    Stages.get(store.append(AppendEventInput.of(id, "Booked", "seat")));
    change(id, 1, 0, "event_type", "Other");
    assertThat(
            failure(
                store.append(
                    AppendEventInput.of(id, "Booked", "seat")
                        .withExpectedVersion(
                            ExpectedVersion.noneMatching(EventQuery.types("Booked"), 0))),
                DamagedDataException.class))
        .hasMessageContaining("event 1 of '%s' was changed", id);
  }
}
