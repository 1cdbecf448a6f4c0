// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.test.Release;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces the nodes of the latest release by those of this build, and back, one after the other.
 * Each node appends to all streams meanwhile, and takes part in a durable subscription.
 */
class RollingUpgradeTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final int NODES = 2;
  private static final int APPENDS_PER_STEP = 100;

  private final Deque<Node> running = new ArrayDeque<>();

  @Test
  @Tag("released")
  void losesAndDoublesNothing(@TempDir Path folder) throws Exception {
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      for (int i = 0; i < NODES; i++) {
        add(nodes.start(Release.latest()));
      }
      assertDone(nodes.tool().run("schema", "migrate", "--yes"));
      for (int i = 0; i < NODES; i++) {
        add(nodes.startCurrent("holdfast.cassandra.schema.create = off"));
        removeOldest(nodes);
      }
      for (int i = 0; i < NODES; i++) {
        add(nodes.start(Release.latest()));
        removeOldest(nodes);
      }
      for (Node node : running) {
        node.run("rest");
      }
      assertHistory(nodes, running.element());
      assertDone(nodes.tool().run("verify"));
    }
  }

  private static void assertDone(Tool.Result result) {
    assertThat(result.code()).as(result.toString()).isEqualTo(ExitCode.FINE);
  }

  private void add(Node node) throws InterruptedException {
    running.add(node.run("ready", "subscribe", "load"));
    await().until(() -> node.ask("shards"), shards -> shards.matches("[1-9][0-9]*"));
    awaitAppends();
  }

  private void removeOldest(Deployment nodes) throws InterruptedException {
    running.remove().stop();
    awaitAppends();
    awaitHandled(nodes, nodes.reported("stored"));
  }

  private void awaitAppends() {
    for (Node node : running) {
      int before = node.reported("stored").size();
      await().until(() -> node.reported("stored").size() >= before + APPENDS_PER_STEP);
    }
  }

  private static void awaitHandled(Deployment nodes, List<String> events) {
    await()
        .pollInterval(Duration.ofMillis(500))
        .until(() -> without(events, nodes.reported("handled")).size(), left -> left == 0);
  }

  private static void assertHistory(Deployment nodes, Node reader) throws InterruptedException {
    List<String> acknowledged = nodes.reported("stored");
    awaitHandled(nodes, acknowledged);
    List<String> handled = nodes.reported("handled");
    System.out.printf(
        "%s acknowledged, %s refused, %s handled%n",
        acknowledged.size(), nodes.reported("refused").size(), handled.size());
    assertThat(nodes.reported("unknown")).as("appends without a definite answer").isEmpty();

    List<String> feed = List.of(reader.ask("feed").split(",", -1));
    List<String> stored = new ArrayList<>();
    for (int i = 0; i < NodeProgram.STREAMS; i++) {
      String stream = "Load|" + i;
      List<String> events = List.of(reader.ask("read " + stream).split(",", -1));
      assertThat(feed.stream().filter(event -> event.startsWith(stream + "/")).toList())
          .as("feed of %s", stream)
          .isEqualTo(events);
      stored.addAll(events);
    }
    assertThat(without(acknowledged, stored)).as("lost").isEmpty();
    assertThat(without(stored, acknowledged)).as("stored twice, or after a refusal").isEmpty();
    assertThat(without(handled, stored)).as("handled, but not stored").isEmpty();
    assertThat(reader.ask("parked")).isEqualTo("0");
  }

  private static Set<String> without(List<String> all, List<String> others) {
    Set<String> rest = new HashSet<>(all);
    others.forEach(rest::remove);
    return rest;
  }
}
