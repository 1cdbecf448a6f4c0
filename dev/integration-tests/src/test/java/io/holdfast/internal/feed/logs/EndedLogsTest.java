// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.testkit.CassandraExtension;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The logs of ended nodes in the memory of those that read the feed. */
@Tag("slow")
@Tag("feed")
class EndedLogsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** Otherwise the memory of a node would grow with each start of another one. */
  @Test
  void areForgotten() {
    String keyspace = KEYSPACES.empty();
    try (JournalSystem reading = JournalSystem.start(CASSANDRA, keyspace, "")) {
      LogCache logs = HintedLogsTest.logs(reading);
      logs.listen(HintedLogsTest.READER, Lanes.ALL);
      UUID writer;
      try (JournalSystem ended = JournalSystem.start(CASSANDRA, keyspace, "")) {
        ended.store("a", 1, "x");
        writer = get(logs.readWriters()).get(1).id();
        assertThat(get(logs.read(writer, 1, false))).isNotEmpty();
        assertThat(logs.latest(writer, 1)).isPresent();
      }
      await()
          .until(() -> {
            get(logs.readWriters());
            return logs.latest(writer, 1).isEmpty();
          });
    }
  }
}
