// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.protocol.AppendAll.Part;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.attempt.Call;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.ShardedStreams;
import io.holdfast.internal.entity.StreamHost;
import io.holdfast.internal.entity.Streams;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.SingleTries;
import io.holdfast.it.fixtures.StoredOwner;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * After an unknown outcome, the next linearizable answer of the same node tells for good whether
 * the call has taken effect. All streams are in one shard, on the other node of the cluster.
 */
@Tag("slow")
@Tag("store")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class UnknownThenReadTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** A shard that moves stops its actors after a second, whatever they wait for. */
  private static final String SETTINGS =
      """
      holdfast.event-store.number-of-shards = 1
      pekko.cluster.sharding.handoff-timeout = 6 s
      """;

  private static final Queue<CqlGate.Request> REQUESTS = new ConcurrentLinkedQueue<>();

  private static String keyspace;
  private static CqlGate gate;
  private static TestCluster cluster;
  private static ActorRef hostsRegion;
  private static EventStore store;
  private static EventStore hasty;

  /** The ways to learn whether a stream has an event. */
  enum Question {
    READ((on, id) -> on.readStream(id).thenApply(read -> !read.events().isEmpty())),
    LAST_EVENT((on, id) -> on.readLastEvent(id).thenApply(last -> last.isPresent())),
    VERSION((on, id) -> on.getStreamVersion(id).thenApply(version -> version > 0)),
    EXISTENCE(EventStore::streamExists),
    INFO((on, id) -> on.getStreamInfo(id).thenApply(info -> info.version() > 0)),
    CONFLICT((on, id) ->
        on.tryAppend(nothing(id).withExpectedVersion(ExpectedVersion.streamExists()))
            .thenApply(outcome -> !(outcome instanceof AppendOutcome.Conflict)));

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final BiFunction<EventStore, String, CompletionStage<Boolean>> ask;

    Question(BiFunction<EventStore, String, CompletionStage<Boolean>> ask) {
      this.ask = ask;
    }
  }

  @BeforeAll
  static void start() {
    keyspace = KEYSPACES.empty();
    gate = CqlGate.start(CASSANDRA.contactPoint());
    gate.watch(REQUESTS::add);
    cluster = TestCluster.start(CASSANDRA, keyspace, 1, gate.settings() + SETTINGS);
    get(cluster.store(0).ready());
    get(cluster.store(0).appendBatch(event("Order|other", "Placed")));
    hostsRegion = ClusterSharding.get(cluster.node(0).system()).shardRegion("holdfast-stream");
    store = cluster.addNode().store();
    get(store.ready());
    get(store.getStreamVersion("Order|other"));
    hasty = store.withTimeout(Duration.ofMillis(100));
  }

  @AfterEach
  void release() throws IOException {
    gate.releaseAnswers();
  }

  @AfterAll
  static void stop() {
    cluster.close();
    gate.close();
  }

  private static AppendBatchInput event(String stream, String type) {
    return AppendBatchInput.of(stream, List.of(NewEvent.of(type, "text")));
  }

  private static AppendBatchInput nothing(String stream) {
    return AppendBatchInput.of(stream, List.of());
  }

  private static List<String> types(String stream) {
    return get(store.readStream(stream)).events().stream().map(StreamDomainEvent::type).toList();
  }

  /** Makes a call whose time ends while the stream recovers, so that its attempt has no ticket. */
  private static void timeOutBeforeItsTurn(
      String stream, Function<EventStore, CompletionStage<?>> call) {
    gate.holdAnswers(CqlRequest.OWNERSHIP_READ.of(stream));
    failure(call.apply(hasty), UnknownOutcomeException.class);
    await().until(() -> gate.heldAnswers() > 0);
  }

  /** Ends the recovery after all requests that the node has sent have reached the shard. */
  private static void letTheStreamGoOn() throws IOException {
    get(store.getStreamVersion("Order|other"));
    gate.releaseAnswers();
  }

  @ParameterizedTest
  @Tag("essential")
  @EnumSource
  void anAppendThatStillWaitsIsNotStoredAfterAnAnswerWithoutIt(Question question)
      throws IOException {
    String stream = "Order|" + question;
    timeOutBeforeItsTurn(stream, on -> on.appendBatch(event(stream, "Placed")));

    CompletionStage<Boolean> isStored = question.ask.apply(store, stream);
    letTheStreamGoOn();
    if (!get(isStored)) {
      get(store.appendBatch(event(stream, "Placed")));
    }

    assertThat(types(stream)).containsExactly("Placed");
  }

  @Test
  void aStreamIsNotClosedAfterAnAnswerThatShowsItOpen() throws IOException {
    String stream = "Order|closed";
    timeOutBeforeItsTurn(stream, on -> on.closeStream(stream, ExpectedVersion.any()));

    CompletionStage<StreamInfo> first = store.getStreamInfo(stream);
    letTheStreamGoOn();
    boolean isClosed = get(first).closed();

    assertThat(get(store.tryAppend(event(stream, "Placed"))).failure().isPresent())
        .isEqualTo(isClosed);
  }

  @Test
  void aTransactionIsNotCommittedAfterAReadOfAnyOfItsStreamsHasMissedIt() throws IOException {
    AppendToStreams transfer =
        AppendToStreams.of(event("Account|a", "Debited"), event("Account|b", "Credited"));
    timeOutBeforeItsTurn("Account|b", on -> on.appendAll(transfer));

    assertThat(types("Account|a")).isEmpty();
    letTheStreamGoOn();
    get(store.appendBatch(nothing("Account|b")));
    get(store.appendAll(transfer));

    assertThat(types("Account|a")).containsExactly("Debited");
    assertThat(types("Account|b")).containsExactly("Credited");
  }

  /** A real timer cannot be made to end between the last part and the commit. */
  @Test
  void aTransactionWhoseTimeEndsDuringItsLastPartIsAborted() throws IOException {
    ActorSystem<?> node = cluster.node(1).system();
    EventStoreSettings settings = EventStoreSettings.of(node);
    InstantSource clock = InstantSource.system();
    Streams streams = new ShardedStreams(StreamHost.start(node, settings, clock), settings, clock);
    EventData event =
        new EventData("a", "Noted", SerializedPayload.json(1, ByteString.fromString("1")), null);
    List<String> ids = List.of("Account|c", "Account|d");
    List<Part> parts =
        ids.stream().map(id -> new Part(id, List.of(event), ExpectedVersion.any())).toList();

    gate.holdRequests(CqlRequest.EVENT_WRITE.of("Account|d"));
    Call call = new Call();
    var replies = streams.appendAll(parts, UUID.randomUUID(), false, call);
    await().until(() -> gate.heldAnswers() > 0);
    call.end();
    gate.releaseAnswers();

    assertThat(get(replies).values()).hasOnlyElementsOfType(StreamReply.Unavailable.class);
    assertThat(get(store.getStreamVersions(ids)).values()).containsOnly(0L);
  }

  @Test
  void aStreamWithTooManyUnknownWritesIsRefusedUntilTheNodeHasEndedThem() {
    String stream = "Order|failing";
    get(store.appendBatch(event(stream, "Placed")));
    SingleTries tries = SingleTries.of(cluster.node(1).system());
    gate.refuse(CqlRequest.EVENT_WRITE.of(stream));
    for (int i = 0; i < 100; i++) {
      failure(tries.append(stream, List.of("lost" + i)), UnknownOutcomeException.class);
    }
    gate.refuse(request -> false);

    assertThat(failure(store.appendBatch(event(stream, "Paid")), UnavailableException.class))
        .hasMessageContaining("100 writes");
    await()
        .until(() -> get(store.tryAppend(event(stream, "Paid"))) instanceof AppendOutcome.Stored);
    assertThat(types(stream)).containsExactly("Placed", "Paid");
  }

  /** It comes last, because the streams move to the caller's node. */
  @Test
  @Order(Integer.MAX_VALUE)
  void aReadEndsTheWriteOfAFormerOwnerAndOtherReadsWriteNothing() throws IOException {
    String old = "Order|old";
    String fresh = "Order|new";
    String untouched = "Order|untouched";
    get(store.appendBatch(event(old, "Placed")));
    get(store.appendBatch(event(untouched, "Placed")));
    StoredOwner formerOwner = StoredOwner.of(CASSANDRA.session(), keyspace, untouched);

    REQUESTS.clear();
    gate.holdRequests(CqlRequest.EVENT_WRITE);
    CompletionStage<AppendBatchResult> toOld = hasty.appendBatch(event(old, "Paid"));
    CompletionStage<AppendBatchResult> toNew =
        hasty.appendBatch(event(fresh, "Paid").withExpectedVersion(ExpectedVersion.noStream()));
    Stream.of(toOld, toNew).forEach(call -> failure(call, UnknownOutcomeException.class));
    for (String stream : List.of(old, fresh)) {
      await().until(() -> REQUESTS.stream().anyMatch(CqlRequest.EVENT_WRITE.of(stream)));
    }
    gate.holdNoMore();
    get(Patterns.gracefulStop(hostsRegion, Patience.LIMIT, ShardRegion.gracefulShutdownInstance()));

    assertThat(types(old)).containsExactly("Placed");
    assertThat(types(fresh)).isEmpty();
    REQUESTS.clear();
    gate.releaseAnswers();
    // The former owner reads its inbox when its rows have arrived.
    await().until(() -> REQUESTS.stream().anyMatch(CqlRequest.FENCE_READ));
    get(store.appendBatch(event(old, "Paid")));
    get(store.appendBatch(event(fresh, "Paid")));
    assertThat(List.of(types(old), types(fresh)))
        .containsExactly(List.of("Placed", "Paid"), List.of("Paid"));

    REQUESTS.clear();
    assertThat(types(untouched)).containsExactly("Placed");
    assertThat(types("Order|absent")).isEmpty();
    assertThat(REQUESTS)
        .filteredOn(request -> request.mentions(untouched) || request.mentions("Order|absent"))
        .isNotEmpty()
        .allMatch(request -> request.cql().startsWith("SELECT"));
    assertThat(StoredOwner.of(CASSANDRA.session(), keyspace, untouched)).isEqualTo(formerOwner);
  }
}
