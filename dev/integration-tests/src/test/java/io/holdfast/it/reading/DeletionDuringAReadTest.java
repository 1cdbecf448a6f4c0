// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.reading;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.Collections;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Events are deleted between two pages of a read. */
@Tag("slow")
@Tag("store")
class DeletionDuringAReadTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  @ParameterizedTest
  @ValueSource(strings = {"advanced.page-size", "event-store.max-read-events"})
  void leavesNoPartOfWhatIsDeleted(String sizeOfPages) throws Exception {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        TestCluster cluster =
            TestCluster.start(
                CASSANDRA,
                KEYSPACES.empty(),
                1,
                gate.settings() + "holdfast.%s = 10\n".formatted(sizeOfPages))) {
      EventStore store = cluster.store(0);
      ReadStreamOptions all = ReadStreamOptions.all();

      ReadStreamResult read = readDuringDeletion(gate, store, "forwards", all);
      assertThat(read.events())
          .extracting(StreamDomainEvent::version)
          .containsExactlyElementsOf(LongStream.rangeClosed(26, 30).boxed().toList());
      assertThat(read.stream().firstVersion()).isEqualTo(26);

      read = readDuringDeletion(gate, store, "backwards", all.reversed());
      assertThat(read.events())
          .extracting(StreamDomainEvent::version)
          .containsExactly(30L, 29L, 28L, 27L, 26L);
      assertThat(read.stream().firstVersion()).isEqualTo(26);
    }
  }

  private static ReadStreamResult readDuringDeletion(
      CqlGate gate, EventStore store, String id, ReadStreamOptions options) throws IOException {
    get(
        store.appendBatch(
            AppendBatchInput.of(id, Collections.nCopies(30, NewEvent.of("Told", "x")))));
    gate.holdAnswers(
        request -> request.cql().startsWith("SELECT") && request.cql().contains("json"));
    CompletionStage<ReadStreamResult> reading = store.readStream(id, options);
    await().until(() -> gate.heldAnswers() == 1);
    get(store.truncateStream(id, 26));
    gate.releaseAnswers();
    return get(reading);
  }
}
