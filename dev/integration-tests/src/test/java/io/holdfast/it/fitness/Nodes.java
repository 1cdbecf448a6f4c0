// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fitness;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.it.fixtures.HostedStreams;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.journal.HoldfastHealthCheck;
import java.util.List;
import java.util.stream.IntStream;

/** Calls to a node, and its health. */
final class Nodes {
  /** Streams of ten shards. */
  static final List<String> STREAMS = IntStream.range(0, 10).mapToObj(i -> "Order|" + i).toList();

  /** Lets a plain journal join a cluster. */
  static final String CLUSTERED =
      """
      pekko.actor.provider = cluster
      pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      pekko.cluster.jmx.multi-mbeans-in-same-jvm = on
      """;

  private Nodes() {}

  static AppendBatchInput batch(String stream) {
    return AppendBatchInput.of(stream, List.of(NewEvent.of("Noted", "text")));
  }

  static AppendOutcome append(Node node, String stream) {
    return get(node.store().tryAppend(batch(stream)));
  }

  static void appendToAll(Node node, long version) {
    for (String stream : STREAMS) {
      assertThat(append(node, stream).orThrow().currentVersion()).as(stream).isEqualTo(version);
    }
  }

  static List<String> hosted(Node node) {
    return get(HostedStreams.of(node.system()));
  }

  static HoldfastHealthCheck health(Node node) {
    return new HoldfastHealthCheck(node.system().classicSystem());
  }

  static void awaitProblem(Node node, String problem, String... texts) {
    await()
        .untilAsserted(
            () -> assertThat(health(node).recentProblems().get(problem)).contains(texts));
  }

  /** The node refuses an append, and its health says why. */
  static void assertUnfit(Node node, String... reasons) {
    assertThat(append(node, STREAMS.get(0)).failure().orElse(null))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContainingAll(reasons);
    assertThat(get(health(node).problem()).orElse("ready")).contains(reasons);
    awaitProblem(node, "node-unfit", reasons);
  }

  /** The node refuses this stream, and an alert names it. The node stays ready. */
  static void assertRefuses(Node node, String stream) {
    awaitProblem(node, "events-missing", stream);
    assertThat(append(node, stream).failure().orElse(null))
        .isInstanceOf(DamagedDataException.class)
        .hasMessageContainingAll(stream, "holdfast stream accept-loss");
    failure(node.store().getStreamVersion(stream), UnavailableException.class);
    failure(node.store().deleteStream(stream, ExpectedVersion.any()), UnavailableException.class);
    assertThat(get(health(node).problem())).isEmpty();
    assertThat(health(node).recentProblems()).doesNotContainKey("node-unfit");
  }

  static void assertNoAlarm(Node node) {
    assertThat(health(node).recentProblems())
        .doesNotContainKeys("node-unfit", "schema-unsafe", "stores-differ", "events-missing");
  }

  /** Deletes the rows of the running nodes so that no renewal brings them back. */
  static void unlist(CqlSession session, String keyspace) {
    String delete =
        "DELETE FROM %s.nodes USING TIMESTAMP %s WHERE node_id = ?"
            .formatted(keyspace, Long.MAX_VALUE - 1);
    assertThat(session.execute("SELECT node_id FROM %s.nodes".formatted(keyspace)).all())
        .isNotEmpty()
        .allSatisfy(row -> session.execute(delete, row.getUuid(0)));
  }
}
