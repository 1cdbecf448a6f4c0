// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.it.fixtures.StoredOwner;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.testkit.CassandraExtension;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/**
 * Cassandra has no reason to warn. Its thresholds for tombstones and batches are the defaults.
 * Those for {@code IN} are lower than the usual 20 and 25, so that all lists exceed them.
 * Guardrails apply only to a role that has logged in and is no superuser.
 */
@Tag("exhaustive")
class GuardrailsTest {
  // Only for the configuration that tests share; nothing here connects to it.
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String KEYSPACE = "guarded";
  private static final List<String> STREAMS =
      IntStream.range(0, 2_800).mapToObj(number -> "Order|" + number).toList();

  /** More than Cassandra's {@code tombstone_warn_threshold}. */
  private static final int MANY = 1_100;

  private static final String SETTINGS =
      """
      datastax-java-driver.advanced.auth-provider {
        class = PlainTextAuthProvider, username = shop, password = secret
      }
      # A hand-off may drop a message, which is sent again after a part of this time.
      holdfast.event-store { append-timeout = 20 s, read-timeout = 20 s }
      pekko.cluster.sharding {
        rebalance-interval = 200 ms
        least-shard-allocation-strategy { rebalance-absolute-limit = 100, rebalance-relative-limit = 1 }
      }
      """;

  @Test
  void aWorkloadWithAJoiningNodeCausesNoWarning() {
    Logger driver = (Logger) LoggerFactory.getLogger("com.datastax");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    driver.addAppender(log);
    try (EmbeddedCassandra node = startCassandra();
        CqlSession admin = connect(node)) {
      admin.execute("CREATE ROLE shop WITH LOGIN = true AND PASSWORD = 'secret'");
      String settings = OneNode.settings(node.contactPoint(), node.datacenter()) + SETTINGS;
      try (TestCluster cluster = TestCluster.start(CASSANDRA, KEYSPACE, 1, settings)) {
        get(cluster.store(0).ready());
        append(cluster.node(0), STREAMS);
        join(cluster, admin);
        append(cluster.node(0), STREAMS.subList(0, 300));
        transactAndTruncate(cluster.store(1));
        read(cluster.node(1));
        subscribe(cluster.node(0));
        readAsASweep(new CassandraStorage(cluster.node(0).system()));
      }
    } finally {
      driver.detachAppender(log);
    }
    List<String> warnings =
        log.list.stream()
            .map(ILoggingEvent::getFormattedMessage)
            .filter(line -> line.contains("server side warning"))
            .limit(20)
            .toList();
    assertThat(warnings).isEmpty();
  }

  private static EmbeddedCassandra startCassandra() {
    return TestConfig.patient(EmbeddedCassandra.builder())
        .disposable()
        .setting("authenticator", "PasswordAuthenticator")
        .setting("partition_keys_in_select_warn_threshold", "6")
        .setting("partition_keys_in_select_fail_threshold", "20")
        .setting("in_select_cartesian_product_warn_threshold", "7")
        .setting("in_select_cartesian_product_fail_threshold", "25")
        .setting("maximum_timestamp_warn_threshold", "1h")
        .start();
  }

  private static CqlSession connect(EmbeddedCassandra node) {
    // Cassandra creates its superuser after it has begun to listen.
    return await()
        .ignoreExceptions()
        .until(
            () ->
                CqlSession.builder()
                    .addContactPoint(node.contactPoint())
                    .withLocalDatacenter(node.datacenter())
                    .withAuthCredentials("cassandra", "cassandra")
                    .withConfigLoader(
                        TestConfig.driver(
                            "datastax-java-driver.advanced.request.log-warnings = false"))
                    .build(),
            session -> true);
  }

  private static AppendEventInput<String> event(String stream) {
    return AppendEventInput.of(stream, "Noted", "text");
  }

  private static void append(TestCluster.Node node, List<String> streams) {
    get(
        Source.from(streams)
            .mapAsync(100, stream -> node.store().append(event(stream)))
            .run(node.system()));
  }

  /** The streams move one by one, so that each has a revocation of its own. */
  private static void join(TestCluster cluster, CqlSession admin) {
    UUID first = StoredOwner.of(admin, KEYSPACE, STREAMS.get(0)).writer();
    cluster.addNode();
    for (int next = 0; next % 100 != 0 || !hasLostMany(first, admin); next++) {
      assertThat(next).as("appends until the streams have moved").isLessThan(3 * STREAMS.size());
      get(cluster.store(0).append(event(STREAMS.get(next % STREAMS.size()))));
    }

    await()
        .until(() ->
            hasEnded(first, admin)
                || admin
                        .execute(
                            "SELECT * FROM guarded.revocations WHERE writer_id = %s LIMIT 1"
                                .formatted(first))
                        .one()
                    == null);
  }

  /** A writer that was replaced loses its streams to bids, which do not change their owners. */
  private static boolean hasLostMany(UUID writer, CqlSession admin) {
    return hasEnded(writer, admin) || notOwnedBy(writer, admin) >= MANY;
  }

  private static long notOwnedBy(UUID writer, CqlSession admin) {
    return admin.execute("SELECT owner FROM guarded.streams").all().stream()
        .filter(row -> !row.isNull(0) && !writer.equals(row.getUuid(0)))
        .count();
  }

  private static boolean hasEnded(UUID writer, CqlSession admin) {
    return admin.execute("SELECT writer_id, log_end FROM guarded.writers").all().stream()
        .anyMatch(row -> writer.equals(row.getUuid(0)) && !row.isNull(1));
  }

  private static void transactAndTruncate(EventStore store) {
    List<NewEvent<String>> events = List.of(NewEvent.of("Noted", "text"));
    for (int from = 0; from < 100; from += AppendToStreams.MAX_STREAMS) {
      get(
          store.appendAll(
              AppendToStreams.of(
                  STREAMS.subList(from, from + AppendToStreams.MAX_STREAMS).stream()
                      .map(stream -> AppendBatchInput.of(stream, events))
                      .toArray(AppendBatchInput[]::new))));
    }
    for (int batch = 0; batch < 30; batch++) {
      List<NewEvent<String>> hundred =
          IntStream.range(0, 100)
              .mapToObj(number -> NewEvent.of("Noted", "text").withTags("n" + number))
              .toList();
      get(store.appendBatch(AppendBatchInput.of("Long|1", hundred)));
    }
    get(store.truncateStream("Long|1", MANY + 1));
  }

  private static void read(TestCluster.Node node) {
    EventStore store = node.store();
    assertThat(get(store.readStream("Long|1")).events()).isNotEmpty();
    for (String tag : List.of("n1", "n2")) { // The second read names its rows.
      ReadStreamOptions tagged = ReadStreamOptions.all().matching(EventQuery.tags(tag));
      assertThat(get(store.readStream("Long|1", tagged)).events()).hasSize(19);
    }
    assertThat(get(store.getStreamVersions(STREAMS.subList(0, 100)))).hasSize(100);
    for (FeedOffset from : List.of(FeedOffset.beginning(), FeedOffset.streamsFirst())) {
      List<String> read =
          get(
              store
                  .readAll(FeedFilter.all(), from)
                  .map(item -> item.event().streamId())
                  .runWith(Sink.seq(), node.system()));
      assertThat(Set.copyOf(read)).hasSize(STREAMS.size() + 1);
    }
    assertThat(
            get(
                PersistenceQuery.get(node.system())
                    .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER)
                    .currentPersistenceIds()
                    .runWith(Sink.seq(), node.system())))
        .hasSize(STREAMS.size() + 1);
  }

  private static void subscribe(TestCluster.Node node) {
    Set<String> seen = ConcurrentHashMap.newKeySet();
    var subscription =
        DurableSubscription.named("orders")
            .start(
                node.store(),
                item -> {
                  seen.add(item.event().streamId());
                  return completedFuture(Done.done());
                });
    await().until(() -> seen.containsAll(STREAMS));
    assertThat(get(subscription.status())).isNotNull();
  }

  /** The lists that only a crash, many writers or many subscriptions would make long. */
  private static void readAsASweep(CassandraStorage storage) {
    Map<String, StreamOwnership> streams = new HashMap<>();
    for (String stream : STREAMS.subList(100, 116)) {
      streams.put(stream, get(storage.readOwnership(stream)).orElseThrow());
    }
    assertThat(get(storage.readLastBatches(streams))).hasSize(streams.size());
    assertThat(get(storage.withUnloggedBatches(streams.keySet()))).isSubsetOf(streams.keySet());
    assertThat(get(storage.readEntries(LongStream.rangeClosed(1, 24).boxed().collect(toSet()))))
        .hasSizeGreaterThanOrEqualTo(2);
    List<String> names = IntStream.range(0, 20).mapToObj(i -> i < 19 ? "s" + i : "orders").toList();
    assertThat(get(get(storage.connect()).subscriptions().read(names))).containsOnlyKeys("orders");
  }
}
