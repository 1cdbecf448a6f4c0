// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.Tool;
import io.holdfast.cli.UnseenNodes;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A process that is frozen during a restore, which also empties the inbox of its writer. */
@Tag("slow")
@Tag("cli")
class FrozenOwnerTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  @Test
  void acknowledgesNothingWhenItWakes(@TempDir Path folder) throws Exception {
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      Node owner = nodes.startCurrent("holdfast.journal.feed = off");
      owner.run("ready", "append Order|1 Placed");
      String keyspace = nodes.tool().keyspace();
      UUID writer = only("SELECT writer_id FROM " + keyspace + ".store_lock").getUuid(0);

      owner.jvm().freeze();
      UnseenNodes.hide(CASSANDRA.session(), keyspace);
      Tool.Result prepared = nodes.tool().run("prepare-restore", "--yes");
      assertThat(prepared.code()).as(prepared.toString()).isEqualTo(ExitCode.FINE);
      assertThat(only("SELECT DISTINCT writer_id FROM " + keyspace + ".revocations").getUuid(0))
          .isEqualTo(writer);

      owner.jvm().resume();
      assertThat(owner.ask("append Order|1 Placed")).startsWith("failed");
      // It may notice the lock or the dropped tables first.
      assertThat(owner.ask("append Order|2 Placed")).contains("The node serves no requests");
    }
  }

  private static Row only(String query) {
    return assertThat(CASSANDRA.session().execute(query).all()).singleElement().actual();
  }
}
