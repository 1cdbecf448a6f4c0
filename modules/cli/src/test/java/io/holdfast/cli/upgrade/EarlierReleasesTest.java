// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Tool;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.test.Release;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The schema version, with real nodes of the releases that do not register theirs. Cassandra has no
 * other clients.
 */
@Tag("exhaustive")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EarlierReleasesTest {
  private static final String OWN_CLUSTER = "pekko.cluster.seed-nodes = [${self}]";
  private static final Release LAST_UNREGISTERED = new Release("1908ca47");

  private final EmbeddedCassandra cassandra =
      EmbeddedCassandra.builder().heap("768m").disposable().start();

  @AfterAll
  void stopCassandra() {
    cassandra.close();
  }

  static List<Release> releases() {
    return List.of(new Release("7cf624b5"), LAST_UNREGISTERED);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void anIdleNodeKeepsTheVersion(Release release, @TempDir Path folder) throws Exception {
    try (Deployment nodes = new Deployment(cassandra.contactPoint(), folder)) {
      Node old = nodes.start(release).run("ready");
      nodes.migrate();
      String alone = nodes.migrate();
      assertThat(nodes.hasLatestVersion()).isFalse();
      assertThat(alone).contains("an idle node of an earlier build");

      nodes.startCurrent().run("ready");
      assertThat(nodes.migrate()).contains("member " + old.address());
      assertThat(nodes.hasLatestVersion()).isFalse();

      old.stop();
      String replaced = nodes.migrate();
      assertThat(nodes.hasLatestVersion()).as(replaced).isTrue();
    }
  }

  @Test
  void anIdleNodeInAnotherClusterKeepsTheVersionButAnotherClientDoesNot(@TempDir Path folder)
      throws Exception {
    try (Deployment nodes = new Deployment(cassandra.contactPoint(), folder)) {
      Node old = nodes.start(LAST_UNREGISTERED).run("ready");
      nodes.startCurrent(OWN_CLUSTER).run("ready");
      assertThat(nodes.migrate()).contains("an idle node of an earlier build");
      assertThat(nodes.hasLatestVersion()).isFalse();

      old.stop();
      try (KeyspaceReader otherClient = nodes.tool().open()) {
        assertThat(otherClient.settings()).isNotEmpty();
        String replaced = nodes.migrate();
        assertThat(nodes.hasLatestVersion()).as(replaced).isTrue();
      }
    }
  }

  @Test
  void aWriterInAnotherClusterKeepsTheVersion(@TempDir Path folder) throws Exception {
    try (Deployment nodes = new Deployment(cassandra.contactPoint(), folder)) {
      Node old = nodes.start(LAST_UNREGISTERED).run("ready", "append Order|1 Placed");
      Node current = nodes.startCurrent(OWN_CLUSTER).run("ready", "append Order|2 Placed");
      String held = nodes.migrate();
      assertThat(nodes.hasLatestVersion()).isFalse();
      assertThat(held).contains("writer 1 at " + old.address()).doesNotContain(current.address());

      old.stop();
      current.stop();
      String allStopped = nodes.migrate();
      assertThat(nodes.hasLatestVersion()).as(allStopped).isTrue();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aRefusedNodeHostsNothing(Release release, @TempDir Path folder) throws Exception {
    try (Deployment nodes = new Deployment(cassandra.contactPoint(), folder)) {
      Node current = nodes.startCurrent("holdfast.event-store.failover = off").run("ready");
      Node refused = nodes.start(release);
      assertThat(refused.ask("ready")).contains("schema version " + Schema.VERSION);
      await().until(() -> current.ask("regions"), "2"::equals);
      for (int i = 0; i < 20; i++) {
        current.run("append Order|" + i + " Placed");
      }
      assertThat(refused.ask("shards")).isEqualTo("0");
    }
  }

  @Test
  void subscriptionsLeaveTheWayBackOpen(@TempDir Path folder) throws Exception {
    Release release = new Release("7cf624b5");
    String hasty = "holdfast.subscription { checkpoint-events = 1, max-attempts = 1 }";
    try (Deployment nodes = new Deployment(cassandra.contactPoint(), folder)) {
      nodes.start(release).run("ready", "append Order|1 Placed", "append Order|1 Pair").stop();
      Node current = nodes.startCurrent(hasty).run("ready", "subscribe");
      // The first part of the pair is parked, and the handler never finishes the second.
      await().until(() -> current.reported("type").contains("Slow"));
      Node joined = nodes.start(release).run("ready");
      for (int i = 0; i < 4; i++) {
        assertThat(current.ask("read Empty|" + i)).isEmpty();
      }
      await().until(() -> Integer.parseInt(joined.ask("shards")) > 0);
      Tool.Result rescaled =
          nodes.tool().run("subscriptions", "rescale", "all", "--instances", "4", "--yes");
      current.kill();
      joined.kill();

      Node old = nodes.start(release, hasty).run("ready", "subscribe");
      assertThat(old.ask("parked")).matches("[12]");
      await().until(() -> old.reported("type").contains("Slow"));
      assertThat(old.reported("type")).doesNotContain("Placed");
      assertThat(rescaled.err()).contains("schema version 7", "holdfast schema migrate");
    }
  }
}
