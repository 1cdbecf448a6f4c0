// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.transaction;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlGate.Request;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The requests of transactions, on two nodes. */
@Tag("slow")
@Tag("store")
class TransactionRequestsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final Predicate<Request> DECISION = TransactionRequestsTest::isDecision;
  private static final Queue<Request> REQUESTS = new ConcurrentLinkedQueue<>();
  private static final int STOCK = 50;

  private static CqlGate gate;
  private static TestCluster cluster;

  record Sold() {}

  private static final class Item implements StreamDecider<Sold, Integer, Sold> {
    @Override
    public Integer initialState() {
      return STOCK;
    }

    @Override
    public StatePolicy<Integer> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Sold> decide(Sold sale, Integer stock) {
      if (stock == 0) {
        throw new CommandRefusedException("sold out");
      }
      return List.of(sale);
    }

    @Override
    public Integer evolve(Integer stock, Sold sale) {
      return stock - 1;
    }
  }

  private final EventStore store = cluster.store(0);
  private final CommandService<Sold, Integer, Sold> items =
      CommandService.of(store, new Item(), Sold.class);

  @BeforeAll
  static void start() {
    gate = CqlGate.start(CASSANDRA.contactPoint());
    gate.watch(REQUESTS::add);
    cluster =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            2,
            gate.settings(),
            builder -> builder.serializer(JsonEventSerializer.of(Sold.class, WorkflowEvent.class)));
  }

  @AfterAll
  static void stop() {
    cluster.close();
    gate.close();
  }

  @BeforeEach
  void forgetRequests() throws IOException {
    gate.releaseAnswers();
    REQUESTS.clear();
  }

  private Commands sell(String stream) {
    return items.command(stream, new Sold());
  }

  private static List<String> ids(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  @Test
  void createsAndWritesItsStreamsSideBySide() throws IOException {
    List<String> ids = ids("part-", 2);
    for (CqlRequest write : List.of(CqlRequest.BIRTH, CqlRequest.EVENT_WRITE)) {
      for (int node = 0; node < 2; node++) { // The first stream is on only one of them.
        List<String> streams = write == CqlRequest.BIRTH ? ids("new-" + node, 2) : ids;
        var service = CommandService.of(cluster.store(node), new Item(), Sold.class);
        REQUESTS.clear();
        gate.holdAnswers(write.of(streams.get(0)));
        var both =
            service
                .command(streams.get(0), new Sold())
                .and(service.command(streams.get(1), new Sold()))
                .commit();
        await()
            .until(() ->
                gate.heldAnswers() > 0 && REQUESTS.stream().anyMatch(write.of(streams.get(1))));
        assertThat(REQUESTS).noneMatch(DECISION);
        gate.releaseAnswers();
        get(both);
      }
    }
  }

  @Test
  void checksAStreamWithOneConditionalWrite() {
    get(items.handle("checked", new Sold()));
    for (String stream : List.of("checked", "absent")) {
      get(
          store.appendAll(
              AppendToStreams.of()
                  .checking(stream, ExpectedVersion.exactly(stream.equals("absent") ? 0 : 1))));
      assertThat(REQUESTS)
          .filteredOn(request -> request.mentions(stream) && request.cql().contains(" IF "))
          .hasSize(1);
      var row = get(new CassandraStorage(cluster.node(0).system()).readOwnership(stream));
      assertThat(row.orElseThrow().checkedBy()).isNotNull();
    }
  }

  /** The closed order fails alone, and the item refuses the nine that come too late. */
  @Test
  @Tag("essential")
  void transactionsShareCommitsAndKeepTheirOutcomes() throws IOException {
    List<String> orders = ids("buyer-", STOCK + 10);
    get(store.closeStream("buyer-7", ExpectedVersion.any()));
    gate.holdRequests(DECISION);
    var pending =
        Stages.resultsByItem(
            orders,
            order ->
                sell(order)
                    .and(sell("item").withSharedCommit())
                    .withId(order)
                    .commit()
                    .handle((decided, failure) ->
                        failure == null ? "sold" : failure.getClass().getSimpleName()));
    await().until(() -> gate.heldAnswers() > 0);
    gate.releaseAnswers();

    Map<String, String> outcomes = get(pending);
    assertThat(outcomes).containsEntry("buyer-7", "StreamClosedException");
    assertThat(outcomes.values()).filteredOn("CommandRefusedException"::equals).hasSize(9);
    outcomes.forEach((order, outcome) ->
        assertThat(get(store.getStreamVersion(order))).isEqualTo(outcome.equals("sold") ? 1 : 0));
    assertThat(get(store.getStreamVersion("item"))).isEqualTo(STOCK);
    assertThat(REQUESTS).filteredOn(DECISION).hasSizeLessThan(12);
  }

  /** Its model does not accept the event, which shows only after the append. */
  private static final class BrokenModel implements ModelDecider<Sold, Integer, Sold> {
    @Override
    public DecisionModel<Integer> model(Sold sale) {
      return DecisionModel.of(
          EventQuery.all(), String.class, 0, (count, text) -> count + 1, StatePolicy.immutable());
    }

    @Override
    public List<Sold> decide(Sold sale, Integer count) {
      return List.of(sale);
    }

    @Override
    public Set<String> tags(Sold sale) {
      return Set.of();
    }
  }

  @Test
  void aBrokenModelFailsOnlyItsOwnTransaction() throws IOException {
    Commands busy = sell("lamp").withSharedCommit();
    var models = CommandService.of(store, new BrokenModel());
    gate.holdRequests(DECISION);
    var first = sell("lamp-first").and(busy).commit();
    var broken = models.command("lamp-broken", new Sold()).and(busy).commit();
    var sound = sell("lamp-sound").and(busy).commit();
    await().until(() -> gate.heldAnswers() > 0);
    gate.releaseAnswers();

    get(first);
    assertThat(failure(broken, RuntimeException.class)).isInstanceOf(ClassCastException.class);
    assertThat(Stream.of("lamp-sound", "lamp").map(id -> get(sound).decided(items, id).state()))
        .containsExactly(STOCK - 1, STOCK - 3);
  }

  /** Lets a test answer the reads of some streams, and holds all appends. */
  private static final class Stalling extends ForwardingEventStore {
    private final Map<String, CompletableFuture<ReadStreamResult>> reads;

    Stalling(EventStore delegate, Map<String, CompletableFuture<ReadStreamResult>> reads) {
      super(delegate);
      this.reads = reads;
    }

    @Override
    public ForwardingEventStore withDelegate(EventStore view) {
      return new Stalling(view, reads);
    }

    @Override
    public boolean allowsSharedAppends() {
      return true;
    }

    @Override
    public CompletionStage<ReadStreamResult> readStream(
        String streamId, ReadStreamOptions options, long pageBytes) {
      CompletionStage<ReadStreamResult> given = reads.get(streamId);
      return given == null ? super.readStream(streamId, options, pageBytes) : given;
    }

    @Override
    public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams input, Append next) {
      return new CompletableFuture<>();
    }
  }

  /** The last three fail as a group. Then "stalled" runs alone, and "sound" waits behind it. */
  @Test
  void aTimeoutDoesNotReportTheDamageOfAnotherTransaction() {
    CompletableFuture<ReadStreamResult> read = new CompletableFuture<>();
    EventStore stalling =
        new Stalling(store.withTimeout(Duration.ofSeconds(2)), Map.of("damaged", read));
    var service = CommandService.of(stalling, new Item(), Sold.class);
    Commands busy = service.command("desk", new Sold()).withSharedCommit();
    var pending =
        Stream.of("damaged", "stalled", "sound", "damaged")
            .map(id -> service.command(id, new Sold()).and(busy).commit())
            .toList();
    read.completeExceptionally(new DamagedDataException("damaged", "an event is missing", null));

    assertThat(failure(pending.get(2), UnavailableException.class).streamId()).isEqualTo("desk");
  }

  @Test
  void sendsToOneTargetShareCommits() throws IOException {
    TypedStreams<Sold> orders = store.streams("Order", Sold.class);
    var manager =
        ProcessManager.named("Ordering")
            .sends(Sold.class)
            .on("Order", Sold.class, (step, it) -> step.send("target", it));
    List<Workflows> nodes =
        Stream.of(0, 1)
            .map(node ->
                Workflows.builder(cluster.store(node))
                    .service(
                        Sold.class, CommandService.of(cluster.store(node), new Item(), Sold.class))
                    .run(manager)
                    .start())
            .toList();
    try {
      // Only the node that fires the deadlines becomes idle.
      get(
          nodes
              .get(0)
              .awaitIdle(Patience.LIMIT)
              .acceptEither(nodes.get(1).awaitIdle(Patience.LIMIT), idle -> {}));
      gate.holdRequests(DECISION);
      get(Stages.all(ids("", STOCK), id -> orders.append(id, new Sold())));
      await().until(() -> gate.heldAnswers() > 0);
      get(nodes.get(0).subscription("Ordering").awaitCaughtUp(Patience.LIMIT));
      gate.releaseAnswers();
      await().until(() -> get(store.getStreamVersion("target")) == STOCK);
    } finally {
      get(Stages.all(nodes, Workflows::stop));
    }
    List<StreamDomainEvent<?>> sales = get(store.readStream("target")).events();
    assertThat(sales.stream().map(StreamDomainEvent::transactionId).distinct())
        .hasSizeLessThan(sales.size());
  }

  private static boolean isDecision(Request request) {
    return request.cql().contains(".transactions (");
  }
}
