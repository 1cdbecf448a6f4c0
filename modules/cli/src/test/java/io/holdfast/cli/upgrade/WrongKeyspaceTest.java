// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.test.Release;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The rollout that brings this build also has a mistake in its configuration. */
@Tag("slow")
@Tag("cli")
class WrongKeyspaceTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  /** A release writes its row when a member joins, and then every 20 s. */
  private static final Duration ONE_ATTEMPT = Duration.ofSeconds(20);

  @Test
  void onlyANodeOfTheSameStoreSharesTheStreamsOfARelease(@TempDir Path folder) throws Exception {
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      nodes.start(Release.latest()).run("ready", "append Order|1 Noted");
      Node wrong = nodes.startCurrent(anotherKeyspace());
      assertThat(wrong.ask("append Order|1 Noted")).contains("serves no requests", "keyspace");

      nodes.startCurrent().run("ready", "append Order|2 Noted", "append Order|3 Noted");
      assertThat(wrong.ask("shards")).isEqualTo("0");
      await().until(() -> wrong.ask("problems").contains("node-unfit"));
      assertThat(wrong.ask("append Order|1 Noted")).contains("differs from member", "keyspace");
    }
  }

  @Test
  void aReleaseWithAnotherStoreGetsNoShardAndNoAnswer(@TempDir Path folder) throws Exception {
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      Node current = nodes.startCurrent().run("ready");
      Node wrong = nodes.start(Release.latest(), anotherKeyspace()).run("ready");
      await().until(() -> current.ask("regions"), "2"::equals);
      for (int i = 0; i < 10; i++) {
        current.run("append Order|%s Noted".formatted(i));
      }
      assertThat(wrong.ask("shards")).isEqualTo("0");
      await().until(() -> wrong.ask("append Order|1 Noted").contains("does not list member"));
      await().until(() -> current.ask("problems").contains("stores-differ"));
      appendToAll(nodes, current, 20);
    }
  }

  @Test
  void aNodeBypassesUnlistedMembersThatAReleaseGivesShards(@TempDir Path folder) throws Exception {
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      Node oldest = nodes.start(Release.latest()).run("ready");
      Node wrong = nodes.start(Release.latest(), anotherKeyspace()).run("ready");
      await().until(() -> oldest.ask("regions"), "2"::equals);
      for (int i = 0; i < 10; i++) {
        oldest.ask("read Order|" + i);
      }
      assertThat(Integer.parseInt(wrong.ask("shards"))).isPositive();

      Node current = nodes.startCurrent();
      appendToAll(nodes, current, 10);
      appendToAll(nodes, current.run("ready"), 20);
      assertThat(current.ask("message Order|1")).contains("Unavailable", "does not list member");
      wrong.stop();
      appendToAll(nodes, current, 30);
    }
  }

  @Test
  void aReleaseThatCannotWriteItsRowStopsNoUpgradedNode(@TempDir Path folder) throws Exception {
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      Node oldest = nodes.start(Release.latest()).run("ready");
      Node unlisted = nodes.start(Release.latest()).run("ready");
      unlist(nodes, unlisted, Duration.ofDays(1));
      appendToAll(nodes, oldest, 10);

      Node current = nodes.startCurrent();
      appendToAll(nodes, current, 20);
      appendToAll(nodes, oldest, 30);
      appendToAll(nodes, current.run("ready"), 40);
    }
  }

  @Test
  void requestsWaitWithoutAnAlarmUntilAReleaseWritesItsRowAgain(@TempDir Path folder)
      throws Exception {
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      Node oldest = nodes.start(Release.latest()).run("ready");
      Node late = nodes.start(Release.latest()).run("ready");
      unlist(nodes, late, ONE_ATTEMPT);
      Node current = nodes.startCurrent().run("ready");
      await().until(() -> oldest.ask("regions"), "3"::equals);

      FutureTask<String> message = new FutureTask<>(() -> current.ask("message Cart|1"));
      new Thread(message).start();
      appendToAll(nodes, late, 10);
      await().until(message::isDone);
      assertThat(message.get()).isEqualTo("Version[version=0]");
      assertThat(Integer.parseInt(current.ask("shards"))).isPositive();
      assertThat(current.ask("problems")).doesNotContain("stores-differ", "node-unfit");
    }
  }

  @Test
  void aStartWaitsWithoutAnAlarmForTheRowOfTheOnlyMember(@TempDir Path folder) throws Exception {
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      unlist(nodes, nodes.start(Release.latest()).run("ready"), ONE_ATTEMPT);
      Node current = nodes.startCurrent().run("ready");
      appendToAll(nodes, current, 10);
      assertThat(current.ask("problems")).doesNotContain("stores-differ", "node-unfit");
    }
  }

  /** Deletes a node's row, and leaves its writes without effect for some time. */
  private static void unlist(Deployment nodes, Node node, Duration time) {
    String table = nodes.tool().keyspace() + ".nodes";
    String delete =
        "DELETE FROM %s USING TIMESTAMP %s WHERE node_id = ?"
            .formatted(table, Instant.now().plus(time).toEpochMilli() * 1_000);
    assertThat(CASSANDRA.session().execute("SELECT node_id, address FROM " + table).all())
        .filteredOn(row -> String.valueOf(row.getString(1)).startsWith(node.address() + "#"))
        .hasSize(1)
        .allSatisfy(row -> CASSANDRA.session().execute(delete, row.getUuid(0)));
  }

  /** Appends to ten streams, and counts the events in the right keyspace. */
  private static void appendToAll(Deployment nodes, Node node, int total)
      throws InterruptedException {
    for (int i = 0; i < 10; i++) {
      node.run("append Order|%s Noted".formatted(i));
    }
    String events = "SELECT seq_nr FROM %s.events".formatted(nodes.tool().keyspace());
    assertThat(CASSANDRA.session().execute(events).all()).hasSize(total);
  }

  private static String anotherKeyspace() {
    return "holdfast.cassandra.keyspace = " + CASSANDRA.newKeyspaceName();
  }
}
