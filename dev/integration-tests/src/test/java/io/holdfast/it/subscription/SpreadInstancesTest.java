// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.QueryLog;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.Persistence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Small forms of the counts for subscriptions in {@code ./benchmark scale}. */
@Tag("slow")
@Tag("feed")
class SpreadInstancesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int INSTANCES = 32;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private static long reads(String table) {
    return QueryLog.QUERIES.stream()
        .filter(query -> query.startsWith("SELECT") && query.contains("." + table + " "))
        .count();
  }

  @Test
  void idleNodesReadAlmostNoLogsAndAStatusReadsThemOnceForAllInstances() {
    String keyspace = KEYSPACES.empty();
    try (TestCluster cluster =
        TestCluster.start(
            CASSANDRA,
            keyspace,
            2,
            QueryLog.SETTING
                + "\nholdfast.advanced.feed.hinted-poll-interval = "
                + POLL_INTERVAL.toMillis())) {
      DurableSubscription spread = startOnBothNodes(cluster);
      await("rows that are stored by lane")
          .until(() -> {
            IntStream.range(0, 20)
                .forEach(i ->
                    get(
                        cluster
                            .store(0)
                            .append(AppendEventInput.of("s-" + i * 37, "Noted", "text"))));
            return CASSANDRA
                .session()
                .execute("SELECT lane_header FROM " + keyspace + ".commit_log")
                .all()
                .stream()
                .anyMatch(row -> !row.isNull(0));
          });
      get(spread.awaitCaughtUp(Patience.LIMIT));
      CassandraStorage storage = new CassandraStorage(cluster.node(0).system());
      await("idle logs")
          .until(() ->
              get(storage.readWriters(1)).stream()
                  .allMatch(writer -> writer.isIdleAt(get(storage.readLogEnd(writer.id())))));
      await("stored offsets")
          .until(() ->
              get(spread.status()).instances().stream()
                  .allMatch(instance -> instance.lag().events() == 0));

      QueryLog.QUERIES.clear();
      await().until(() -> reads("writers") >= 40);
      assertThat(reads("commit_log")).as("during 40 polls").isLessThan(10);

      long begin = System.nanoTime();
      QueryLog.QUERIES.clear();
      get(spread.status());
      long reads = reads("commit_log") + reads("writers");
      // Both nodes go on polling the list of writers, however long the status takes.
      long mostPolls = 2 * Duration.ofNanos(System.nanoTime() - begin).dividedBy(POLL_INTERVAL);
      assertThat(reads - mostPolls).as("for one status").isLessThan(3L * INSTANCES);
    }
  }

  /**
   * The first node begins with all instances, and gives up only the second one's share. So none
   * moves once the second runs half of them.
   */
  private static DurableSubscription startOnBothNodes(TestCluster cluster) {
    DurableSubscription first = start(cluster.node(0), ConcurrentHashMap.newKeySet());
    await()
        .until(() ->
            get(first.status()).instances().stream()
                .allMatch(instance -> instance.state() == InstanceStatus.State.RUNNING));
    Persistence persistence = Persistence.get(cluster.node(0).system().classicSystem());
    Map<Integer, String> streamOfInstance = new HashMap<>();
    for (int i = 0; streamOfInstance.size() < INSTANCES; i++) {
      String stream = "probe-" + i;
      streamOfInstance.put(
          persistence.sliceForPersistenceId(stream) * INSTANCES / persistence.numberOfSlices(),
          stream);
    }
    Set<String> moved = ConcurrentHashMap.newKeySet();
    start(cluster.node(1), moved);
    await("stable placement")
        .pollInterval(POLL_INTERVAL)
        .until(() -> {
          streamOfInstance
              .values()
              .forEach(stream ->
                  get(cluster.store(0).append(AppendEventInput.of(stream, "Noted", "text"))));
          return moved.size() == INSTANCES / 2;
        });
    return first;
  }

  private static DurableSubscription start(TestCluster.Node node, Set<String> handledStreams) {
    return get(
        DurableSubscription.named("spread")
            .instances(INSTANCES)
            .start(
                node.store(),
                item ->
                    CompletableFuture.completedFuture(handledStreams.add(item.event().streamId())))
            .started());
  }
}
