// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.testkit.CassandraExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class CandidatesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** Such a node fails on a row that has candidates and no writer yet. */
  @Test
  void aWriterIsNoCandidateWhileNodesOfSchemaVersionTwoMayRun() {
    String keyspace = KEYSPACES.empty();
    try (JournalSystem journal = JournalSystem.start(CASSANDRA, keyspace, "")) {
      journal.store("first", 1, "event");
    }
    setVersion(keyspace, Schema.CLAIMING_VERSION);
    try (JournalSystem journal = JournalSystem.start(CASSANDRA, keyspace, "")) {
      journal.store("second", 1, "event");
    } finally {
      setVersion(keyspace, Schema.VERSION);
    }

    assertThat(
            CASSANDRA
                .session()
                .execute(
                    "SELECT candidates FROM %s.writers WHERE bucket = 0 AND number >= 1"
                        .formatted(keyspace))
                .all())
        .extracting(row -> row.isNull(0))
        .containsExactly(false, true);
  }

  private static void setVersion(String keyspace, int version) {
    CASSANDRA
        .session()
        .execute(
            "UPDATE %s.settings SET value = '%s' WHERE name = 'schema-version' IF EXISTS"
                .formatted(keyspace, version));
  }
}
