// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.test.Release;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The rollout that brings this build also has a mistake in its configuration. */
@Tag("slow")
@Tag("cli")
class WrongKeyspaceTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  @Test
  void onlyANodeOfTheSameStoreSharesTheStreamsOfARelease(@TempDir Path folder) throws Exception {
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      nodes.start(Release.latest()).run("ready", "append Order|1 Noted");
      Node wrong = nodes.startCurrent(anotherKeyspace());
      assertThat(wrong.ask("append Order|1 Noted")).contains("differs from member", "keyspace");

      nodes.startCurrent().run("ready", "append Order|2 Noted", "append Order|3 Noted");
      assertThat(wrong.ask("shards")).isEqualTo("0");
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
    }
  }

  @Test
  void aNodeOnlyHostsWhileAReleaseMayGiveShardsToAnotherStore(@TempDir Path folder)
      throws Exception {
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      Node oldest = nodes.start(Release.latest()).run("ready");
      Node wrong = nodes.start(Release.latest(), anotherKeyspace()).run("ready");
      Node current = nodes.startCurrent();
      assertThat(current.ask("append Order|1 Noted"))
          .contains("does not list member", wrong.address());
      await()
          .until(
              () -> {
                oldest.run("append Order|%s Noted".formatted(UUID.randomUUID()));
                return Integer.parseInt(current.ask("shards")) > 0;
              });

      wrong.stop();
      await().until(() -> current.ask("append Order|1 Noted"), "done"::equals);
    }
  }

  private static String anotherKeyspace() {
    return "holdfast.cassandra.keyspace = " + CASSANDRA.newKeyspaceName();
  }
}
