// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.it.fixtures.compat.FormerPekkoCalls;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which subscriptions leave a node that is cut off, although the cluster never removes it. */
@Tag("slow")
@Tag("feed")
class UnreachableNodeTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int INSTANCES = 4;

  private static final class WithoutEvents implements TransactionalFeedHandler {
    @Override
    public CompletionStage<Optional<String>> offset(int instance) {
      return completedFuture(Optional.empty());
    }

    @Override
    public CompletionStage<?> handle(FeedBatch batch) {
      throw new IllegalStateException("there are no events");
    }
  }

  /** One subscription on all nodes. The last node is the one that is cut off. */
  private record Everywhere(List<DurableSubscription> byNode) {
    List<Long> counts() {
      return byNode.stream()
          .map(one ->
              IntStream.range(0, INSTANCES).filter(SubscriptionProbes.of(one)::runsHere).count())
          .toList();
    }

    boolean isSpread() {
      return counts().stream().sorted().toList().equals(List.of(1L, 1L, 2L))
          && get(byNode.get(0).status()).instances().stream()
              .allMatch(instance -> instance.state() == InstanceStatus.State.RUNNING);
    }

    boolean hasLeftTheLastNode() {
      List<Long> counts = counts();
      return counts.get(0) + counts.get(1) == INSTANCES && counts.get(2) == 0;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyFencedAndConsentingHandlersMoveAndOnlyWithFailover(boolean hasFailover) {
    String settings =
        """
        pekko.remote.artery.advanced.test-mode = on
        pekko.cluster.failure-detector.acceptable-heartbeat-pause = 6 s
        pekko.cluster.split-brain-resolver.stable-after = 1 hour
        holdfast.subscription.heartbeat-interval = 1 s
        holdfast.event-store.failover = %s
        """
            .formatted(hasFailover ? "on" : "off");
    try (TestCluster cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 3, settings)) {
      List<Node> nodes = IntStream.range(0, 3).mapToObj(cluster::node).toList();
      Everywhere plain = start(nodes, node -> handling(node, named("plain")));
      Everywhere consenting =
          start(nodes, node -> handling(node, named("consenting").allowQuickTakeover()));
      Everywhere fenced =
          start(
              nodes,
              node -> named("fenced").startInTransactions(node.store(), 10, new WithoutEvents()));
      List<Everywhere> all = List.of(plain, consenting, fenced);
      List<Everywhere> moving = hasFailover ? List.of(consenting, fenced) : List.of();
      all.forEach(one -> await().until(one::isSpread));
      List<List<Long>> usual = all.stream().map(Everywhere::counts).toList();

      link(nodes, /* isUp= */ false);
      moving.forEach(one -> await().until(one::hasLeftTheLastNode));
      // Pekko's failure detector takes twice as long as a failover.
      await().until(() -> !Cluster.get(nodes.get(0).system()).state().getUnreachable().isEmpty());
      for (int i = 0; i < all.size(); i++) {
        if (moving.contains(all.get(i))) {
          assertThat(all.get(i).hasLeftTheLastNode()).as("the minority takes nothing").isTrue();
        } else {
          assertThat(all.get(i).counts()).isEqualTo(usual.get(i));
        }
      }

      link(nodes, /* isUp= */ true);
      await().until(() -> all.stream().map(Everywhere::counts).toList().equals(usual));
    }
  }

  private static DurableSubscriptionBuilder named(String name) {
    return DurableSubscription.named(name).instances(INSTANCES);
  }

  private static DurableSubscription handling(Node node, DurableSubscriptionBuilder builder) {
    return builder.start(node.store(), event -> completedFuture(event));
  }

  private static Everywhere start(List<Node> nodes, Function<Node, DurableSubscription> start) {
    List<DurableSubscription> started = nodes.stream().map(start).toList();
    started.forEach(one -> get(one.started()));
    return new Everywhere(started);
  }

  private static void link(List<Node> nodes, boolean isUp) {
    nodes.subList(0, 2).forEach(node -> FormerPekkoCalls.throttle(nodes.get(2), node, isUp));
  }
}
