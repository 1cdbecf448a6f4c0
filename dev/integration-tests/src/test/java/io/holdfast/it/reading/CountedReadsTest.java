// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.reading;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.CompressingEventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads count with the bytes that they may take, although nothing has shown their size yet. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("store")
class CountedReadsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final long HALF_OF_LARGEST_ROW = 512 << 10;

  private CqlGate gate;
  private TestCluster cluster;
  private EventStore store;
  private ActorSystem system;

  @BeforeAll
  void start() {
    gate = CqlGate.start(CASSANDRA.contactPoint());
    cluster =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            1,
            gate.settings() + "holdfast.event-store.max-read-bytes = 3 MiB",
            builder -> builder.serializer(CompressingEventSerializer.of(JsonEventSerializer.of())));
    store = cluster.store(0);
    system = Adapter.toClassic(cluster.node(0).system());
    get(store.append(AppendEventInput.of("small", "Noted", "text")));
  }

  @AfterAll
  void stop() {
    cluster.close();
    gate.close();
  }

  private void countsInFlight(String partOfQuery, Runnable read) throws IOException {
    countsInFlight(partOfQuery, HALF_OF_LARGEST_ROW, read);
  }

  private void countsInFlight(String partOfQuery, long bytes, Runnable read) throws IOException {
    CassandraStorage storage = new CassandraStorage(system);
    gate.holdAnswers(
        request -> request.cql().startsWith("SELECT") && request.cql().contains(partOfQuery));
    try {
      read.run();
      await().until(() -> gate.heldAnswers() > 0);
      assertThat(storage.heldReadBytes()).isGreaterThanOrEqualTo(bytes);
    } finally {
      gate.releaseAnswers();
    }
    await().until(() -> storage.heldReadBytes() == 0);
  }

  @Test
  void aSnapshotOfAStream() throws IOException {
    StreamInfo stream = get(store.getStreamInfo("small"));
    countsInFlight(".stream_snapshots", () -> store.readSnapshot(stream, "state", 1));
  }

  @Test
  void aSnapshotOfAnActor() throws IOException {
    Object load =
        new SnapshotProtocol.LoadSnapshot(
            "actor", SnapshotSelectionCriteria.latest(), Long.MAX_VALUE);
    countsInFlight(
        ".snapshots",
        () ->
            Persistence.get(system)
                .snapshotStoreFor("holdfast.snapshot-store", ConfigFactory.empty())
                .tell(load, system.deadLetters()));
  }

  @Test
  void aReplayByTheLargestEventOfItsStream() throws IOException {
    byte[] incompressible = new byte[100_000];
    new Random(1).nextBytes(incompressible);
    get(
        store.append(
            AppendEventInput.of("mixed", "Noted", HexFormat.of().formatHex(incompressible))));
    get(store.append(AppendEventInput.of("mixed", "Noted", "text")));
    Object replay =
        new JournalProtocol.ReplayMessages(
            1, Long.MAX_VALUE, Long.MAX_VALUE, "mixed", system.deadLetters());
    countsInFlight(
        "payload",
        4L * incompressible.length,
        () ->
            Persistence.get(system)
                .journalFor("holdfast.journal", ConfigFactory.empty())
                .tell(replay, system.deadLetters()));
  }

  @Test
  void compressedEventsCountWithTheirSizeAfterDecompression() {
    for (int i = 0; i < 5; i++) {
      get(store.append(AppendEventInput.of("compressed", "Noted", "x".repeat(1_000_000))));
    }

    ReadStreamResult forwards =
        get(store.readStream("compressed", ReadStreamOptions.all(), Long.MAX_VALUE));
    assertThat(versions(forwards)).containsExactly(1L, 2L, 3L);
    assertThat(forwards.continueFrom()).hasValue(4);
    ReadStreamResult backwards =
        get(store.readStream("compressed", ReadStreamOptions.all().reversed(), Long.MAX_VALUE));
    assertThat(versions(backwards)).containsExactly(5L, 4L, 3L);
    assertThat(backwards.continueFrom()).hasValue(2);
  }

  private static List<Long> versions(ReadStreamResult page) {
    return page.events().stream().map(StreamDomainEvent::version).toList();
  }
}
