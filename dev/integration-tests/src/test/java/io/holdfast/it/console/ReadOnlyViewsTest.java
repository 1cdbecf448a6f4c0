// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.console;

import static io.holdfast.it.console.ConsoleRequests.read;
import static io.holdfast.it.console.ConsoleRequests.request;
import static io.holdfast.it.console.ConsoleRequests.send;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.holdfast.console.HoldfastConsole;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.SerializerCheck;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.UnsettledStream;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.HostedStreams;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.ToolConsole;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Looks at a keyspace whose writers have died. A service's own readers would write there: they
 * revoke the writer of {@code Lost|1}, whose last event is only in the log, and have {@code Torn|1}
 * claimed, whose takeover was cut off.
 */
@Tag("slow")
@Tag("sample")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReadOnlyViewsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  record Placed(String room) {}

  record Noted(String room) {}

  record Remind() {}

  private static final EventSerializer SERIALIZER =
      JsonEventSerializer.lossless()
          .register(Placed.class)
          .register(Noted.class)
          .register(Remind.class)
          .register(WorkflowEvent.class)
          .build();

  private static final ProcessManager<String, Noted> STAY =
      ProcessManager.named("Stay", "", Noted.class, (state, noted) -> "in the " + noted.room())
          .on(
              "Booking",
              Placed.class,
              (step, placed) ->
                  step.record(new Noted(placed.room())).schedule(Duration.ofDays(30), new Remind()))
          .onDeadline(Remind.class, (step, remind) -> step.end());

  private static final String PROCESS = "Stay.process|1";

  /** An idle service writes its heartbeats. */
  private static final Pattern HEARTBEAT = Pattern.compile("\\.(nodes|writers) ");

  private static final Queue<RegisteredWriter> DEAD = new ConcurrentLinkedQueue<>();
  private static final Queue<CqlGate.Request> WRITES = new ConcurrentLinkedQueue<>();
  private static final Queue<UnsettledStream> WANTED_CLAIMS = new ConcurrentLinkedQueue<>();

  private static String keyspace;
  private static CqlGate gate;
  private static TestCluster service;
  private static ActorSystem<Void> system;

  @BeforeAll
  static void start() {
    keyspace = CASSANDRA.newKeyspaceName();
    gate = CqlGate.start(CASSANDRA.contactPoint());
    service =
        node(
            gate.settings()
                + """
                holdfast.console { port = 0, actions = on, show-decrypted = on }
                holdfast.query.settle-timeout = 1 s
                """);
    system = service.node(0).system();
    CassandraStorage storage = new CassandraStorage(system);
    get(storage.connect());
    postponeSweeps(storage);
    runAndKill((writer, network) -> {
      startProcess(writer);
      loseEvent(writer, network, storage);
    });

    runAndKill((writer, network) -> loseLogEntry(writer, network, storage, "Torn|1"));
    var torn = get(storage.readOwnership("Torn|1")).orElseThrow().owners().get(0);
    get(storage.revoke(torn.writer(), Map.of("Torn|1", torn.epoch())));

    var listener =
        system.systemActorOf(
            Behaviors.<UnsettledStream>receiveMessage(stream -> {
              WANTED_CLAIMS.add(stream);
              return Behaviors.same();
            }),
            "wanted-claims",
            Props.empty());
    system
        .classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(listener), UnsettledStream.class);
    gate.watch(request -> {
      if (!request.cql().startsWith("SELECT") && !request.cql().startsWith("DESCRIBE")) {
        WRITES.add(request);
      }
    });
  }

  /** The service would clean up by itself once the heartbeats have been missing for a while. */
  private static void postponeSweeps(CassandraStorage storage) {
    Runnable beat =
        () ->
            DEAD.forEach(writer ->
                storage.heartbeat(writer.id(), writer.number(), Instant.now(), /* idleAt= */ 0));
    system
        .scheduler()
        .scheduleWithFixedDelay(
            Duration.ZERO, Duration.ofSeconds(2), beat, system.executionContext());
  }

  private static TestCluster node(String settings) {
    return TestCluster.start(
        CASSANDRA, keyspace, 1, settings, store -> store.serializer(SERIALIZER));
  }

  private static void runAndKill(BiConsumer<EventStore, CqlGate> work) {
    try (CqlGate network = CqlGate.start(CASSANDRA.contactPoint());
        TestCluster writer =
            node(
                WriterLogs.NO_VOIDING
                    + network.settings()
                    + "pekko.coordinated-shutdown { run-by-actor-system-terminate = off }")) {
      work.accept(writer.store(0), network);
      network.kill();
      DEAD.addAll(get(new CassandraStorage(system).readWriters(1)));
    }
  }

  private static void startProcess(EventStore store) {
    Workflows workflows = Workflows.builder(store).run(STAY).start();
    get(append(store, "Booking|1"));
    get(workflows.awaitIdle(Patience.LIMIT));
    get(workflows.subscription("Stay").pause());
    get(workflows.stop());
  }

  private static void loseEvent(EventStore store, CqlGate network, CassandraStorage storage) {
    get(append(store, "Lost|1"));
    UUID owner = get(storage.readOwnership("Lost|1")).orElseThrow().owners().get(0).writer();

    network.holdRequests(CqlRequest.EVENT_WRITE.of("Lost|1"));
    var _ = append(store, "Lost|1");
    await().until(() -> network.heldAnswers() > 0);
    await()
        .until(() ->
            WriterLogs.read(storage, owner).stream()
                .flatMap(row -> row.entries().stream())
                .anyMatch(entry ->
                    entry.persistenceId().equals("Lost|1") && entry.lastSequenceNr() == 2));
  }

  private static void loseLogEntry(
      EventStore store, CqlGate network, CassandraStorage storage, String stream) {
    AppendBatchInput note =
        AppendBatchInput.of(stream, List.of(NewEvent.of("Noted", new Noted("cellar"))));
    get(store.appendBatch(note));
    long next = get(store.getStreamInfo(stream)).version() + 1;
    WriterLogs.awaitSettled(
        storage, get(storage.readOwnership(stream)).orElseThrow().owners().get(0).writer());
    network.holdRequests(CqlRequest.LOG_WRITE);
    var _ = store.appendBatch(note);
    await()
        .until(() -> network.heldAnswers() > 0 && get(storage.readBatch(stream, next)).isPresent());
  }

  private static CompletionStage<?> append(EventStore store, String stream) {
    return store.appendBatch(
        AppendBatchInput.of(stream, List.of(NewEvent.of("Placed", new Placed("attic")))));
  }

  @AfterAll
  static void stop() {
    service.close();
    gate.close();
  }

  @BeforeEach
  void forgetWrites() {
    WRITES.clear();
    WANTED_CLAIMS.clear();
  }

  private static void lookAtEachView(URI link) {
    // This completes only after the feed has tried to revoke the writer.
    await()
        .untilAsserted(
            () -> assertThat(read(link, "/recent-streams")).contains("Lost|1", "\"behind\":false"));
    assertThat(read(link, "/subscriptions")).contains("Stay.process");
    assertThat(read(link, "/processes/Stay")).contains("Remind");
    for (String path :
        List.of(
            "/streams",
            "/streams/Lost%7C1",
            "/streams/Lost%7C1/info",
            "/streams/Lost%7C1/last-change",
            "/streams/Lost%7C1/related",
            "/search?type=Placed&from=1970-01-01T00:00:00Z&to=9000-01-01T00:00:00Z",
            "/subscriptions/Stay.process/parked",
            "/processes",
            "/processes/Stay/1")) {
      read(link, path);
    }
    assertThat(send(request(link, "/streams/Torn%7C1")).statusCode()).isEqualTo(503);
  }

  private static void assertNothingIsWritten() {
    assertAll(
        () ->
            assertThat(WRITES)
                .filteredOn(write -> !HEARTBEAT.matcher(write.cql()).find())
                .isEmpty(),
        () -> assertThat(WANTED_CLAIMS).isEmpty());
  }

  @Test
  void aConsoleInAServiceWritesNothingEvenIfItMayAct() {
    try (HoldfastConsole console = HoldfastConsole.start(service.store(0))) {
      lookAtEachView(console.link());
    }
    assertNothingIsWritten();
  }

  @Test
  void theToolWritesNothingEvenIfItMayAct() {
    try (ToolConsole tool = new ToolConsole(gate.address(), keyspace, "--actions")) {
      lookAtEachView(tool.link());
    }
    assertNothingIsWritten();
  }

  @Test
  void aSerializerCheckInAServiceWritesNothing() {
    assertThat(get(SerializerCheck.run(system.settings().config(), SERIALIZER)).events())
        .isPositive();
    assertNothingIsWritten();
  }

  /** Runs last, because a running manager writes. */
  @Test
  @Order(Integer.MAX_VALUE)
  void showsAStateWithoutTheActorThatMayTakeItsStreamOver() {
    Workflows workflows = Workflows.builder(service.store(0)).run(STAY).start();
    try (HoldfastConsole console = HoldfastConsole.start(service.store(0))) {
      assertThat(read(console.link(), "/processes/Stay/1")).contains("\"state\":\"in the attic\"");
    } finally {
      get(workflows.stop());
    }
    assertThat(WRITES).filteredOn(write -> write.mentions(PROCESS)).isEmpty();
    assertThat(get(HostedStreams.of(system))).noneMatch(id -> id.contains("Stay.process"));
  }
}
