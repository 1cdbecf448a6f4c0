// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Cassandra needs longer for the tables than {@code ready()} waits. */
@Tag("slow")
@Tag("store")
class SlowFirstStartTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  @Test
  void readyNamesTheTableThatIsBeingCreatedAndCompletesAfterIt() throws IOException {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint())) {
      gate.holdRequests(request -> request.cql().startsWith("CREATE TABLE"));
      try (TestCluster cluster =
          TestCluster.start(CASSANDRA, CASSANDRA.newKeyspaceName(), 1, gate.settings())) {
        EventStore store = cluster.store(0);
        EventStore impatient = store.withTimeout(Duration.ofMillis(100));
        await().until(() -> gate.heldAnswers() > 0);
        assertThat(failure(impatient.ready(), UnavailableException.class))
            .hasMessageContaining("CREATE TABLE");

        var ready = store.ready();
        gate.releaseAnswers();

        get(ready);
      }
    }
  }
}
