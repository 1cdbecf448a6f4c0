// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.Serializable;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshot;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotFailed;
import org.apache.pekko.persistence.SnapshotProtocol.LoadSnapshotResult;
import org.apache.pekko.persistence.SnapshotProtocol.SaveSnapshot;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The failures of some actors do not open a circuit breaker for the others. */
class SnapshotFailuresTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** More than a breaker tolerates in a row. */
  private static final int FAILURES = 110;

  private record Unbound() {}

  private record OnlyForJava() implements Serializable {}

  @Test
  void unreadableSnapshotsStopOnlyTheirActors() {
    String keyspace = KEYSPACES.empty();
    try (JournalSystem before =
        JournalSystem.start(CASSANDRA, keyspace, "pekko.actor.allow-java-serialization = on")) {
      assertThat(ask(before, save("old", new OnlyForJava())))
          .isInstanceOf(SaveSnapshotSuccess.class);
    }
    try (JournalSystem node = JournalSystem.start(CASSANDRA, keyspace, "")) {
      for (int i = 0; i < FAILURES; i++) {
        assertThat(ask(node, load("old")))
            .isInstanceOfSatisfying(
                LoadSnapshotFailed.class,
                failed -> assertThat(failed.cause()).hasMessageContaining("'old' at 1"));
      }
      assertThat(ask(node, load("new"))).isInstanceOf(LoadSnapshotResult.class);
    }
  }

  @Test
  void statesWithoutASerializerFailOnlyTheirSnapshots() {
    try (JournalSystem node = JournalSystem.start(CASSANDRA, KEYSPACES.empty(), "")) {
      for (int i = 0; i < FAILURES; i++) {
        Object state = i % 2 == 0 ? new Unbound() : new OnlyForJava();
        assertThat(ask(node, save("busy", state)))
            .isInstanceOfSatisfying(
                SaveSnapshotFailure.class,
                failed ->
                    assertThat(failed.cause()).hasMessageContaining(state.getClass().getName()));
      }
      assertThat(ask(node, load("new"))).isInstanceOf(LoadSnapshotResult.class);
      assertThat(ask(node, save("new", new TestEvent("state"))))
          .isInstanceOf(SaveSnapshotSuccess.class);
    }
  }

  @Test
  void invalidIdsFailOnlyTheirRecoveries() {
    try (JournalSystem node = JournalSystem.start(CASSANDRA, KEYSPACES.empty(), "")) {
      for (int i = 0; i < FAILURES; i++) {
        assertThat(node.recoveryFailure("x".repeat(40_000)))
            .isInstanceOf(IllegalArgumentException.class);
      }
      assertThat(node.replay("new").highestSequenceNr()).isZero();
    }
  }

  private static Object save(String id, Object state) {
    return new SaveSnapshot(SnapshotMetadata.apply(id, 1, 0), state);
  }

  private static Object load(String id) {
    return new LoadSnapshot(id, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE);
  }

  private static Object ask(JournalSystem node, Object request) {
    ActorRef store =
        Persistence.get(node.system())
            .snapshotStoreFor("holdfast.snapshot-store", ConfigFactory.empty());
    TestKit probe = new TestKit(node.system());
    store.tell(request, probe.getRef());
    return probe.receiveOne(Patience.LIMIT);
  }
}
