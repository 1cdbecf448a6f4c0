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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Small forms of the counts for subscriptions in {@code ./benchmark scale}. */
@Tag("slow")
class SpreadInstancesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int INSTANCES = 32;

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
            QueryLog.SETTING + "\nholdfast.advanced.feed.hinted-poll-interval = 100 ms")) {
      List<DurableSubscription> started =
          Stream.of(cluster.node(0), cluster.node(1))
              .map(
                  node ->
                      DurableSubscription.named("spread")
                          .instances(INSTANCES)
                          .start(node.system(), node.store(), CompletableFuture::completedFuture))
              .toList();
      await("rows that are stored by lane")
          .until(
              () -> {
                IntStream.range(0, 20)
                    .forEach(
                        i ->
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
      get(started.get(0).awaitCaughtUp(Patience.LIMIT));
      CassandraStorage storage = new CassandraStorage(cluster.node(0).system());
      await()
          .until(
              () -> get(storage.readWriters(1)).stream().allMatch(writer -> writer.idleAt() > 0));

      await()
          .until(
              () ->
                  get(started.get(0).status()).instances().stream()
                      .allMatch(instance -> instance.state() == InstanceStatus.State.RUNNING));

      // Instances that still move, and polls during a slow status, can only add to the counts.
      await()
          .untilAsserted(
              () -> {
                QueryLog.QUERIES.clear();
                await().until(() -> reads("writers") >= 40);
                assertThat(reads("commit_log")).as("during 40 polls").isLessThan(10);
              });
      await()
          .untilAsserted(
              () -> {
                QueryLog.QUERIES.clear();
                get(started.get(0).status());
                assertThat(reads("commit_log") + reads("writers")).isLessThan(3L * INSTANCES);
              });
    }
  }
}
