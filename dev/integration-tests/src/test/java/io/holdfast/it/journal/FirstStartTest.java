// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
@Tag("store")
class FirstStartTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final String keyspace = CASSANDRA.newKeyspaceName();

  @Test
  void storesTheSettingsInParallelWhileItPreparesTheStatements() throws Exception {
    List<String> sent = new CopyOnWriteArrayList<>();
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint())) {
      gate.watch(request -> sent.add(request.cql()));
      gate.holdRequests(
          request -> request.cql().startsWith("INSERT INTO " + keyspace + ".settings"));
      try (JournalSystem journal = JournalSystem.start(CASSANDRA, keyspace, gate.settings())) {
        var written = journal.send(JournalSystem.atomic("a", 1, "1"));
        try {
          await().untilAsserted(() -> assertThat(gate.heldStatements()).hasSizeGreaterThan(1));
          await().until(this::hasPreparedForTheLastTable);
        } finally {
          gate.releaseAnswers();
        }
        assertThat(written.get().failure()).isNull();
      }
    }
    assertThat(sent)
        .anyMatch(cql -> cql.startsWith("CREATE TABLE") && cql.contains("replication: "));
  }

  private boolean hasPreparedForTheLastTable() {
    return CASSANDRA
        .session()
        .execute("SELECT query_string FROM system.prepared_statements")
        .all()
        .stream()
        .anyMatch(row -> row.getString(0).contains(keyspace + ".settings"));
  }
}
