// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fitness;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A test suite truncates the tables of the streams, while the writer logs keep their entries. */
@Tag("slow")
@Tag("store")
class EmptiedFeedTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final List<String> TABLES = List.of("events", "streams", "transactions");

  private final String keyspace = CASSANDRA.newKeyspaceName();

  private List<Row> execute(String cql) {
    return CASSANDRA.session().execute(cql.replace("shop", keyspace)).all();
  }

  private void empty() {
    TABLES.forEach(table -> execute("TRUNCATE shop." + table));
  }

  private static void append(Node node, String stream, String text) {
    get(node.store().append(AppendEventInput.of(stream, "Noted", text)));
  }

  private static String textOf(FeedEvent item) {
    return ((JsonNode) item.event().payload()).asText();
  }

  private static List<String> subscribe(Node node, String name) {
    List<String> texts = new CopyOnWriteArrayList<>();
    DurableSubscription.named(name)
        .start(
            node.store(),
            event -> {
              texts.add(textOf(event));
              return completedFuture(null);
            });
    return texts;
  }

  private static List<String> feed(Node node) {
    return get(
        node.store()
            .readAll(FeedFilter.all(), FeedOffset.beginning())
            .map(EmptiedFeedTest::textOf)
            .runWith(Sink.seq(), node.system()));
  }

  @Test
  void readersGetOnlyTheEventsOfThePresentTest() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      Node node = cluster.node(0);
      List<String> running = subscribe(node, "running");
      append(node, "Order|1", "old 1");
      append(node, "Order|1", "old 2");
      append(node, "Order|2", "old 3");
      await().until(() -> running.size() == 3);
      int logRows = execute("SELECT * FROM shop.commit_log").size();

      empty();
      assertThat(feed(node)).isEmpty();
      List<String> later = subscribe(node, "later");
      append(node, "Order|1", "new 1");
      append(node, "Order|3", "new 2");
      await().until(() -> running.contains("new 2") && later.contains("new 2"));
      assertThat(later).containsExactly("new 1", "new 2");
      assertThat(running).containsExactly("old 1", "old 2", "old 3", "new 1", "new 2");
      assertThat(execute("SELECT * FROM shop.commit_log")).hasSizeGreaterThan(logRows);
    }
  }

  @Test
  void theOldEntriesCountAgainIfTheirEventsAreBroughtBack() {
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      append(cluster.node(0), "Order|1", "old");
    }
    String event = execute("SELECT JSON * FROM shop.events").get(0).getString(0);
    String stream = execute("SELECT JSON * FROM shop.streams").get(0).getString(0);
    long epoch = execute("SELECT writetime(header) FROM shop.events").get(0).getLong(0);
    empty();
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      append(cluster.node(0), "Order|2", "new");
      assertThat(feed(cluster.node(0))).containsExactly("new");
    }

    String insert = "INSERT INTO %s.%s JSON ? DEFAULT UNSET USING TIMESTAMP " + epoch;
    CASSANDRA.session().execute(insert.formatted(keyspace, "events"), event);
    CASSANDRA.session().execute(insert.formatted(keyspace, "streams"), stream);
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      assertThat(feed(cluster.node(0))).containsExactly("old", "new");
    }
  }
}
