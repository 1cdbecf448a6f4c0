// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.CassandraExtension;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One node has written streams. The next one gets only pages with one row, and empty pages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("store")
class ShortPagesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String SETTINGS =
      """
      holdfast {
        cassandra.partition-size = 10
        journal.max-batch-size = 10
        advanced.write-groups.max-partial-requests = 1
      }
      """;

  private static final List<String> SMALL =
      IntStream.range(0, 6).mapToObj("Small|%s"::formatted).toList();

  record Sum(int n) {}

  private volatile boolean wereReadTogether;
  private CqlGate gate;
  private TestCluster cluster;
  private EventStore store;

  @BeforeAll
  void start() {
    String keyspace = KEYSPACES.empty();
    try (TestCluster earlier =
        TestCluster.start(CASSANDRA, keyspace, 1, SETTINGS, ShortPagesTest::summing)) {
      EventStore writer = earlier.store(0);
      for (String stream : List.of("Long|1", "Long|2", "Fed|1")) {
        get(writer.appendBatch(batch(stream, "Opened", 1)));
        for (int i = 0; i < 3; i++) {
          get(writer.appendBatch(batch(stream, "Noted", 6)));
        }
      }
      get(writer.saveSnapshot(new StreamSnapshot<>("Long|2", "sum", 1, 1, 19, new Sum(19))));
      SMALL.forEach(stream -> get(writer.appendBatch(batch(stream, "Noted", 1))));
    }
    gate = CqlGate.start(CASSANDRA.contactPoint());
    gate.watch(request -> {
      if (SMALL.stream().filter(request::mentions).count() > 1) {
        wereReadTogether = true;
      }
    });
    gate.shortenPages(request -> request.cql().contains(" FROM " + keyspace + "."));
    cluster =
        TestCluster.start(
            CASSANDRA, keyspace, 1, gate.settings() + SETTINGS, ShortPagesTest::summing);
    store = cluster.store(0);
    get(store.ready());
  }

  @AfterAll
  void stop() {
    cluster.close();
    gate.close();
  }

  private static EventStoreBuilder summing(EventStoreBuilder builder) {
    return builder.serializer(JsonEventSerializer.of(Sum.class));
  }

  private static AppendBatchInput batch(String stream, String type, int events) {
    return AppendBatchInput.of(stream, Collections.nCopies(events, NewEvent.of(type, "text")));
  }

  private static List<Long> upTo(long last) {
    return LongStream.rangeClosed(1, last).boxed().toList();
  }

  @Test
  void takesAStreamOverWithItsWholeLastBatch() {
    assertThat(get(store.appendBatch(batch("Long|1", "Noted", 1))).currentVersion()).isEqualTo(20);
    assertThat(get(store.readStream("Long|1")).events())
        .extracting(StreamDomainEvent::version)
        .isEqualTo(upTo(20));
  }

  @Test
  void findsSnapshotsAndEventsThatAConditionExcludes() {
    assertThat(get(store.readSnapshot(get(store.getStreamInfo("Long|2")), "sum", 1))).isPresent();
    ExpectedVersion notOpened = ExpectedVersion.noneMatching(EventQuery.types("Opened"), 0);
    Stages.failure(
        store.appendBatch(batch("Long|2", "Opened", 1).withExpectedVersion(notOpened)),
        ConcurrencyException.class);
  }

  @Test
  void feedsAllEvents() {
    assertThat(
            get(
                store
                    .readAll(FeedFilter.all().entityType("Fed"), FeedOffset.beginning())
                    .map(item -> item.event().version())
                    .runWith(Sink.seq(), cluster.node(0).system())))
        .isEqualTo(upTo(19));
  }

  /** Otherwise readers would take the gap for the end of the log. */
  @Test
  void seesTheRowsThatSettleAGapInALog() {
    CassandraStorage storage = new CassandraStorage(cluster.node(0).system().classicSystem());
    UUID writer = CassandraStorage.newWriterId();
    for (long position = 2; position <= 4; position++) {
      long settledTo = position == 4 ? 4 : 1;
      LogRow row =
          new LogRow(
              position, List.of(), settledTo, Map.of(), Map.of(), List.of(), 0, Instant.EPOCH);
      get(storage.insertLogRow(writer, row));
    }
    assertThat(get(storage.readLogPage(writer, 1)).storedTo()).isEqualTo(4);
  }

  /** A stream whose row is missed would be created again. */
  @Test
  void findsAllStreamsThatAreReadTogether() {
    CassandraStorage storage = new CassandraStorage(cluster.node(0).system().classicSystem());
    wereReadTogether = false;
    await()
        .until(() -> {
          var reads = SMALL.stream().map(storage::readOwnership).toList();
          reads.forEach(read -> assertThat(get(read)).isPresent());
          return wereReadTogether;
        });
  }
}
