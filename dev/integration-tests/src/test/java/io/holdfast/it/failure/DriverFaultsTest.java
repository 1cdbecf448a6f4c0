// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.DefaultWriteType;
import com.datastax.oss.driver.api.core.servererrors.WriteTimeoutException;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.api.core.tracker.RequestTracker;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cassandra.SessionSetup;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.fence.Decision;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.StateWriter;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.TextActor;
import io.holdfast.test.TcpRelay;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ordinary events that meet faults of the driver. All timeouts and limits have their defaults. */
@Tag("slow")
@Tag("store")
class DriverFaultsTest {
  /** Longer than Cassandra's timeout for writes. */
  private static final Duration PAUSE = Duration.ofMillis(2_500);

  private static final int MAX_CONCURRENT_REQUESTS = 500;
  private static final AtomicInteger CONDITIONAL_TIMEOUTS = new AtomicInteger();

  private static EmbeddedCassandra cassandra;
  private static CqlSession operator;

  private final String prefix = UUID.randomUUID() + "|";
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final AtomicInteger closedConnections = new AtomicInteger();
  private final AtomicInteger contendedWrites = new AtomicInteger();
  private volatile boolean contends = true;
  private ActorSystem system;
  private DurableStateUpdateStore<Object> states;

  /** Counts the conditional writes that Cassandra answers with a timeout. */
  public static final class Timeouts implements RequestTracker {
    /** Called by the driver. */
    public Timeouts(DriverContext context) {}

    @Override
    public void onNodeError(
        Request request,
        Throwable error,
        long latencyNanos,
        DriverExecutionProfile profile,
        Node node,
        String logPrefix) {
      if (error instanceof WriteTimeoutException timeout
          && timeout.getWriteType() == DefaultWriteType.CAS) {
        CONDITIONAL_TIMEOUTS.incrementAndGet();
      }
    }

    @Override
    public void close() {}
  }

  @BeforeAll
  static void startCassandra() {
    cassandra =
        EmbeddedCassandra.builder()
            .disposable()
            .setting("write_request_timeout", "2s") // as in production
            .setting("cas_contention_timeout", "1s")
            .start();
    operator =
        CqlSession.builder()
            .withConfigLoader(
                TestConfig.driver("datastax-java-driver.advanced.metadata.schema.enabled = off"))
            .addContactPoint(cassandra.contactPoint())
            .withLocalDatacenter(cassandra.datacenter())
            .build();
  }

  @AfterAll
  static void stopCassandra() {
    operator.closeAsync();
    cassandra.close();
  }

  @AfterEach
  void stop() throws Exception {
    contends = false;
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  private void start(int port, boolean isShared) {
    String settings =
        """
        pekko.persistence.journal.plugin = holdfast.journal
        datastax-java-driver {
          basic.contact-points = ["127.0.0.1:%s"]
          basic.load-balancing-policy.local-datacenter = "%s"
          advanced.request-tracker.classes = ["%s"]
        }
        """
            .formatted(port, cassandra.datacenter(), Timeouts.class.getName());
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(
                ConfigFactory.parseString(settings).withFallback(ConfigFactory.load())));
    if (isShared) {
      CqlSession session =
          SessionSetup.sessionBuilder()
              .withConfigLoader(DriverConfigLoader.fromString(settings))
              .build();
      opened.push(session::closeAsync);
      setup = setup.and(new SessionSetup(session));
    }
    system = ActorSystem.create("faults", setup);
    opened.push(() -> Stages.end(system));
    states = StateWriter.store(system, "holdfast.durable-state-store");
    await().ignoreExceptions().until(() -> get(states.getObject(prefix)).revision() == 0);
  }

  @Test
  void aTimeoutOfAConditionalWriteCostsNoOtherCall() {
    TcpRelay relay =
        TcpRelay.start(
            cassandra.contactPoint(),
            () -> new TcpRelay.Connection(this::passUntilClosed, InputStream::transferTo));
    opened.push(relay);
    start(relay.port(), false);
    List<ActorRef<TextActor.Command>> actors =
        many(20, i -> Adapter.spawnAnonymous(system, TextActor.create(prefix + "actor" + i)));
    assertThat(append(actors)).map(Stages::get).containsOnly(1L);
    CassandraStorage storage = new CassandraStorage(system);
    UUID transaction = UUID.randomUUID();
    List<CompletionStage<?>> writers = many(50, i -> contend(storage, transaction));
    await().until(() -> contendedWrites.get() > writers.size());
    closedConnections.set(0); // the driver has tried other protocols first
    CONDITIONAL_TIMEOUTS.set(0);

    cassandra.pause();
    await().pollDelay(PAUSE).until(() -> true);
    cassandra.resume();
    await().until(() -> CONDITIONAL_TIMEOUTS.get() > 0);
    contends = false;

    List<CompletionStage<Long>> reads = many(100, this::readRevision);
    assertThat(append(actors)).map(Stages::get).containsOnly(2L);
    assertThat(reads).map(Stages::get).containsOnly(0L);
    writers.forEach(Stages::get);
    assertThat(closedConnections).as("closed connections").hasValue(0);
  }

  private void passUntilClosed(InputStream from, OutputStream to) throws IOException {
    try {
      from.transferTo(to);
    } finally {
      closedConnections.incrementAndGet();
    }
  }

  /**
   * Writes one row again and again, whatever the outcome. A single Cassandra node waits for no
   * replica, so only writes that contend for a row are sure to time out there. The public API would
   * make them one after the other.
   */
  private CompletionStage<Boolean> contend(CassandraStorage storage, UUID transaction) {
    return storage
        .decide(transaction, Decision.COMMIT)
        .handle((decision, failure) -> contendedWrites.incrementAndGet())
        .thenComposeAsync(
            count ->
                contends ? contend(storage, transaction) : CompletableFuture.completedFuture(true),
            system.dispatcher());
  }

  private static List<CompletionStage<Long>> append(List<ActorRef<TextActor.Command>> actors) {
    return many(
        actors.size(),
        i -> {
          CompletableFuture<Long> stored = new CompletableFuture<>();
          actors.get(i).tell(new TextActor.Append(List.of("text"), stored));
          return stored;
        });
  }

  /** Cassandra forgets the prepared statements of the table. */
  @ParameterizedTest(name = "shared session: {0}")
  @ValueSource(booleans = {false, true})
  void aChangedTableCostsNoCallWhileAllTurnsAreTaken(boolean isShared) throws IOException {
    CqlGate gate = CqlGate.start(cassandra.contactPoint());
    opened.push(gate);
    start(gate.address().getPort(), isShared);
    operator.execute(
        "ALTER TABLE holdfast.durable_states WITH gc_grace_seconds = "
            + (isShared ? 900_001 : 900_002));

    gate.holdAnswers(request -> request.cql().contains("durable_states"));
    List<CompletionStage<Long>> reads = many(1_500, this::readRevision);
    await().until(() -> gate.heldAnswers() == MAX_CONCURRENT_REQUESTS);
    gate.releaseAnswers();

    assertThat(reads).map(Stages::get).containsOnly(0L);
  }

  private CompletionStage<Long> readRevision(int caller) {
    return states.getObject(prefix + caller).thenApply(found -> found.revision());
  }

  private static <T> List<T> many(int count, IntFunction<T> one) {
    return IntStream.range(0, count).mapToObj(one).toList();
  }
}
