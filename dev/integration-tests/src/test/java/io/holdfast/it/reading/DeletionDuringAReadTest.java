// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.reading;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.util.Collections;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Events are deleted between two pages of a read. */
@Tag("slow")
@Tag("store")
class DeletionDuringAReadTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  @Test
  void leavesNoPartOfWhatIsDeleted() throws Exception {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        TestCluster cluster =
            TestCluster.start(
                CASSANDRA,
                KEYSPACES.empty(),
                1,
                gate.settings() + "holdfast.advanced.page-size = 10\n")) {
      EventStore store = cluster.store(0);
      get(
          store.appendBatch(
              AppendBatchInput.of("s", Collections.nCopies(30, NewEvent.of("Told", "x")))));
      gate.holdAnswers(
          request -> request.cql().startsWith("SELECT") && request.cql().contains("json"));
      CompletionStage<ReadStreamResult> reading = store.readStream("s");
      await().until(() -> gate.heldAnswers() == 1);
      get(store.truncateStream("s", 21));
      gate.releaseAnswers();

      ReadStreamResult read = get(reading);
      assertThat(read.events())
          .extracting(StreamDomainEvent::version)
          .containsExactlyElementsOf(LongStream.rangeClosed(21, 30).boxed().toList());
      assertThat(read.stream().firstVersion()).isEqualTo(21);
    }
  }
}
