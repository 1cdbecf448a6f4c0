// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import com.datastax.oss.driver.api.core.servererrors.WriteTimeoutException;
import com.typesafe.config.ConfigFactory;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.Durability;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.writerlog.WriterLog;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.LoggedWarnings;
import io.holdfast.it.fixtures.SingleTries;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.StateWriter;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.test.OwnThread;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three replicas without hints, of which any two answer: what one of them has alone is read through
 * it and then without it, and must be whole or absent, for good.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("alone")
class ThreeReplicasTest {
  // Only for the configuration that tests share; nothing here connects to it.
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String SETTINGS =
      """
      holdfast.cassandra {
        partition-size = 4
        schema.replication.replication_factor = 3
      }
      holdfast.journal {
        max-batch-size = 4
        circuit-breaker.max-failures = 1000000
      }
      """;

  /** The events of a large stream that is deleted. */
  private static final int DELETED = 20_000;

  private final String keyspace = CASSANDRA.newKeyspaceName();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private EmbeddedCassandraCluster cassandra;
  private EmbeddedCassandra a;
  private EmbeddedCassandra b;
  private EmbeddedCassandra c;
  private Application owner;
  private Application other;

  /** An actor system that reaches Cassandra through one node, which is one of the replicas. */
  private static final class Application implements AutoCloseable {
    private final TestCluster cluster;
    private final SingleTries streams;

    Application(String keyspace, String settings) {
      this.cluster = TestCluster.start(CASSANDRA, keyspace, settings + SETTINGS);
      this.streams = SingleTries.of(cluster.node(0).system());
    }

    /** Appends new ids: the stream looks no earlier ones up. */
    CompletionStage<Long> append(String stream, String... ids) {
      return streams.append(stream, List.of(ids));
    }

    /** Repeats what is unavailable or unknown, with the same ids. */
    void store(String stream, long version, String... ids) {
      await()
          .ignoreExceptions()
          .untilAsserted(
              () -> assertThat(get(streams.appendAgain(stream, List.of(ids)))).isEqualTo(version));
    }

    List<String> read(String stream) {
      return await()
          .ignoreExceptions()
          .until(
              () ->
                  get(
                      cluster
                          .store(0)
                          .streamEvents(stream, ReadStreamOptions.all())
                          .map(StreamDomainEvent::id)
                          .runWith(Sink.seq(), cluster.node(0).system())),
              ids -> true);
    }

    /** The stream's row. */
    Optional<StreamOwnership> ownership(String stream) {
      CassandraStorage storage = new CassandraStorage(cluster.node(0).system());
      return await()
          .ignoreExceptions()
          .until(() -> get(storage.readOwnership(stream)), answered -> true);
    }

    StateWriter stateWriter(String id) {
      return new StateWriter(
          StateWriter.store(cluster.node(0).system(), "holdfast.durable-state-store"), id);
    }

    /** Takes the stream over with an empty append, and returns its version. */
    long claim(String stream) {
      return await().ignoreExceptions().until(() -> get(append(stream)), version -> true);
    }

    @Override
    public void close() {
      cluster.close();
    }
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return Patience.get(stage);
  }

  @BeforeAll
  void start() {
    cassandra =
        EmbeddedCassandraCluster.builder()
            .nodes(3)
            .rackPerNode()
            .baseAddress("127.0.0.21")
            .heap("400m")
            .startTimeout(Duration.ofMinutes(8))
            .disposable()
            .setting("hinted_handoff_enabled", "false")
            .setting("write_request_timeout", "3s")
            // Else a node that is asked for its own rows may read them from a faster one.
            .setting("dynamic_snitch", "false")
            // The highest value: a stopped replica is taken for dead as late as possible.
            .setting("phi_convict_threshold", "16")
            .start();
    opened.add(cassandra);
    a = cassandra.node(0);
    b = cassandra.node(1);
    c = cassandra.node(2);
    owner = startThrough(a);
    // Each application knows another coordinator, so both of these create the tables.
    other = startThrough(b);
    CompletionStage<Void> ready = owner.cluster.store(0).ready();
    Stages.get(other.cluster.store(0).ready());
    Stages.get(ready);
  }

  @AfterAll
  void stop() throws Exception {
    for (int i = opened.size() - 1; i >= 0; i--) {
      opened.get(i).close();
    }
  }

  @AfterEach
  void resumeAll() {
    cassandra.nodes().forEach(EmbeddedCassandra::resume);
    cassandra.awaitAllUp(Patience.LIMIT);
  }

  private Application startThrough(EmbeddedCassandra node) {
    return start(OneNode.settings(node.contactPoint(), cassandra.datacenter()));
  }

  private Application startBehind(CqlGate gate) {
    return start(OneNode.settings(gate.address(), cassandra.datacenter()) + gate.settings());
  }

  private Application start(String settings) {
    Application system = new Application(keyspace, settings);
    opened.add(system);
    return system;
  }

  /** Appends as the owner, and repeats it with another stream until it is seen on A alone. */
  private String appendOnAAlone(String... ids) {
    // Without a quorum, the owner could not register its log, and would send no event.
    owner.store("first-" + UUID.randomUUID(), 1, "1");
    String[] found = new String[1];
    await()
        .atMost(Patience.WHOLE_JOB)
        .until(() -> {
          String stream = "stream-" + UUID.randomUUID();
          found[0] = stream;
          // The owner's epoch begins after these, so that a claim reads the epoch of event 4.
          other.store(stream, 3, "1", "2", "3");
          assertThat(owner.claim(stream)).isEqualTo(3);
          b.pause();
          c.pause();
          CompletionStage<Long> append = owner.append(stream, ids);
          Throwable failure = failureOf(append);
          letWritesExpire(keyspace);
          b.resume();
          c.resume();
          cassandra.awaitAllUp(Patience.LIMIT);
          return failure instanceof UnknownOutcomeException && isOnAAlone(stream, 3, ids.length);
        });
    return found[0];
  }

  private static @Nullable Throwable failureOf(CompletionStage<?> stage) throws Exception {
    try {
      get(stage);
      return null;
    } catch (Exception e) {
      return e.getCause() instanceof CompletionException wrapped
          ? wrapped.getCause()
          : e.getCause();
    }
  }

  /** Whether all nodes have the first rows, and one of them some more. */
  private boolean isOnAAlone(String stream, long first, long more) {
    String rows = keyspace + ".events WHERE partition_nr = 0 AND";
    return rows(a, rows, stream) == first + more
        && rows(b, rows, stream) == first
        && rows(c, rows, stream) == first;
  }

  /** How many of the rows the node itself has. */
  private static long rows(EmbeddedCassandra node, String rows, String id) {
    SimpleStatement select =
        SimpleStatement.newInstance("SELECT * FROM %s persistence_id = ?".formatted(rows), id)
            .setConsistencyLevel(ConsistencyLevel.ONE);
    try (CqlSession session = connect(node)) {
      // A node that was paused may miss its own time-out.
      return await()
          .ignoreExceptions()
          .until(() -> session.execute(select).all(), all -> true)
          .size();
    }
  }

  /** Sends all requests to one node. */
  private static CqlSession connect(EmbeddedCassandra node) {
    return CqlSession.builder()
        .addContactPoint(node.contactPoint())
        .withLocalDatacenter(node.datacenter())
        .withNodeDistanceEvaluator((peer, datacenter) ->
            peer.getEndPoint().resolve().equals(node.contactPoint())
                ? null
                : com.datastax.oss.driver.api.core.loadbalancing.NodeDistance.IGNORED)
        .withConfigLoader(TestConfig.driver(""))
        .build();
  }

  private static void replicate(CqlSession session, String keyspace, int replicas) {
    session.execute(
        "ALTER KEYSPACE %s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': %s}"
            .formatted(keyspace, replicas));
    await().until(session::checkSchemaAgreement);
  }

  private JournalSystem journal(EmbeddedCassandra node, String keyspace, String settings) {
    return JournalSystem.start(
        CASSANDRA,
        keyspace,
        OneNode.settings(node.contactPoint(), node.datacenter()) + TestConfig.PURGING + settings);
  }

  private static Object askSnapshots(JournalSystem journal, Object request) throws Exception {
    ActorRef store =
        Persistence.get(journal.system())
            .snapshotStoreFor("holdfast.snapshot-store", ConfigFactory.empty());
    return get(Patterns.ask(store, request, Patience.LIMIT));
  }

  /**
   * Copies the only snapshot of an actor to a higher sequence number, on one replica alone. It is
   * as if a save had reached no other one.
   *
   * @return the node that has it
   */
  private EmbeddedCassandra copyToOneReplica(String keyspace, String id) {
    try (CqlSession session = connect(a)) {
      Object[] copied = readFromAll(session, keyspace, id);
      replicate(session, keyspace, 1);
      session.execute(
          SimpleStatement.newInstance(
              "INSERT INTO %s.snapshots (persistence_id, seq_nr, snapshot_id, timestamp, chunks, ser_id, ser_manifest, payload) VALUES (?, 100, now(), ?, 0, ?, ?, ?) USING TIMESTAMP 1"
                  .formatted(keyspace),
              copied));
      replicate(session, keyspace, 3);
    }
    return cassandra.nodes().stream()
        .filter(node -> rows(node, keyspace + ".snapshots WHERE", id) == 2)
        .findFirst()
        .orElseThrow();
  }

  /** Afterwards all replicas have the snapshot. */
  private static Object[] readFromAll(CqlSession session, String keyspace, String id) {
    Row row =
        session
            .execute(
                SimpleStatement.newInstance(
                        "SELECT persistence_id, timestamp, ser_id, ser_manifest, payload FROM %s.snapshots WHERE persistence_id = ?"
                            .formatted(keyspace),
                        id)
                    .setConsistencyLevel(ConsistencyLevel.ALL))
            .one();
    return IntStream.range(0, row.size()).mapToObj(row::getObject).toArray();
  }

  private void assertThatAllRead(String stream, List<String> ids) {
    cassandra.nodes().forEach(EmbeddedCassandra::resume);
    cassandra.awaitAllUp(Patience.LIMIT);
    for (EmbeddedCassandra node : cassandra.nodes()) {
      try (Application reader =
          new Application(
              keyspace, OneNode.settings(node.contactPoint(), cassandra.datacenter()))) {
        assertThat(reader.read(stream)).as("through " + node).isEqualTo(ids);
      }
    }
  }

  @Test
  void asksEveryNodeForItsCommitLogSync() {
    String[] addresses =
        cassandra.contactPoints().stream()
            .map(node -> node.getAddress().getHostAddress() + ":" + node.getPort())
            .toArray(String[]::new);
    CassandraSettings settings = CassandraSettings.of(ConfigFactory.load(), "holdfast");
    try (CqlSession session = connect(a)) {
      // A node that is busy with the tables may miss the seconds that it has for its answer.
      await()
          .untilAsserted(() ->
              assertThat(get(Durability.read(session, settings)).modes())
                  .containsOnlyKeys(addresses)
                  .allSatisfy((address, mode) -> assertThat(mode).isEqualTo("periodic")));
    }
  }

  @Test
  void aNewKeyspaceSurvivesTheLossOfANodeWithoutASetting() {
    String created = CASSANDRA.newKeyspaceName();
    List<String> ids = IntStream.range(0, 30).mapToObj(i -> "deposit-" + i).toList();
    try (JournalSystem journal = journal(a, created, "");
        CqlSession session = connect(a)) {
      ids.forEach(id -> journal.store(id, 1, "1"));
      String select = "SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = ?";
      assertThat(session.execute(select, created).one().getMap(0, String.class, String.class))
          .containsOnly(
              Map.entry("class", "org.apache.cassandra.locator.NetworkTopologyStrategy"),
              Map.entry(cassandra.datacenter(), "3"));
      c.pause();
      for (String id : ids) {
        await().untilAsserted(() -> assertThat(journal.replay(id).texts()).containsExactly("1"));
      }
    }
  }

  @Test
  void keepsAnEventThatWasReadThroughTheOneReplicaThatHadIt() {
    String stream = appendOnAAlone("4");

    c.pause();
    // Nothing but the take-over reads event 4 through A.
    long taken = other.claim(stream);
    assertThat(taken).isIn(3L, 4L);

    c.resume();
    a.pause();
    assertThat(other.read(stream)).isEqualTo(List.of("1", "2", "3", "4").subList(0, (int) taken));
    other.store(stream, 4, "4");
    assertThat(other.read(stream)).containsExactly("1", "2", "3", "4");

    assertThatAllRead(stream, List.of("1", "2", "3", "4"));
  }

  /** A writer creates a stream without a conditional write, and relies on this. */
  @Test
  @Tag("exhaustive")
  void keepsABirthThatWasReadThroughTheOneReplicaThatHadIt() {
    String stream = announceOnAAlone();

    c.pause();
    Optional<StreamOwnership> seen = other.ownership(stream);
    assertThat(seen).get().matches(row -> !row.isClaimed());

    c.resume();
    a.pause();
    assertThat(other.ownership(stream)).isEqualTo(seen);
    other.store(stream, 1, "1");

    assertThatAllRead(stream, List.of("1"));
  }

  /** Begins to create a stream, and repeats it with another one until it is seen on A alone. */
  private String announceOnAAlone() {
    return await()
        .until(
            this::crashAfterABirth,
            stream -> {
              String rows = keyspace + ".streams WHERE";
              return rows(a, rows, stream) == 1
                  && rows(b, rows, stream) == 0
                  && rows(c, rows, stream) == 0;
            });
  }

  /** A creator that lived on would claim the stream, to end its doubt. */
  private String crashAfterABirth() throws Exception {
    String stream = "stream-" + UUID.randomUUID();
    try (CqlGate gate = CqlGate.start(a.contactPoint())) {
      Application creator = startBehind(gate);
      get(creator.cluster.store(0).ready());
      // The reads before the birth need a quorum.
      gate.freezeAt(CqlRequest.BIRTH.of(stream), 1, CqlGate.Side.BEFORE);
      CompletionStage<Long> append = creator.append(stream, "1");
      gate.awaitFrozen();
      b.pause();
      c.pause();
      gate.thaw();
      assertThat(failureOf(append)).isNotNull();
    }
    letWritesExpire(keyspace);
    resumeAll();
    return stream;
  }

  /** Both write through a replica that is stopped now and then, in the middle of their writes. */
  @Test
  @Tag("exhaustive")
  void keepsEachAcknowledgedRevisionOfADurableState() throws Exception {
    String id = "state-" + UUID.randomUUID();
    List<StateWriter> writers = List.of(owner.stateWriter(id), other.stateWriter(id));
    // The first requests create the tables.
    writers.get(0).add("a");
    writers.get(1).add("b");
    for (int round = 0; round < 6; round++) {
      String word = "-" + round;
      EmbeddedCassandra stopped = cassandra.node(round % 3);
      CompletableFuture<?>[] adding = {
        OwnThread.run(() -> writers.get(0).add("a" + word)),
        OwnThread.run(() -> writers.get(1).add("b" + word))
      };
      stopped.pause();
      get(CompletableFuture.anyOf(adding));
      stopped.resume();
      get(CompletableFuture.allOf(adding));
    }
    writers.forEach(StateWriter::assertNothingIsLost);
  }

  @Test
  @Tag("exhaustive")
  void loadsTheSnapshotBeforeOneThatADeletionHasReadInPart() throws Exception {
    String snapshots = CASSANDRA.newKeyspaceName();
    String id = "actor";
    try (JournalSystem journal =
        journal(a, snapshots, "holdfast.cassandra.schema.replication.replication_factor = 3")) {
      assertThat(
              askSnapshots(
                  journal,
                  new SnapshotProtocol.SaveSnapshot(SnapshotMetadata.apply(id, 50), "whole")))
          .isInstanceOf(SaveSnapshotSuccess.class);
    }
    List<EmbeddedCassandra> others = new ArrayList<>(cassandra.nodes());
    EmbeddedCassandra alone = copyToOneReplica(snapshots, id);
    others.remove(alone);

    others.get(1).pause();
    try (JournalSystem journal = journal(others.get(0), snapshots, "")) {
      // By time, so that it reads the keys of both, through two replicas, and deletes nothing.
      SnapshotSelectionCriteria old = SnapshotSelectionCriteria.create(Long.MAX_VALUE, 1);
      await()
          .until(
              () -> askSnapshots(journal, new SnapshotProtocol.DeleteSnapshots(id, old)),
              DeleteSnapshotsSuccess.class::isInstance);

      others.get(1).resume();
      alone.pause();
      SnapshotProtocol.LoadSnapshot load =
          new SnapshotProtocol.LoadSnapshot(id, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE);
      Object loaded =
          await()
              .until(
                  () -> askSnapshots(journal, load),
                  SnapshotProtocol.LoadSnapshotResult.class::isInstance);
      assertThat(((SnapshotProtocol.LoadSnapshotResult) loaded).snapshot().get().snapshot())
          .isEqualTo("whole");
    }
  }

  @Test
  void takesABatchWholeOrNotAtAllWhereAClaimMeetsOtherReplicasHalfWay() throws Exception {
    String stream = appendOnAAlone("4", "5", "6");

    try (CqlGate gate = CqlGate.start(b.contactPoint())) {
      Application claimer = startBehind(gate);
      c.pause();
      gate.freezeAt(CqlRequest.EPOCH_READ.of(stream), 1, CqlGate.Side.AFTER);
      CompletionStage<List<String>> claim =
          OwnThread.supply(() -> {
            claimer.claim(stream);
            return claimer.read(stream);
          });
      gate.awaitFrozen();
      c.resume();
      a.pause();
      gate.thaw();
      List<String> taken = get(claim);
      assertThat(taken).isIn(List.of("1", "2", "3"), List.of("1", "2", "3", "4", "5", "6"));

      claimer.store(stream, taken.size() + 1, "new");
      List<String> all = new ArrayList<>(taken);
      all.add("new");
      assertThatAllRead(stream, all);
    }
  }

  /**
   * Cassandra repairs all rows of a page that a replica lacks in one mutation, and fails the read
   * if this has more than 16 MiB.
   */
  @Test
  @Tag("exhaustive")
  void readsLargeEventsThatAReplicaLacks() {
    String events = CASSANDRA.newKeyspaceName();
    String settings =
        "holdfast.cassandra { max-read-bytes = 256 MiB, schema.replication.replication_factor = 1 }";
    try (JournalSystem journal = journal(a, events, settings)) {
      for (int i = 1; i <= 20; i++) {
        journal.store("large", i, "x".repeat(1_000_000));
      }
    }
    // The new replica has no rows, and each read asks both.
    try (CqlSession session = connect(a)) {
      replicate(session, events, 2);
    }
    try (JournalSystem journal = journal(a, events, settings)) {
      assertThat(journal.replay("large").sequenceNrs()).hasSize(20);
    }
  }

  /**
   * Cassandra fetches the deleted rows from such a replica, a page at a time, within one read. With
   * small pages, no read would ever end.
   */
  @Test
  @Tag("exhaustive")
  void recoversAStreamOfWhichAReplicaHasMissedTheDeletion() {
    String events = CASSANDRA.newKeyspaceName();
    String stream;
    try (JournalSystem journal =
        journal(a, events, "holdfast.cassandra.schema.replication.replication_factor = 3")) {
      stream = deleteOnAAndB(journal, events);
    }
    a.pause();
    try (JournalSystem journal = journal(b, events, "")) {
      assertThat(journal.replay(stream).highestSequenceNr()).isEqualTo(DELETED);
    }
  }

  /** Writes a stream and deletes it, and repeats it until C still has its events. */
  private String deleteOnAAndB(JournalSystem journal, String events) {
    String[] batch = Collections.nCopies(1_000, "x").toArray(String[]::new);
    String[] found = new String[1];
    await()
        .until(() -> {
          String stream = "stream-" + UUID.randomUUID();
          found[0] = stream;
          for (int first = 1; first < DELETED; first += batch.length) {
            journal.store(stream, first, batch);
          }
          c.pause();
          await()
              .untilAsserted(() -> {
                journal.replay(stream, 1, 0, 0);
                journal.deleteTo(stream, DELETED);
              });
          letWritesExpire(events);
          c.resume();
          cassandra.awaitAllUp(Patience.LIMIT);
          return rows(c, events + ".events WHERE partition_nr = 0 AND", stream) == DELETED;
        });
    return found[0];
  }

  /**
   * A stopped replica applies what it was sent, once it goes on, unless that is older than the time
   * of a write. It is so after a write to all replicas has timed out. If A has taken the replica
   * for dead, it refuses that write at once, so callers must look at what the replica has.
   */
  private void letWritesExpire(String keyspace) {
    try (CqlSession session = connect(a)) {
      SimpleStatement write =
          SimpleStatement.newInstance(
                  "DELETE FROM %s.events WHERE persistence_id = 'none' AND partition_nr = 0"
                      .formatted(keyspace))
              .setConsistencyLevel(ConsistencyLevel.ALL);
      Throwable failure = catchThrowable(() -> session.execute(write));
      if (failure instanceof AllNodesFailedException refused) {
        assertThat(refused.getAllErrors().values())
            .singleElement(LIST)
            .hasOnlyElementsOfType(UnavailableException.class);
      } else {
        assertThat(failure).isInstanceOf(WriteTimeoutException.class);
      }
    }
  }

  /** Requests have no timeout here, so one that waits for the frozen node never ends. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noRequestWaitsForAFrozenCoordinator(boolean isSessionOfApplication) throws Exception {
    owner.store("before the freeze " + isSessionOfApplication, 1, "1");
    FrozenCoordinator.check(
        cassandra,
        TestConfig.journal(CASSANDRA, keyspace, EveryNode.settings(cassandra) + SETTINGS),
        isSessionOfApplication);
  }

  @Test
  void requestsGoToTheLocalRackAndAnUnknownRackIsAWarning() {
    LocalRacks.check(more ->
        TestConfig.journal(CASSANDRA, keyspace, EveryNode.settings(cassandra) + SETTINGS + more));
    try (LoggedWarnings warnings = new LoggedWarnings();
        Application misplaced =
            new Application(
                keyspace, EveryNode.settings(cassandra) + LocalRacks.setting("Rack3"))) {
      misplaced.store("in an unknown rack", 1, "1");

      assertThat(warnings.containing("local-rack is 'Rack3'"))
          .singleElement()
          .asString()
          .contains("[rack1, rack2, rack3]");
    }
  }

  /** The frozen replica is in rack3. */
  @ParameterizedTest
  @ValueSource(strings = {"", "rack3"})
  void appendsReadsAndDeliveriesDoNotWaitForAFrozenReplica(String localRack) throws Exception {
    owner.store("before the frozen replica" + localRack, 1, "1");
    FrozenReplica.check(
        c,
        "Frozen" + localRack,
        more ->
            TestCluster.start(
                CASSANDRA,
                keyspace,
                EveryNode.settings(cassandra) + SETTINGS + LocalRacks.setting(localRack) + more));
  }

  @Test
  void thirtyWritersRegisterAndRetireAtOnce() throws Exception {
    owner.store("before the writers", 1, "1");
    CassandraStorage storage = new CassandraStorage(owner.cluster.node(0).system());
    Map<UUID, WriterLog> logs = new HashMap<>();
    for (int i = 0; i < 30; i++) {
      UUID id = CassandraStorage.newWriterId();
      logs.put(
          id,
          new WriterLog(
              storage,
              id,
              Clocks.system(),
              1,
              WriterLog.MIN_VOID_DELAY,
              row -> {},
              () -> completedFuture(null)));
    }
    get(
        CompletableFuture.allOf(
            logs.values().stream()
                .map(log -> log.register().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new)));
    get(
        CompletableFuture.allOf(
            logs.values().stream()
                .map(log -> log.end().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new)));

    assertThat(get(storage.readWriters(1)))
        .filteredOn(writer -> logs.containsKey(writer.id()))
        .hasSize(30)
        .allMatch(writer -> writer.end().isPresent());
  }
}
