// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.reading;

import static io.holdfast.it.fixtures.CqlRequest.FENCE_READ;
import static io.holdfast.it.fixtures.CqlRequest.PAGE_READ;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlGate.Request;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A stream changes between the read of its page and the confirmation of its state. */
@Tag("store")
class EarlyPagesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final Queue<Request> REQUESTS = new ConcurrentLinkedQueue<>();

  private static CqlGate gate;
  private static TestCluster cluster;
  private static TestCluster otherCluster;

  private final EventStore store = cluster.store(0);
  private final EventStore rival = otherCluster.store(0);

  @BeforeAll
  static void start() {
    String keyspace = KEYSPACES.empty();
    gate = CqlGate.start(CASSANDRA.contactPoint());
    gate.watch(REQUESTS::add);
    cluster = TestCluster.start(CASSANDRA, keyspace, 1, gate.settings());
    otherCluster = TestCluster.start(CASSANDRA, keyspace, 1, "");
    get(cluster.store(0).ready());
    get(otherCluster.store(0).ready());
  }

  @AfterAll
  static void stop() {
    otherCluster.close();
    cluster.close();
    gate.close();
  }

  @AfterEach
  void openGate() throws IOException {
    gate.releaseAnswers();
  }

  private static CompletionStage<?> append(EventStore writer, String stream) {
    return writer.append(AppendEventInput.of(stream, "Noted", "x"));
  }

  private static List<Long> versions(CompletionStage<ReadStreamResult> read) {
    return get(read).events().stream().map(StreamDomainEvent::version).toList();
  }

  private static void awaitHeld(Predicate<Request> request) {
    await().until(() -> gate.heldStatements().stream().anyMatch(request));
  }

  /** Returns when Cassandra has read the page, and has not got the fence read. */
  private static CompletionStage<ReadStreamResult> readUpToTheFence(
      EventStore reader, String stream) {
    gate.holdRequests(FENCE_READ);
    gate.holdAnswers(PAGE_READ.of(stream));
    CompletionStage<ReadStreamResult> read = reader.readStream(stream);
    awaitHeld(FENCE_READ);
    awaitHeld(PAGE_READ);
    return read;
  }

  @Test
  void aFormerOwnerShowsTheEventsOfTheNewOne() throws IOException {
    get(append(store, "taken"));
    get(append(rival, "taken"));
    var read = readUpToTheFence(store, "taken");
    get(append(rival, "taken"));
    gate.releaseAnswers();
    assertThat(versions(read)).containsExactly(1L, 2L, 3L);
  }

  @Test
  void aDeletionBeforeTheFenceReadDiscardsThePage() throws IOException {
    get(append(store, "truncated"));
    get(append(store, "truncated"));
    var read = readUpToTheFence(store, "truncated");
    get(rival.truncateStream("truncated", 2));
    gate.releaseAnswers();
    assertThat(versions(read)).containsExactly(2L);
    assertThat(get(read).stream().firstVersion()).isEqualTo(2);
  }

  @Test
  void aDeletionAfterTheFenceReadIsNoDamage() throws IOException {
    get(append(store, "deleted"));
    gate.holdAnswers(FENCE_READ);
    gate.holdRequests(PAGE_READ.of("deleted"));
    var read = store.readStream("deleted");
    awaitHeld(FENCE_READ);
    awaitHeld(PAGE_READ);
    get(rival.deleteStream("deleted", ExpectedVersion.any()));
    gate.releaseAnswers();
    assertThat(versions(read)).isEmpty();
    assertThat(get(read).stream().firstVersion()).isEqualTo(2);
  }

  @Test
  void aBusyStreamIsReadOnce() throws IOException {
    get(append(store, "busy"));
    gate.holdAnswers(FENCE_READ);
    var inFlight = append(store, "busy");
    awaitHeld(FENCE_READ);
    var waiting = append(store, "busy");
    var read = store.readStream("busy");
    get(store.getStreamVersion("busy", ReadConsistency.OWNER)); // The actor has got both calls.
    gate.releaseAnswers();
    get(inFlight);
    get(waiting);
    assertThat(versions(read)).containsExactly(1L, 2L, 3L);
    assertThat(REQUESTS).filteredOn(PAGE_READ.of("busy")).hasSize(1);
  }

  @Test
  void aStreamThatAnotherWriterKeepsBusyIsReadOnce() {
    for (int reads = 1; reads <= 3; reads++) {
      get(append(rival, "foreign"));
      assertThat(versions(store.readStream("foreign"))).hasSize(reads);
      assertThat(REQUESTS).filteredOn(PAGE_READ.of("foreign")).hasSize(reads);
    }
  }

  @Test
  void aCallbackMayWaitForItsStream() throws IOException {
    get(append(store, "awaited"));
    gate.holdAnswers(FENCE_READ);
    var version =
        store.readStream("awaited").thenApply(read -> get(store.getStreamVersion("awaited")));
    awaitHeld(FENCE_READ);
    // A later read lets the early page arrive first.
    get(store.readStream("awaited", ReadStreamOptions.all().consistency(ReadConsistency.OWNER)));
    gate.releaseAnswers();
    assertThat(get(version)).isEqualTo(1);
  }

  @Test
  @Tag("slow")
  void aCallerOnAnotherNodeReadsEarlyToo() throws IOException {
    try (TestCluster pair = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 2, gate.settings())) {
      get(append(pair.store(0), "remote"));
      for (int node = 0; node < 2; node++) {
        var read = readUpToTheFence(pair.store(node), "remote");
        gate.releaseAnswers();
        assertThat(versions(read)).containsExactly(1L);
      }
      assertThat(REQUESTS).filteredOn(PAGE_READ.of("remote")).hasSize(2);
    }
  }
}
