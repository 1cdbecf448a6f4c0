// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.get;
import static io.holdfast.it.journal.Diary.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.journal.ReplicatedClustersTest.Labels;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Set;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.typed.serialization.ReplicatedEventSourcingSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Metadata of events and snapshots that its serializer cannot read. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UnreadableMetadataTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private final String keyspace = KEYSPACES.empty();
  private JournalSystem node;

  /** Pekko's serializer for replicas after a rollback: it does not know the stored manifests. */
  public static final class RolledBack extends SerializerWithStringManifest {
    private final ReplicatedEventSourcingSerializer real;

    public RolledBack(ExtendedActorSystem system) {
      this.real = new ReplicatedEventSourcingSerializer(system);
    }

    @Override
    public int identifier() {
      return real.identifier();
    }

    @Override
    public String manifest(Object object) {
      return real.manifest(object) + "2";
    }

    @Override
    public byte[] toBinary(Object object) {
      return real.toBinary(object);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      return real.fromBinary(bytes, manifest);
    }
  }

  @BeforeAll
  void start() {
    node =
        JournalSystem.start(
            CASSANDRA,
            keyspace,
            "pekko.actor.serializers.replicated-event-sourcing = \"%s\""
                .formatted(RolledBack.class.getName()));
  }

  @AfterAll
  void stop() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {TestEvent.UNLINKED, TestEvent.NEWER})
  void isLeftOutIfItsClassOrManifestIsUnknown(String id) {
    persist(id, new Tagged("a", Set.of(Diary.TAG)), new TestEvent(id));
    assertThat(run(node, id)).isEqualTo("a at 1");
    assertThat(Diary.inFeed(node, id)).isEqualTo("a");

    save(id, 1, new TestEvent(id));
    assertThat(run(node, id)).isEqualTo("saved at 1");
  }

  @Test
  void anotherFailureFailsTheEvent() {
    persist("event", "a", new TestEvent(TestEvent.OFFLINE));

    assertUnreadable("event", "the service is offline");
  }

  @Test
  void anotherFailureMakesTheSnapshotUnreadable() {
    run(node, "snapshot", new Diary.Write("a"), new Diary.Save(), new Diary.Write("b"));
    save("snapshot", 2, new TestEvent(TestEvent.OFFLINE));

    assertThat(run(node, "snapshot")).isEqualTo("ab at 2");
  }

  @Test
  void aReplicaNeverLosesIt() {
    ActorRef<Labels.Command> replica =
        Adapter.spawnAnonymous(node.system(), Labels.create("1", "east"));
    get(
        AskPattern.<Labels.Command, Done>ask(
            replica,
            replyTo -> new Labels.Add("a", replyTo),
            Patience.LIMIT,
            Adapter.toTyped(node.system()).scheduler()));
    node.system().stop(Adapter.toClassic(replica));

    assertUnreadable("Labels|1|east", "replicated event sourcing");
  }

  private void assertUnreadable(String id, String reason) {
    assertThatThrownBy(() -> run(node, id)).hasMessageContainingAll(id, "its metadata", reason);
    assertThatThrownBy(() ->
            get(Diary.queries(node).currentEventsByPersistenceId(id, 1, 1).run(node.system())))
        .hasMessageContainingAll(id, "its metadata", reason);
  }

  private void persist(String id, Object event, Object metadata) {
    node.replay(id);
    assertThat(
            node.write(
                    JournalSystem.atomic(
                        List.of(JournalSystem.event(id, 1, event).withMetadata(metadata))))
                .stored())
        .containsExactly(1L);
  }

  private void save(String id, long sequenceNr, Object metadata) {
    assertThat(
            get(
                Patterns.ask(
                    Persistence.get(node.system())
                        .snapshotStoreFor("holdfast.snapshot-store", ConfigFactory.empty()),
                    new SnapshotProtocol.SaveSnapshot(
                        SnapshotMetadata.apply(id, sequenceNr).withMetadata(metadata), "saved"),
                    Patience.LIMIT)))
        .isInstanceOf(SaveSnapshotSuccess.class);
  }
}
