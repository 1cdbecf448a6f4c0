// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.testkit.CassandraExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The setting {@code schema.replication} need not be the one that has created the keyspace. */
@Tag("slow")
@Tag("store")
class ExistingReplicationTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  @ParameterizedTest
  @ValueSource(strings = {"'replication_factor': '1'", "'replication_factor': '2', 'DC': '1'"})
  void opensAKeyspaceThatWasCreatedWithAFactor(String options) {
    String keyspace = CASSANDRA.newKeyspaceName();
    String datacenter = CASSANDRA.localDatacenter();
    CASSANDRA
        .session()
        .execute(
            "CREATE KEYSPACE %s WITH replication = {'class': 'NetworkTopologyStrategy', %s}"
                .formatted(keyspace, options.replace("DC", datacenter)));
    try (JournalSystem journal = JournalSystem.start(CASSANDRA, keyspace, "")) {
      journal.store("a", 1, "first");
    }
    String named =
        "holdfast.cassandra.schema.replication { class = NetworkTopologyStrategy, %s = 1 }"
            .formatted(datacenter);
    try (JournalSystem journal = JournalSystem.start(CASSANDRA, keyspace, named)) {
      assertThat(journal.replay("a").sequenceNrs()).containsExactly(1L);
      journal.store("a", 2, "second");
    }
  }
}
