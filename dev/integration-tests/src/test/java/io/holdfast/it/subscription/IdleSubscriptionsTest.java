// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.QueryLog;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The cost of subscriptions while nothing is appended. */
@Tag("slow")
@Tag("feed")
class IdleSubscriptionsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String SETTINGS =
      "\nholdfast.subscription { poll-interval = 200 ms, heartbeat-interval = 1 s }\n";

  private static long count(Predicate<String> query) {
    return QueryLog.QUERIES.stream().filter(query).count();
  }

  private static long writes(boolean isConditional) {
    return count(query ->
        query.startsWith("UPDATE")
            && query.contains(".subscription_instances ")
            && query.contains(" IF ") == isConditional);
  }

  /** Lets five heartbeat intervals pass. The node reads 20 definitions with one request. */
  private static void observe() {
    QueryLog.QUERIES.clear();
    await().until(() -> count(query -> query.contains(".subscriptions WHERE name IN")) >= 25);
  }

  @Test
  void writeForTheirNodeAndNotForEachInstance() {
    try (TestCluster cluster =
        TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, QueryLog.SETTING + SETTINGS)) {
      TestCluster.Node node = cluster.node(0);
      List<DurableSubscription> all =
          IntStream.range(0, 10)
              .mapToObj(i ->
                  get(
                      DurableSubscription.named("idle-" + i)
                          .instances(4)
                          .start(node.store(), CompletableFuture::completedFuture)
                          .started()))
              .toList();
      get(all.get(0).pause());

      await("no conditional writes")
          .until(() -> {
            observe();
            return writes(true) == 0;
          });
      long began = System.nanoTime();
      observe();
      long beats = writes(false);
      assertThat(writes(true)).isZero();
      assertThat(beats)
          .isBetween(1L, 2 * (Duration.ofNanos(System.nanoTime() - began).toSeconds() + 2));

      // Their own rows are older than three heartbeat intervals by now.
      for (DurableSubscription subscription : all) {
        State expected = subscription.equals(all.get(0)) ? State.PAUSED : State.RUNNING;
        await()
            .until(() ->
                get(subscription.status()).instances().stream()
                    .allMatch(instance -> instance.state() == expected));
      }
      assertThat(writes(true)).isZero();
    }
  }
}
