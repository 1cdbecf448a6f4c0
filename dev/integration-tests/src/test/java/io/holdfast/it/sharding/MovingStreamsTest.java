// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.sharding;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.protocol.AppendAll;
import io.holdfast.eventstore.protocol.StreamActors;
import io.holdfast.it.fixtures.Account;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.Dropped;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams change their nodes or leave memory while they are used. */
@Tag("slow")
@Tag("store")
class MovingStreamsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** A prepared stream waits 10 s for its transaction. */
  private static final Duration PROMPT = Duration.ofSeconds(7);

  /** A call that needs its ordinary retry, after a third of these times, outlasts the test. */
  private static final String NO_ORDINARY_RETRIES =
      "holdfast.event-store { append-timeout = 1 hour, read-timeout = 1 hour }";

  private static final String REGION = "/system/sharding/holdfast-stream";
  private static final int SHARDS = 100;
  private static final int STREAMS = 20;
  private static final int PAUSE_MILLIS = 100;

  private final String keyspace = KEYSPACES.empty();
  private final List<Node> nodes = new ArrayList<>();
  private final List<Caller> callers = new ArrayList<>();
  private final AtomicInteger dropped = new AtomicInteger();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final Map<String, Long> slowestMillis = new ConcurrentHashMap<>();
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

  /** Makes one call after the other, until its node has handed its streams over. */
  private final class Caller {
    final AtomicLong calls = new AtomicLong();
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    final String kind;
    final int pauseMillis;
    final IntFunction<CompletionStage<?>> call;
    volatile boolean stops;

    Caller(Node node, String kind, int pauseMillis, IntFunction<CompletionStage<?>> call) {
      this.kind = kind;
      this.pauseMillis = pauseMillis;
      this.call = call;
      CoordinatedShutdown.get(node.system())
          .addTask(
              CoordinatedShutdown.PhaseClusterLeave(),
              "stop-calls",
              () -> {
                stops = true;
                return completedFuture(Done.getInstance());
              });
      callers.add(this);
      next();
    }

    private void next() {
      if (stops) {
        ended.complete(null);
        return;
      }
      long began = System.nanoTime();
      call.apply((int) calls.get())
          .whenComplete((done, failure) -> {
            slowestMillis.merge(kind, (System.nanoTime() - began) / 1_000_000, Math::max);
            if (failure != null) {
              failures.add(kind + ": " + failure);
            }
            calls.incrementAndGet();
            CompletableFuture.delayedExecutor(pauseMillis, MILLISECONDS, Runnable::run)
                .execute(this::next);
          });
    }
  }

  @AfterEach
  void stop() {
    callers.forEach(caller -> caller.stops = true);
    while (!nodes.isEmpty()) {
      nodes.remove(nodes.size() - 1).leave();
    }
  }

  private Node start(String settings) {
    Behavior<DeadLetter> counter =
        Behaviors.receiveMessage(letter -> {
          dropped.addAndGet(letter.message() instanceof Dropped ? 1 : 0);
          return Behaviors.same();
        });
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.setup(context -> {
              var subscribe =
                  new EventStream.Subscribe<>(DeadLetter.class, context.spawnAnonymous(counter));
              context.getSystem().eventStream().tell(subscribe);
              return Behaviors.empty();
            }),
            "moving",
            ConfigFactory.parseString(
                    """
                    holdfast.cassandra.keyspace = "%s"
                    pekko {
                      actor.provider = cluster
                      remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                      cluster.downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
                      cluster.jmx.enabled = off
                      # The nodes share a JVM. If it pauses, a stopping one would seem to be alone.
                      cluster.failure-detector.acceptable-heartbeat-pause = 1 minute
                      coordinated-shutdown.run-by-jvm-shutdown-hook = off
                    }
                    %s
                    """
                        .formatted(keyspace, settings))
                .withFallback(CASSANDRA.config())
                .withFallback(ConfigFactory.load()));
    EventStore store =
        EventStore.builder(system).serializer(JsonEventSerializer.of(Account.Event.class)).start();
    Node node = new Node(system, store);
    nodes.add(node);
    Cluster.get(system).join(Cluster.get(nodes.get(0).system()).selfAddress());
    get(store.ready());
    return node;
  }

  private static AppendBatchInput deposit(String stream) {
    return AppendBatchInput.of(stream, List.of(NewEvent.of("Deposited", new Account.Deposited(1))));
  }

  private CompletionStage<?> counted(CompletionStage<?> write, String... streams) {
    return write.thenRun(
        () -> List.of(streams).forEach(id -> acknowledged.merge(id, 1L, Long::sum)));
  }

  private CompletionStage<?> append(EventStore store, String stream) {
    return counted(
        store.append(AppendEventInput.of(stream, "Deposited", new Account.Deposited(1))), stream);
  }

  private CompletionStage<?> transfer(EventStore store, String from, String to) {
    return counted(store.appendAll(AppendToStreams.of(deposit(from), deposit(to))), from, to);
  }

  private CompletionStage<?> transferByMessage(ActorSystem<?> system, String from, String to) {
    var payload = SerializedPayload.json(1, ByteString.fromString("{}"));
    List<EventData> events = List.of(new EventData("told", "Noted", payload, null));
    List<AppendAll.Part> parts =
        List.of(
            new AppendAll.Part(from, events, ExpectedVersion.any()),
            new AppendAll.Part(to, events, ExpectedVersion.any()));
    CompletionStage<AppendAll.Reply> answer =
        AskPattern.ask(
            StreamActors.start(system).severalStreams(),
            replyTo -> new AppendAll(parts, replyTo),
            Patience.LIMIT,
            system.scheduler());
    return counted(
        answer.thenAccept(reply -> assertThat(reply).matches(AppendAll.Reply::isStored)), from, to);
  }

  private static String stream(String type, int number) {
    return type + "|" + number % STREAMS;
  }

  private void load(Node node) {
    EventStore store = node.store();
    var accounts = CommandService.of(store, new Account(), Account.Event.class);
    String own = "Of" + callers.size();
    Map<String, IntFunction<CompletionStage<?>>> kinds =
        Map.of(
            "append", i -> append(store, stream("Shared", i)),
            "read", i -> store.readLastEvent(stream("Shared", i)),
            "version", i -> store.getStreamVersion(stream("Absent", i)),
            "change", i -> store.setStreamMetadata(stream(own, i), StreamMetadata.none()),
            "transaction", i -> transfer(store, stream("Shared", i), stream("Other", i)),
            "command",
                i -> counted(accounts.handle(stream(own, i), new Account.Post(1)), stream(own, i)));
    kinds.forEach((kind, call) -> new Caller(node, kind, PAUSE_MILLIS, call));
  }

  /** A caller that never pauses meets the moment in which Sharding drops messages. */
  private Caller busy(Node node, List<String> streams) {
    return new Caller(
        node,
        "busy",
        0,
        i -> node.store().getStreamVersion(streams.get(i % streams.size()), ReadConsistency.OWNER));
  }

  private void awaitCalls(int more) {
    List<Long> goals = callers.stream().map(caller -> caller.calls.get() + more).toList();
    for (int i = 0; i < goals.size(); i++) {
      Caller caller = callers.get(i);
      long goal = goals.get(i);
      await().until(() -> caller.ended.isDone() || caller.calls.get() >= goal);
    }
  }

  private static Object ask(Node node, String path, Object question) {
    return get(
        Patterns.ask(node.system().classicSystem().actorSelection(path), question, Patience.LIMIT));
  }

  private static ActorRef actor(Node node, String path) {
    return ((ActorIdentity) ask(node, path, new Identify(0))).getActorRef().orElseThrow();
  }

  private static Set<String> shardsOn(Node node) {
    Object stats = ask(node, REGION, ShardRegion.getRegionStatsInstance());
    return ((ShardRegion.ShardRegionStats) stats).getStats().keySet();
  }

  private static List<String> streamsOf(int shard, int count) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "Near|" + i)
        .filter(id -> Math.abs(id.hashCode() % SHARDS) == shard)
        .limit(count)
        .toList();
  }

  private Node hostOfShardZero() {
    return nodes.stream().filter(node -> shardsOn(node).contains("0")).findFirst().orElseThrow();
  }

  private void assertNoCallHasSuffered() {
    callers.forEach(caller -> caller.stops = true);
    callers.forEach(caller -> get(caller.ended));
    System.out.println("Dropped messages: " + dropped + ", slowest calls in ms: " + slowestMillis);
    Map<String, Long> stored =
        get(nodes.get(0).store().getStreamVersions(List.copyOf(acknowledged.keySet())));
    assertSoftly(softly -> {
      softly.assertThat(failures).isEmpty();
      softly.assertThat(stored).isEqualTo(acknowledged);
    });
  }

  /** The oldest node leaves each time, so the coordinator moves, too. */
  @Test
  @Tag("essential")
  void aScaleOutAndARollingDeploymentCostNoCall() {
    Node first = start(NO_ORDINARY_RETRIES);
    List<String> everywhere =
        IntStream.range(0, SHARDS).mapToObj(shard -> streamsOf(shard, 1).get(0)).toList();
    everywhere.forEach(stream -> get(append(first.store(), stream)));
    load(first);
    load(start(NO_ORDINARY_RETRIES));
    load(start(NO_ORDINARY_RETRIES));
    Caller busy = busy(first, streamsOf(0, 1)); // Pekko moves the lowest shards first.
    await().until(() -> shardsOn(first).size() < SHARDS);
    busy.stops = true;
    get(busy.ended);
    for (int i = 0; i < 2; i++) {
      load(start(NO_ORDINARY_RETRIES));
      awaitCalls(2);
      Node oldest = nodes.remove(0);
      busy(oldest, everywhere);
      shardsOn(oldest).stream()
          .limit(3)
          .forEach(shard -> busy(oldest, streamsOf(Integer.parseInt(shard), 1)));
      oldest.leave();
    }

    assertNoCallHasSuffered();
    assertThat(dropped).hasPositiveValue();
  }

  /** Calls to a shard wait from the end of its actor until another node has it. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aStoppingNodeLeavesOnlyFewShardsWithoutANodeAtATime(int stopping) {
    String patient =
        """
        pekko.cluster.sharding { rebalance-interval = 1 hour, updating-state-timeout = 1 hour }
        pekko.coordinated-shutdown.phases.service-stop.timeout = 1 hour
        """;
    start(patient);
    start(patient);
    List<String> streams = IntStream.range(0, 40).mapToObj(i -> streamsOf(i, 1).get(0)).toList();
    streams.forEach(stream -> get(append(nodes.get(0).store(), stream)));
    Node leaver = nodes.remove(stopping);
    Node stayer = nodes.get(0);
    Set<String> moving = shardsOn(leaver);
    assertThat(moving).hasSizeGreaterThan(10);
    AtomicInteger ended = new AtomicInteger(streams.size() - moving.size());
    List<CompletionStage<Integer>> homeless = new ArrayList<>();
    for (String shard : moving) {

      homeless.add(
          // This only watches the actor, because Identify does not stop it.
          Patterns.gracefulStop(
                  actor(leaver, REGION + "/" + shard), Patience.LIMIT, new Identify(0))
              .thenApply(end -> ended.incrementAndGet() - shardsOn(stayer).size()));
    }

    leaver.leave();

    assertThat(homeless).allSatisfy(count -> assertThat(get(count)).isLessThanOrEqualTo(3));
    assertNoCallHasSuffered();
  }

  /** The first stream holds the hand-off up, and the second cannot be reached before its end. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionGivesWayToTheHandOffOfItsShard(boolean isMessage) throws IOException {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint())) {
      start(gate.contactPoint());
      start(gate.contactPoint());
      List<String> streams = streamsOf(0, 2).stream().sorted().toList();
      get(transfer(nodes.get(0).store(), streams.get(0), streams.get(1)));
      Node host = hostOfShardZero();
      nodes.remove(host);

      gate.holdAnswers(CqlRequest.EVENT_WRITE.of(streams.get(0)));
      CompletionStage<?> transfer =
          isMessage
              ? transferByMessage(nodes.get(0).system(), streams.get(0), streams.get(1))
              : transfer(nodes.get(0).store(), streams.get(0), streams.get(1));
      await().until(() -> gate.heldAnswers() > 0);
      host.system().terminate();
      await()
          .until(() ->
              ((ActorIdentity) ask(host, REGION + "/0/HandOffStopper", new Identify(0)))
                  .getActorRef()
                  .isPresent());
      long began = System.nanoTime();
      gate.releaseAnswers();
      get(transfer);

      assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(PROMPT);
      assertNoCallHasSuffered();
      host.leave();
      stop();
    }
  }

  /** A busy node may make a call before it has taken note of the end of its region. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("essential")
  void aTransactionGoesThroughAnotherNodeAsSoonAsTheRegionHasEnded(boolean isMessage) {
    start(NO_ORDINARY_RETRIES);
    Node leaver = start(NO_ORDINARY_RETRIES);
    await()
        .until(() -> Cluster.get(leaver.system()).selfMember().status().equals(MemberStatus.up()));
    get(transfer(leaver.store(), "Shared|1", "Other|1"));
    var watcher = (InternalActorRef) actor(leaver, "/system/holdfast-handoffs-holdfast-stream");
    watcher.suspend();
    try {
      get(
          Patterns.gracefulStop(
              actor(leaver, REGION), Patience.LIMIT, ShardRegion.gracefulShutdownInstance()));
      CompletionStage<?> transfer =
          isMessage
              ? transferByMessage(leaver.system(), "Shared|1", "Other|1")
              : transfer(leaver.store(), "Shared|1", "Other|1");
      get(transfer);
    } finally {
      watcher.resume(null);
    }
    assertNoCallHasSuffered();
  }

  @Test
  void callersOfBothNodesGetTheirShareOfStreamsThatDoNotFitInMemory() {
    start("holdfast.event-store.max-active-streams = 4");
    start("holdfast.event-store.max-active-streams = 4");
    List<String> streams = streamsOf(0, 12);
    streams.forEach(stream -> get(append(nodes.get(0).store(), stream)));
    Node host = hostOfShardZero();
    for (Node node : nodes) {
      String kind = node.equals(host) ? "local" : "remote";
      streams.forEach(stream -> new Caller(node, kind, 0, i -> append(node.store(), stream)));
    }
    await().until(() -> callsOf("local") + callsOf("remote") > 3_000);

    System.out.println("Local calls: " + callsOf("local") + ", remote: " + callsOf("remote"));
    assertThat(callsOf("remote")).isBetween(callsOf("local") / 3, callsOf("local") * 3);
    assertNoCallHasSuffered();
  }

  private long callsOf(String kind) {
    return callers.stream()
        .filter(caller -> caller.kind.equals(kind))
        .mapToLong(caller -> caller.calls.get())
        .sum();
  }
}
