// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.StoredOwner;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads of streams that another writer has written, on a node whose writes Cassandra refuses. */
class ColdReadsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final Queue<CqlGate.Request> REQUESTS = new ConcurrentLinkedQueue<>();
  private static final String SEALED = "Order|sealed";
  private static final String LIMITED = "Order|limited";

  private static String keyspace;
  private static CqlGate gate;
  private static TestCluster owner;
  private static TestCluster reader;

  @BeforeAll
  static void start() {
    keyspace = CASSANDRA.newKeyspaceName();
    try (TestCluster earlier = TestCluster.start(CASSANDRA, keyspace, 1, TestConfig.ORDERLY_END)) {
      append(earlier, SEALED, 2);
    }
    gate = CqlGate.start(CASSANDRA.contactPoint());
    gate.watch(REQUESTS::add);
    owner = TestCluster.start(CASSANDRA, keyspace, 1, "");
    reader = TestCluster.start(CASSANDRA, keyspace, 1, gate.settings());
    get(reader.store(0).streamExists("Order|none"));
  }

  @AfterAll
  static void stop() {
    gate.refuse(request -> false);
    reader.close();
    owner.close();
    gate.close();
  }

  @BeforeEach
  void refuseWrites() {
    gate.refuse(request -> !request.cql().startsWith("SELECT"));
  }

  private static void append(TestCluster cluster, String stream, int events) {
    for (int i = 0; i < events; i++) {
      get(cluster.store(0).append(AppendEventInput.of(stream, "Counted", "one")));
    }
  }

  private static void assertReads(String stream, int version) {
    EventStore store = reader.store(0);
    assertThat(get(store.readStream(stream)).events()).hasSize(version);
    assertThat(get(store.getStreamVersion(stream))).isEqualTo(version);
    assertThat(get(store.getStreamVersions(List.of(stream)))).containsEntry(stream, (long) version);
    assertThat(get(store.streamExists(stream))).isTrue();
    assertThat(get(store.getStreamInfo(stream)).version()).isEqualTo(version);
  }

  @Test
  void aSealedStreamCostsOneReadUntilAnotherNodeTakesIt() {
    assertReads(SEALED, 2);
    REQUESTS.clear();
    get(reader.store(0).getStreamVersion(SEALED));
    assertThat(REQUESTS).filteredOn(request -> request.mentions(SEALED)).hasSize(1);

    append(owner, SEALED, 1);
    assertReads(SEALED, 3);
  }

  @Test
  void aLiveOwnerKeepsItsStream() {
    String stream = "Order|live";
    append(owner, stream, 1);
    StoredOwner before = StoredOwner.of(CASSANDRA.session(), keyspace, stream);
    assertReads(stream, 1);
    append(owner, stream, 1);
    assertReads(stream, 2);
    REQUESTS.clear();
    get(reader.store(0).getStreamVersion(stream));
    assertThat(REQUESTS).filteredOn(request -> request.mentions(stream)).hasSize(2);

    assertThat(StoredOwner.of(CASSANDRA.session(), keyspace, stream)).isEqualTo(before);
  }

  @Test
  void aReadStillLeadsToTheDeletionOfEventsAboveMaxCount() {
    get(owner.store(0).setStreamMetadata(LIMITED, StreamMetadata.none().withMaxCount(1)));
    // The owner deletes the first event at once, and would wait a minute for the others.
    append(owner, LIMITED, 4);
    gate.refuse(request -> false);

    assertThat(get(reader.store(0).readStream(LIMITED)).events()).hasSize(1);

    await()
        .until(() ->
            CASSANDRA
                    .session()
                    .execute(
                        "SELECT deleted_to FROM %s.streams WHERE persistence_id = ?"
                            .formatted(keyspace),
                        LIMITED)
                    .all()
                    .get(0)
                    .getLong(0)
                == 3);
  }
}
