// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import static io.holdfast.it.fixtures.CqlRequest.BID;
import static io.holdfast.it.fixtures.CqlRequest.CONTEST;
import static io.holdfast.it.fixtures.CqlRequest.EVENT_WRITE;
import static io.holdfast.it.fixtures.CqlRequest.OWNERSHIP_READ;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.TupleValue;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** After an orderly stop, the next node takes the streams by bids. A full claim shows as a mark. */
@Tag("slow")
@Tag("store")
class KeptSealsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final NewEvent<String> EVENT = NewEvent.of("Noted", "x");

  private final Queue<CqlGate.Request> requests = new ConcurrentLinkedQueue<>();
  private String keyspace;
  private CqlGate gate;

  private record Node(ActorSystem<Void> system, EventStore store) implements AutoCloseable {
    @Override
    public void close() {
      Stages.end(system);
    }
  }

  @BeforeEach
  void openGate() {
    keyspace = KEYSPACES.empty();
    gate = CqlGate.start(CASSANDRA.contactPoint());
    gate.watch(requests::add);
  }

  @AfterEach
  void closeGate() {
    gate.close();
  }

  /** A node with the default timeouts. */
  private Node startNode() {
    String settings =
        """
        holdfast.cassandra.keyspace = "%s"
        datastax-java-driver.basic.contact-points = ["127.0.0.1:%s"]
        pekko {
          actor.provider = cluster
          remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
          remote.artery.advanced.maximum-frame-size = 6 MiB
          cluster.downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
          cluster.jmx.multi-mbeans-in-same-jvm = on
          coordinated-shutdown.run-by-jvm-shutdown-hook = off
        }
        """
            .formatted(keyspace, gate.address().getPort());
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "test",
            ConfigFactory.load(
                ConfigFactory.parseString(settings).withFallback(CASSANDRA.config())));
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    EventStore store = EventStore.builder(system).start();
    get(store.ready());
    requests.clear();
    return new Node(system, store);
  }

  private Set<String> streamsOf(CqlRequest kind) {
    return requests.stream().filter(kind).flatMap(one -> one.keys().stream()).collect(toSet());
  }

  private static List<String> streams(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private static AppendBatchInput creation(String stream) {
    return AppendBatchInput.of(stream, List.of(EVENT))
        .withExpectedVersion(ExpectedVersion.noStream());
  }

  @Test
  void lostRacesOfTransactionsLeaveNoClaimsToTheStopOrTheNextNode() throws IOException {
    List<String> accounts = new ArrayList<>();
    try (Node node = startNode()) {
      for (String name : streams("Name|", 8)) {
        List<String> rivals = streams("Account|" + name + "-", 101);
        race(node.store(), rivals, name);
        accounts.addAll(rivals);
      }
      assertThat(streamsOf(EVENT_WRITE)).as("prepared parts").containsAll(accounts);
    }
    List<Row> writers =
        CASSANDRA.session().execute("SELECT * FROM %s.writers".formatted(keyspace)).all();

    try (Node next = startNode()) {
      List<AppendOutcome> outcomes =
          accounts.stream().map(id -> next.store().tryAppend(creation(id))).toList().stream()
              .map(Stages::get)
              .toList();

      assertThat(outcomes).filteredOn(AppendOutcome.Stored.class::isInstance).hasSize(800);
      assertThat(outcomes).filteredOn(AppendOutcome.Conflict.class::isInstance).hasSize(8);
      assertThat(streamsOf(CONTEST).size()).as("full claims").isZero();
      assertThat(streamsOf(BID)).containsAll(accounts);
    }
    assertThat(writers)
        .as("the stop has had the time to retire its writer, and has needed no other")
        .filteredOn(row -> !row.isNull("writer_id"))
        .singleElement()
        .matches(row -> !row.isNull("retired_at"));
  }

  /** All accounts find the name free, because their trials wait for its first read together. */
  private void race(EventStore store, List<String> accounts, String name) throws IOException {
    gate.holdAnswers(OWNERSHIP_READ.of(name));
    List<CompletionStage<AppendAllOutcome>> outcomes =
        accounts.stream()
            .map(id -> store.tryAppendAll(AppendToStreams.of(creation(id), creation(name))))
            .toList();
    await().until(() -> gate.heldAnswers() > 0 && streamsOf(OWNERSHIP_READ).containsAll(accounts));
    gate.releaseAnswers();
    assertThat(outcomes.stream().map(Stages::get))
        .filteredOn(AppendAllOutcome.Stored.class::isInstance)
        .hasSize(1);
  }

  @Test
  void aStopThatRunsOutOfTimeForItsClaimsNamesTheirStreamsInItsSeal() {
    List<String> inDoubt = streams("Account|", 600);
    String defaultTime =
        "pekko.coordinated-shutdown.phases.before-actor-system-terminate.timeout = 5 s\n";
    try (JournalSystem node =
        JournalSystem.start(CASSANDRA, keyspace, gate.settings() + defaultTime)) {
      node.store("Order|17", 1, "1");
      List<JournalSystem.Part> parts = inDoubt.stream().map(id -> abort(node, id)).toList();
      assertThat(parts).allMatch(part -> part.answer() instanceof OwnerAnswer.Failed);
      gate.holdRequests(CONTEST);
    }
    gate.holdNoMore();
    requests.clear();

    try (JournalSystem next = JournalSystem.start(CASSANDRA, keyspace, gate.settings())) {
      assertThat(next.replay("Order|17").texts()).containsExactly("1");
      assertThat(next.replay("Account|599").highestSequenceNr()).isZero();

      assertThat(streamsOf(BID)).containsExactly("Order|17");
      assertThat(streamsOf(CONTEST)).containsExactly("Account|599");
    }
  }

  /** The stream has no actor, so it stays in doubt. */
  private static JournalSystem.Part abort(JournalSystem node, String stream) {
    SerializedPayload payload = SerializedPayload.json(1, ByteString.fromString("1"));
    RecordedEvent event = new RecordedEvent(new EventData("a", "Noted", payload, null), 17);
    JournalSystem.Part part = node.takePart(stream, 0, UUID.randomUUID(), event);
    part.told().complete(false);
    return part;
  }

  @Test
  void expectingAnExistingStreamToBeNewCostsOneBidAtEachStart() {
    String stream = "Settings|main";
    try (Node first = startNode()) {
      get(first.store().appendBatch(creation(stream)));
    }
    for (int start = 0; start < 2; start++) {
      try (Node next = startNode()) {
        assertThat(get(next.store().tryAppend(creation(stream))))
            .isInstanceOf(AppendOutcome.Conflict.class);

        assertThat(streamsOf(CONTEST)).as("full claims").isEmpty();
        assertThat(streamsOf(BID)).containsExactly(stream);
      }
    }

    Row row =
        CASSANDRA
            .session()
            .execute(
                "SELECT births, bids FROM %s.streams WHERE persistence_id = ?".formatted(keyspace),
                stream)
            .all()
            .get(0);
    assertThat(row.getSet("births", TupleValue.class)).hasSize(1);
    assertThat(row.getSet("bids", TupleValue.class)).hasSize(1);
  }
}
