// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.test.Release;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A rollout to this build, or back to the latest release, has a mistake in its configuration. */
@Tag("slow")
@Tag("cli")
class WrongKeyspaceTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  @Test
  void eachReleaseRefusesANodeOfTheOther(@TempDir Path folder) throws Exception {
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      Node old = nodes.start(Release.latest()).run("ready", "append Order|1 Noted");
      assertRefused(nodes.startCurrent(anotherKeyspace()));

      Node current = nodes.startCurrent().run("ready", "append Order|2 Noted");
      old.stop();
      assertRefused(nodes.start(Release.latest(), anotherKeyspace()));
      current.run("append Order|1 Noted", "append Order|3 Noted");
    }
  }

  private static void assertRefused(Node wrong) throws InterruptedException {
    await().until(() -> wrong.ask("problems").contains("node-unfit"));
    assertThat(wrong.ask("append Order|1 Noted")).contains("differs from member", "keyspace");
    assertThat(wrong.ask("shards")).isEqualTo("0");
    wrong.stop();
  }

  private static String anotherKeyspace() {
    return "holdfast.cassandra.keyspace = " + CASSANDRA.newKeyspaceName();
  }
}
