// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How the readers of a node learn of events that other nodes of the cluster have written. */
@Tag("slow")
@Tag("feed")
class FeedHintsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** An event of a stream. Twenty streams are on all nodes. */
  record Noted(int number) {}

  private static final int STREAMS = 20;

  private final List<String> stored = new ArrayList<>();
  private final List<List<String>> followed = new ArrayList<>();

  private static TestCluster start(String settings) {
    return TestCluster.start(
        CASSANDRA,
        KEYSPACES.empty(),
        2,
        settings,
        builder -> builder.serializer(JsonEventSerializer.of(Noted.class)));
  }

  private void follow(TestCluster.Node node) {
    List<String> events = new CopyOnWriteArrayList<>();
    followed.add(events);
    node.store()
        .subscribeAll(FeedFilter.all(), FeedOffset.beginning())
        .map(item -> item.event().streamId() + ":" + item.event().version())
        .runForeach(events::add, node.system());
  }

  private void appendToAll(TestCluster cluster, int version) {
    for (int i = 0; i < STREAMS; i++) {
      String stream = "Note|" + i;
      get(cluster.store(0).append(AppendEventInput.of(stream, new Noted(version))));
      stored.add(stream + ":" + version);
    }
    await()
        .untilAsserted(() ->
            assertThat(followed)
                .allSatisfy(
                    events -> assertThat(events).containsExactlyInAnyOrderElementsOf(stored)));
  }

  @Test
  @Tag("essential")
  void eventsOfOtherNodesComeWithoutPolling() {
    try (TestCluster cluster = start("holdfast.feed.poll-interval = 10 h")) {
      follow(cluster.node(0));
      follow(cluster.node(1));
      appendToAll(cluster, 1);
      appendToAll(cluster, 2);
      follow(cluster.addNode());
      appendToAll(cluster, 3);
    }
  }

  @Test
  void pollingFindsEventsWhoseHintsAreLost() {
    try (TestCluster cluster = start("")) {
      follow(cluster.node(0));
      follow(cluster.node(1));
      appendToAll(cluster, 1);
      for (int i = 0; i < 2; i++) {
        ActorRef hints =
            get(
                cluster
                    .node(i)
                    .system()
                    .classicSystem()
                    .actorSelection("/system/holdfast.journal/hints")
                    .resolveOne(Patience.LIMIT));
        get(Patterns.gracefulStop(hints, Patience.LIMIT));
      }
      appendToAll(cluster, 2);
      appendToAll(cluster, 3);
    }
  }
}
