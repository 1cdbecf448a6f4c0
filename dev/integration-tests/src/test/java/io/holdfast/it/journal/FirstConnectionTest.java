// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TextActor;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A first connection that takes longer than requests wait for it. */
class FirstConnectionTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  @ParameterizedTest
  @ValueSource(strings = {"holdfast.snapshot-store", "pekko.persistence.no-snapshot-store"})
  void theFirstActorsWait(String snapshots) {
    CompletableFuture<Void> opened = new CompletableFuture<>();
    try (TcpRelay relay =
            TcpRelay.start(
                CASSANDRA.contactPoint(),
                () -> {
                  get(opened);
                  return TcpRelay.Connection.plain();
                });
        JournalSystem journal =
            JournalSystem.start(
                CASSANDRA,
                KEYSPACES.empty(),
                """
                datastax-java-driver.basic.contact-points = ["127.0.0.1:%s"]
                holdfast.cassandra.connect { timeout = 1 s, recovery-timeout = 4 minutes }
                pekko.persistence.snapshot-store.plugin = "%s"
                """
                    .formatted(relay.port(), snapshots))) {
      List<CompletableFuture<Long>> written = new ArrayList<>();
      for (String id : List.of("a", "b", "c")) {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        Adapter.spawn(journal.system(), TextActor.create(id), id)
            .tell(new TextActor.Append(List.of("first"), answer));
        written.add(answer);
      }
      DurableStateStore<?> states =
          DurableStateStoreRegistry.get(journal.system())
              .getDurableStateStoreFor(DurableStateStore.class, "holdfast.durable-state-store");
      var state = states.getObject("d");

      failure(CassandraStorage.of(journal.system(), "holdfast").connect(), StorageException.class);
      opened.complete(null);

      assertThat(written).map(answer -> get(answer)).containsExactly(1L, 1L, 1L);
      assertThat(get(state).revision()).isZero();
    }
  }

  @Test
  void forgetsTheSilenceWhenCassandraAnswers() throws IOException {
    CompletableFuture<Void> opened = new CompletableFuture<>();
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        TcpRelay relay =
            TcpRelay.start(
                gate.address(),
                () -> {
                  get(opened);
                  return TcpRelay.Connection.plain();
                });
        TestCluster cluster =
            TestCluster.start(
                CASSANDRA,
                KEYSPACES.empty(),
                gate.settings()
                    + """
                    datastax-java-driver.basic.contact-points = ["127.0.0.1:%s"]
                    holdfast.cassandra.connect.timeout = 200 ms
                    """
                        .formatted(relay.port()))) {
      EventStore store = cluster.store(0);
      assertThat(failure(store.readStream("a"), UnavailableException.class))
          .hasMessageContaining("contact-points");
      gate.holdAnswers(request -> request.cql().startsWith("SELECT table_name, column_name"));
      opened.complete(null);
      await().until(() -> gate.heldAnswers() > 0);

      var read = store.readStream("a");
      Throwable late =
          failure(store.withTimeout(Duration.ofMillis(200)).ready(), UnavailableException.class);
      gate.releaseAnswers();

      assertThat(get(read).events()).isEmpty();
      assertThat(late)
          .hasMessageContaining("waits for the answer to 'SELECT table_name, column_name")
          .hasMessageNotContaining("contact-points");
    }
  }
}
