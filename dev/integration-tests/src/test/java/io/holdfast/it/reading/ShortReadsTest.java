// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.reading;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads reserve memory for the events that their streams really have. */
@Tag("slow")
@Tag("store")
class ShortReadsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** The memory for reads is that of a heap of 512 MiB. */
  private static final String SETTINGS =
      "holdfast { cassandra.max-read-bytes = 128 MiB, event-store.number-of-shards = 4 }\n";

  private static final List<String> STREAMS =
      IntStream.range(0, 64).mapToObj(number -> "Short|" + number).toList();

  private final CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
  private final String keyspace = KEYSPACES.empty();

  @AfterEach
  void stop() {
    gate.close();
  }

  private static boolean isPage(CqlGate.Request request) {
    return request.cql().matches("SELECT (?!.*writetime).*payload.*\\.events .*");
  }

  private TestCluster start(int nodes) {
    return TestCluster.start(CASSANDRA, keyspace, nodes, gate.settings() + SETTINGS);
  }

  private static void append(EventStore store, int events) {
    List<NewEvent<String>> batch = Collections.nCopies(events, NewEvent.of("Noted", "text"));
    STREAMS.stream()
        .map(stream -> store.appendBatch(AppendBatchInput.of(stream, batch)))
        .toList()
        .forEach(appended -> get(appended));
  }

  private void assertReadAtOnceWithOneRequestEach(EventStore store, int events) throws IOException {
    gate.holdAnswers(ShortReadsTest::isPage);
    List<CompletionStage<ReadStreamResult>> reads =
        STREAMS.stream().map(store::readStream).toList();
    await().until(() -> gate.heldAnswers() == STREAMS.size());

    gate.refuse(ShortReadsTest::isPage);
    gate.releaseAnswers();
    assertThat(reads).allSatisfy(read -> assertThat(get(read).events()).hasSize(events));
    gate.refuse(request -> false);
  }

  @Test
  void warmAndColdStreamsOfAnyNodeAreReadAtOnceWithOneRequestEach() throws IOException {
    try (TestCluster cluster = start(2)) {
      append(cluster.store(0), 30);
      append(cluster.store(1), 30);
      assertReadAtOnceWithOneRequestEach(cluster.store(0), 60);
    }
    try (TestCluster cluster = start(1)) {
      assertReadAtOnceWithOneRequestEach(cluster.store(0), 60);
      append(cluster.store(0), 0); // This takes the streams, and stores no row.
    }
    try (TestCluster cluster = start(1)) {
      append(cluster.store(0), 1);
      assertReadAtOnceWithOneRequestEach(cluster.store(0), 61);
    }
  }
}
