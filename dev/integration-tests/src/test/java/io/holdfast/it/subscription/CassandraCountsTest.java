// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.FeedFilter;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.SurvivingStores;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A handler that stores its offset in Cassandra. See {@code docs/reference/subscriptions.md}. */
@Tag("slow")
class CassandraCountsTest {
  /** One partition for each instance. {@code handled} suits streams of some thousand events. */
  private static final String TABLE =
      """
      CREATE TABLE shop.order_counts (
        instance INT, feed_offset TEXT STATIC, stream TEXT, handled FROZEN<SET<TEXT>>, events INT,
        PRIMARY KEY (instance, stream))\
      """;

  static class CassandraCounts implements TransactionalFeedHandler {
    /**
     * @param handled the versions and parts of the events that are counted
     */
    record Count(Optional<Integer> stored, Set<String> handled) {}

    private final CqlSession session;

    CassandraCounts(CqlSession session) {
      this.session = session;
    }

    static DurableSubscription start(EventStore store, CassandraCounts counts) {
      return DurableSubscription.named("cassandra-counts")
          .filter(FeedFilter.all().entityType("Order"))
          .startInTransactions(store, 100, counts);
    }

    /** The data is in the partition of its instance. */
    @Override
    public boolean allowsRescaling() {
      return false;
    }

    @Override
    public CompletionStage<Optional<String>> offset(int instance) {
      return session
          .executeAsync(
              read(
                  "SELECT DISTINCT feed_offset FROM shop.order_counts WHERE instance = ?",
                  instance))
          .thenApply(
              rows -> Optional.ofNullable(rows.one()).map(row -> row.getString("feed_offset")));
    }

    @Override
    public CompletionStage<?> handle(FeedBatch batch) {
      List<String> streams =
          batch.events().stream().map(event -> event.event().streamId()).distinct().toList();
      return session
          .executeAsync(
              read(
                  """
                  SELECT stream, handled, events FROM shop.order_counts
                  WHERE instance = 0 AND stream IN ?\
                  """,
                  streams))
          .thenCompose(rows -> session.executeAsync(changes(batch, rows.currentPage())))
          .thenAccept(changes -> {
            if (!changes.wasApplied()) {
              throw new IllegalStateException("another instance has stored an offset");
            }
          });
    }

    /** Sees all transactions that have been committed. */
    private static SimpleStatement read(String cql, Object... values) {
      return SimpleStatement.newInstance(cql, values).setConsistencyLevel(ConsistencyLevel.SERIAL);
    }

    /** Changes all rows, or none if one of them has changed since it was read. */
    private static BatchStatement changes(FeedBatch batch, Iterable<Row> rows) {
      Map<String, Count> counts = new HashMap<>();
      for (Row row : rows) {
        Set<String> handled = new HashSet<>(row.getSet("handled", String.class));
        counts.put(row.getString("stream"), new Count(Optional.of(row.getInt("events")), handled));
      }
      for (FeedEvent event : batch.events()) {
        StreamDomainEvent<?> order = event.event();
        counts
            .computeIfAbsent(
                order.streamId(), stream -> new Count(Optional.empty(), new HashSet<>()))
            .handled()
            .add(order.version() + "." + order.part());
      }
      BatchStatementBuilder changes = BatchStatement.builder(BatchType.LOGGED);
      counts.forEach((stream, count) ->
          changes.addStatement(
              SimpleStatement.newInstance(
                  """
                  UPDATE shop.order_counts SET handled = ?, events = ?
                  WHERE instance = 0 AND stream = ? IF events = ?\
                  """,
                  count.handled(),
                  count.handled().size(),
                  stream,
                  count.stored().orElse(null))));
      batch
          .offset()
          .ifPresent(offset ->
              changes.addStatement(
                  SimpleStatement.newInstance(
                      """
                      UPDATE shop.order_counts SET feed_offset = ?
                      WHERE instance = 0 IF feed_offset = ?\
                      """,
                      offset.after(),
                      offset.before().orElse(null))));
      return changes.build();
    }
  }

  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private ActorSystem<Void> system;
  private final EventStore store = SurvivingStores.builder(() -> system).start();
  private final Queue<FeedBatch> batches = new ConcurrentLinkedQueue<>();
  private final CassandraCounts counts =
      new CassandraCounts(CASSANDRA.session()) {
        @Override
        public CompletionStage<?> handle(FeedBatch batch) {
          batches.add(batch);
          return super.handle(batch);
        }
      };

  private void append(String stream, int count) {
    for (int i = 0; i < count; i++) {
      get(store.append(AppendEventInput.of(stream, "OrderPlaced", Map.of())));
    }
  }

  /** The subscription of each actor system knows no offset but that of the handler. */
  private void countUpTo(String stream, long version) {
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "counts",
            ConfigFactory.parseString("pekko.actor.provider = local")
                .withFallback(ConfigFactory.load()));
    try {
      get(CassandraCounts.start(store, counts).awaitHandled(stream, version, Patience.LIMIT));
    } finally {
      Stages.end(system);
    }
  }

  private Map<String, Integer> stored() {
    return CASSANDRA
        .session()
        .execute("SELECT stream, events FROM shop.order_counts")
        .all()
        .stream()
        .collect(Collectors.toMap(row -> row.getString("stream"), row -> row.getInt("events")));
  }

  @Test
  void storesTheOffsetWithTheCounts() {
    CASSANDRA
        .session()
        .execute(
            "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
    CASSANDRA.session().execute(TABLE);

    append("Order|1", 3);
    countUpTo("Order|1", 3);
    append("Order|1", 2);
    append("Order|2", 1);
    countUpTo("Order|2", 1);
    assertThat(batches.stream().flatMap(batch -> batch.events().stream()).map(FeedEvent::event))
        .extracting(event -> Handled.name(event.streamId(), event.version()))
        .containsExactly(
            "Order|1@1", "Order|1@2", "Order|1@3", "Order|1@4", "Order|1@5", "Order|2@1");
    assertThat(stored()).isEqualTo(Map.of("Order|1", 5, "Order|2", 1));

    FeedBatch first = batches.remove();
    assertThat(failure(counts.handle(first), IllegalStateException.class))
        .hasMessageContaining("another instance");
    String offset = get(counts.offset(0)).orElseThrow();
    OffsetChange same = new OffsetChange(0, Optional.of(offset), offset);
    get(counts.handle(new FeedBatch(first.events(), Optional.of(same)))); // they come again
    assertThat(stored()).isEqualTo(Map.of("Order|1", 5, "Order|2", 1));
    get(counts.handle(new FeedBatch(first.events().subList(0, 1), Optional.empty()))); // replayed
    assertThat(stored()).isEqualTo(Map.of("Order|1", 5, "Order|2", 1));
  }
}
