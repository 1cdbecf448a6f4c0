// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.TextActor;
import io.holdfast.test.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Everyday events on three Cassandra nodes, as three application nodes with default settings see
 * them. The tests share the cluster, and run in order: the first one finds it empty, and the last
 * one kills a node.
 */
@Tag("slow")
@Tag("alone")
@Tag("replicas")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OrdinaryWeekTest {
  static final String KEYSPACE = "week";

  private static final Duration SLOW = Duration.ofMillis(700);
  private static final Duration GARBAGE_COLLECTION = Duration.ofSeconds(2);

  /** Cassandra computes once per read timeout how long a read waits for a replica. */
  private static final Duration NEW_THRESHOLDS = Duration.ofSeconds(6);

  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private EmbeddedCassandraCluster cassandra;

  /** The test's own session. */
  private CqlSession session;

  /** Empty until {@link #nodes()} is called. */
  private List<Node> started = List.of();

  @BeforeAll
  void start() {
    // Not disposable, so that a node can be restarted.
    cassandra =
        EmbeddedCassandraCluster.builder()
            .nodes(3)
            .baseAddress("127.0.0.71")
            .heap("512m")
            .startTimeout(Duration.ofMinutes(8))
            .setting("read_request_timeout", "5s") // Cassandra's default
            // Otherwise chance decides whether any read is sent to a given replica.
            .setting("dynamic_snitch", "false")
            // Three nodes on one small machine would spend most of a first start on these flushes.
            .jvmOption("-Dcassandra.test.flush_local_schema_changes=false")
            .jvmOption("-XX:TieredStopAtLevel=1")
            .jvmOption("-XX:ReservedCodeCacheSize=240m")
            .start();
    session =
        CqlSession.builder()
            .addContactPoints(cassandra.contactPoints())
            .withLocalDatacenter(cassandra.datacenter())
            .withConfigLoader(
                TestConfig.driver("datastax-java-driver.advanced.metadata.schema.enabled = false"))
            .build();
    for (int i = 0; i < 3; i++) {
      systems.add(ActorSystem.create(Behaviors.empty(), "week", config()));
    }
    Join join = Join.create(Cluster.get(systems.get(0)).selfMember().address());
    systems.forEach(system -> Cluster.get(system).manager().tell(join));
    await().until(() -> systems.stream().allMatch(OrdinaryWeekTest::isUp));
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isUp(ActorSystem<?> system) {
    return Cluster.get(system).selfMember().status() == MemberStatus.up();
  }

  /** Has only what an application must set, and what three nodes in one JVM need. */
  private Config config() {
    return ConfigFactory.parseString(
            """
            holdfast.cassandra { keyspace = %s, schema.replication.replication_factor = 3 }
            datastax-java-driver.basic {
              contact-points = %s
              load-balancing-policy.local-datacenter = "%s"
            }
            pekko {
              persistence.journal.plugin = "holdfast.journal"
              persistence.snapshot-store.plugin = "holdfast.snapshot-store"
              loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
              logging-filter = "org.apache.pekko.event.slf4j.Slf4jLoggingFilter"
              actor.provider = cluster
              remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
              remote.artery.advanced.maximum-frame-size = 6 MiB
              cluster.downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
              cluster.jmx.multi-mbeans-in-same-jvm = on
              cluster.gossip-interval = 200 ms
              cluster.leader-actions-interval = 200 ms
              coordinated-shutdown.run-by-jvm-shutdown-hook = off
            }
            """
                .formatted(
                    KEYSPACE,
                    cassandra.contactPoints().stream()
                        .map(at -> "\"%s:%s\"".formatted(at.getHostString(), at.getPort()))
                        .toList(),
                    cassandra.datacenter()))
        .withFallback(ConfigFactory.load())
        .resolve();
  }

  /** The three application nodes. The first call starts their stores, all at once. */
  private List<Node> nodes() {
    if (started.isEmpty()) {
      started = systems.stream().map(system -> new Node(system, EventStore.of(system))).toList();
    }
    return started;
  }

  private List<Node> readyNodes() {
    onEach(nodes(), node -> node.store().ready()).forEach(ready -> get(ready));
    return nodes();
  }

  @AfterAll
  void stop() {
    try (EmbeddedCassandraCluster cluster = cassandra) {
      cluster.nodes().stream()
          .filter(EmbeddedCassandra::isRunning)
          .forEach(EmbeddedCassandra::resume);
      for (int i = systems.size() - 1; i >= 0; i--) {
        systems.get(i).terminate();
        get(systems.get(i).getWhenTerminated());
      }
      session.close();
      // An orderly stop would only flush what is deleted next.
      cluster.nodes().forEach(EmbeddedCassandra::kill);
    }
  }

  /** The first connections take longer than calls wait for them, as they do in a cold JVM. */
  @Test
  @Order(1)
  void threeNodesMakeTheirFirstStartAtOnce() {
    cassandra.nodes().forEach(EmbeddedCassandra::pause);
    List<CompletionStage<?>> calls = new ArrayList<>(onEach(nodes(), one -> one.store().ready()));
    calls.addAll(onEach(nodes(), OrdinaryWeekTest::startActor));
    onEach(nodes(), node -> CassandraStorage.of(node.system(), "holdfast").connect())
        .forEach(connected -> failure(connected, StorageException.class));
    cassandra.nodes().forEach(EmbeddedCassandra::resume);
    await().until(() -> tableIds(cassandra.node(0)).size() > Schema.TABLES.size() / 2);
    calls.addAll(onEach(nodes(), node -> node.store().readStream("Order|1")));
    calls.addAll(onEach(nodes(), OrdinaryWeekTest::transaction));

    assertThat(calls).allSatisfy(call -> get(call));
    assertThat(cassandra.nodes().stream().map(this::tableIds).distinct())
        .singleElement()
        .satisfies(ids -> assertThat(ids).hasSameSizeAs(Schema.TABLES));
  }

  /** Replicas fail a read while their schemas differ. */
  @Test
  @Order(2)
  void aNewColumnCostsNoCall() {
    Runnable upgrade =
        () ->
            Stream.of("revocations", "events", "streams", "commit_log")
                .map(table -> "ALTER TABLE %s.%s ADD note text".formatted(KEYSPACE, table))
                .forEach(session::execute);

    assertThat(SteadyCallers.failuresDuring(readyNodes(), upgrade)).isEmpty();
  }

  @Test
  @Order(3)
  void aDrainWhileAnotherNodeIsSlowCostsNoCall() {
    Runnable drain =
        () -> {
          cassandra.node(1).pause();
          CompletionStage<Void> resumed = Stages.after(SLOW).thenRun(cassandra.node(1)::resume);
          get(Stages.after(SLOW.dividedBy(2)));
          cassandra.node(2).stop();
          get(resumed);
        };
    try {
      assertThat(SteadyCallers.failuresDuring(readyNodes(), drain)).isEmpty();
    } finally {
      cassandra.node(2).restart();
      cassandra.awaitAllUp(Patience.LIMIT); // The next test reads from all replicas.
    }
  }

  /**
   * Until Cassandra takes the killed node for dead, reads are sent to it. By default, each waits as
   * long as the slowest recent reads of its table before it asks another replica.
   */
  @Test
  @Order(Integer.MAX_VALUE)
  void aKilledReplicaDelaysNoCallForLong() {
    List<Node> nodes = readyNodes();
    slowestCall(nodes);
    pauseDuringReads(cassandra.node(0), cassandra.node(1));
    pauseDuringReads(cassandra.node(1), cassandra.node(0));
    CompletableFuture<Void> computed = Stages.after(NEW_THRESHOLDS).toCompletableFuture();
    await().until(() -> slowestCall(nodes), any -> computed.isDone());

    cassandra.node(2).kill();

    List<Duration> slowest = Stream.generate(() -> slowestCall(nodes)).limit(5).toList();
    assertThat(slowest).allMatch(time -> time.compareTo(GARBAGE_COLLECTION) < 0);
  }

  /** The coordinator remembers these reads as slow. */
  private void pauseDuringReads(EmbeddedCassandra paused, EmbeddedCassandra coordinator) {
    List<CompletionStage<?>> reads = new ArrayList<>();
    paused.pause();
    for (String table : List.of("streams", "snapshots")) {
      String select = "SELECT * FROM %s.%s WHERE persistence_id = 'a'".formatted(KEYSPACE, table);
      SimpleStatement read = on(coordinator, select).setConsistencyLevel(ConsistencyLevel.ALL);
      Stream.generate(() -> session.executeAsync(read)).limit(200).forEach(reads::add);
    }
    get(Stages.after(GARBAGE_COLLECTION));
    paused.resume();
    reads.forEach(read -> get(read));
  }

  /** Runs a transaction and starts an actor on each node, all at the same time. */
  private static Duration slowestCall(List<Node> nodes) {
    long began = System.nanoTime();
    List<CompletionStage<?>> calls = new ArrayList<>(onEach(nodes, OrdinaryWeekTest::transaction));
    calls.addAll(onEach(nodes, OrdinaryWeekTest::startActor));
    calls.forEach(call -> get(call));
    return Duration.ofNanos(System.nanoTime() - began);
  }

  private static List<CompletionStage<?>> onEach(
      List<Node> nodes, Function<Node, CompletionStage<?>> call) {
    return nodes.stream().map(call).toList();
  }

  private static CompletionStage<?> transaction(Node node) {
    return node.store().appendAll(AppendToStreams.of(newStream(), newStream()));
  }

  private static AppendBatchInput newStream() {
    return AppendBatchInput.of("Order|" + UUID.randomUUID(), List.of(NewEvent.of("Noted", "text")));
  }

  /** Completes when a new persistent actor has stored an event. Fails if the actor stops. */
  private static CompletionStage<?> startActor(Node node) {
    String id = UUID.randomUUID().toString();
    CompletableFuture<Long> stored = new CompletableFuture<>();
    node.system()
        .systemActorOf(
            Behaviors.<String>setup(context -> {
              ActorRef<TextActor.Command> actor = context.spawn(TextActor.create(id), "text");
              context.watchWith(actor, "the actor has stopped");
              actor.tell(new TextActor.Append(List.of("first"), stored));
              return Behaviors.receiveMessage(stopped -> {
                stored.completeExceptionally(new IllegalStateException(stopped));
                return Behaviors.stopped();
              });
            }),
            id,
            Props.empty());
    return stored;
  }

  private Map<String, UUID> tableIds(EmbeddedCassandra node) {

    List<Row> tables =
        session
            .execute(
                on(
                    node,
                    "SELECT table_name, id FROM system_schema.tables WHERE keyspace_name = '%s'"
                        .formatted(KEYSPACE)))
            .all();
    return tables.stream()
        .collect(Collectors.toMap(row -> row.getString(0), row -> row.getUuid(1)));
  }

  private SimpleStatement on(EmbeddedCassandra coordinator, String cql) {
    return SimpleStatement.newInstance(cql)
        .setNode(session.getMetadata().findNode(coordinator.contactPoint()).orElseThrow());
  }
}
