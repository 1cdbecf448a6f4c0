// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.costs;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.it.fixtures.Account;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.HostedStreams;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.cluster.sharding.typed.HashCodeMessageExtractor;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Compares the costs of three nodes with docs/internals/costs.md, which also states the slack.
 * {@code -Dholdfast.test.costs.record} rewrites the table instead. It runs alone, because timers
 * allocate while a call waits for a busy machine.
 */
@Tag("slow")
@Tag("alone")
class CostsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String START = "start of three nodes";
  private static final String IDLE = "idle minute of three nodes";
  private static final int NODES = 3;
  private static final int CALLS = 31;
  private static final Account.Post DEPOSIT = new Account.Post(1);
  private static final HashCodeMessageExtractor<Object> SHARDS =
      new HashCodeMessageExtractor<>(100);

  private final Allocations allocations = new Allocations();
  private final SentRequests requests = new SentRequests();
  private final List<CqlGate> gates = new ArrayList<>();
  private final Map<String, Cost> ofCalls = new LinkedHashMap<>();
  private final String keyspace = KEYSPACES.empty();
  private final TestCluster cluster = emptyCluster(SentMessages.SETTING + WriterLogs.NO_VOIDING);

  private TestCluster emptyCluster(String settings) {
    return TestCluster.start(
        CASSANDRA,
        keyspace,
        0,
        settings,
        builder -> builder.serializer(JsonEventSerializer.of(Account.Event.class)));
  }

  @AfterEach
  void stop() {
    cluster.close();
    gates.forEach(CqlGate::close);
  }

  @Test
  void stayWithinTheTable() throws IOException {
    try (TestCluster earlier = emptyCluster(TestConfig.ORDERLY_END)) {
      get(append(earlier.addNode().store(), "earlier", 1));
    }
    Cost start = countStart();
    List<Iterator<String>> ids = IntStream.range(0, NODES).mapToObj(this::unusedIdsOn).toList();
    Cost idle = countIdleMinute();
    countCalls(ids.get(1), ids.get(2).next());

    CostTable table = new CostTable();
    if (System.getProperty("holdfast.test.costs.record") != null) {
      for (Map.Entry<String, Cost> call : ofCalls.entrySet()) {
        table.record(call.getKey(), call.getValue());
      }
      table.record(START, start);
      table.record(IDLE, idle);
    }
    assertSoftly(softly -> {
      ofCalls.forEach((row, cost) -> {
        softly.assertThat(cost.requests()).as(row).isEqualTo(table.get(row).requests());
        compareMessagesAndBytes(softly, row, cost, table.get(row));
      });
      ToLongFunction<String> ofTimers = table.get(IDLE)::requestsOf;
      compareRequests(softly, START, start, table.get(START), ofTimers);
      compareRequests(softly, IDLE, idle, table.get(IDLE), /* ofTimers= */ statement -> 0);
      compareMessagesAndBytes(softly, IDLE, idle, table.get(IDLE));
    });
  }

  private static void compareRequests(
      SoftAssertions softly, String row, Cost cost, Cost limit, ToLongFunction<String> ofTimers) {
    softly.assertThat(cost.requests()).as(row).isNotEmpty();
    cost.requests()
        .forEach((statement, count) ->
            softly
                .assertThat(count)
                .as("%s: %s", row, statement)
                .isLessThanOrEqualTo(
                    limit.requestsOf(statement) + ofTimers.applyAsLong(statement) + 2 * NODES));
  }

  private static void compareMessagesAndBytes(
      SoftAssertions softly, String row, Cost cost, Cost limit) {
    softly
        .assertThat(cost.messages())
        .as("%s: messages", row)
        .isBetween(1L, limit.messages() + limit.messages() / 10);
    softly
        .assertThat(cost.kibibytes())
        .as("%s: KiB", row)
        .isBetween(1L, limit.kibibytes() + limit.kibibytes() / 4 + 20);
  }

  private Cost countStart() {
    for (int i = 0; i < NODES; i++) {
      CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
      gates.add(gate);
      requests.countAt(gate);
      get(cluster.addNode(gate.contactPoint()).store().ready());
    }
    return new Cost(requests.take(), /* messages= */ 0, /* kibibytes= */ 0);
  }

  /** The first node calls, and the others have the streams. */
  private void countCalls(Iterator<String> ids, String onThirdNode) {
    EventStore store = cluster.store(0);
    String single = ids.next();
    count("append of one event", () -> append(store, single, 1));
    String batches = ids.next();
    count("append of ten events", () -> append(store, batches, 10));
    List<String> unused = Stream.generate(ids::next).limit(CALLS + 1).toList();
    Iterator<String> fresh = unused.iterator();
    count("append to a new stream", () -> append(store, fresh.next(), 1));

    String read = ids.next();
    get(append(store, read, 10));
    count("`getStreamVersion`", () -> store.getStreamVersion(read));
    count("`readStream` of ten events", () -> store.readStream(read));

    var accounts = CommandService.of(store, new Account(), Account.Event.class);
    String account = ids.next();
    count("command", () -> accounts.handle(account, DEPOSIT));
    Iterator<String> uncached = unused.iterator();
    count("command without a cached state", () -> accounts.handle(uncached.next(), DEPOSIT));
    count(
        "transfer between two nodes",
        () ->
            accounts
                .command(account, new Account.Post(-1))
                .and(accounts.command(onThirdNode, DEPOSIT))
                .commit());
  }

  private static CompletionStage<?> append(EventStore store, String stream, int events) {
    List<NewEvent<?>> batch = Collections.nCopies(events, NewEvent.of(new Account.Deposited(1)));
    return store.appendBatch(AppendBatchInput.of(stream, batch));
  }

  /** The ids of one shard that lives on this node. The node has a writer afterwards. */
  private Iterator<String> unusedIdsOn(int node) {
    String hosted =
        IntStream.range(0, 1_000)
            .mapToObj(i -> "placed-" + i)
            .filter(id -> isHostedOn(node, id))
            .findFirst()
            .orElseThrow();
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "account-" + i)
        .filter(id -> SHARDS.shardId(id).equals(SHARDS.shardId(hosted)))
        .iterator();
  }

  private boolean isHostedOn(int node, String id) {
    get(append(cluster.store(0), id, 1));
    return get(HostedStreams.of(cluster.node(node).system())).contains(id);
  }

  /** Makes one call at a time. The first one only warms up. */
  private void count(String row, Supplier<CompletionStage<?>> call) {
    List<Cost> calls = Stream.generate(() -> countOne(call)).limit(CALLS + 1).toList();
    ofCalls.put(row, Cost.ofOne(calls.subList(1, calls.size())));
  }

  private Cost countOne(Supplier<CompletionStage<?>> call) {
    long messages = SentMessages.OF_CALLS.get();
    Map<Long, Long> allocated = Allocations.mark();
    get(call.get());
    long kibibytes = allocations.kibibytesSince(allocated);
    await().pollInSameThread().pollInterval(Duration.ofMillis(5)).until(requests::areLogsComplete);
    Map<String, Long> sent = requests.take();
    sent.remove(SentRequests.SYSTEM_LOCAL); // A timer of 200 ms would fall into most slow calls.
    return new Cost(sent, SentMessages.OF_CALLS.get() - messages, kibibytes);
  }

  /** Begins after the first heartbeats, so that it has the checks of each node's first minute. */
  private Cost countIdleMinute() {
    requests.take();
    await().until(() -> requests.countOf("write writers") >= NODES);
    requests.take();
    long messages = SentMessages.ALL.get();
    Map<Long, Long> allocated = Allocations.mark();
    CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(1, MINUTES)).join();
    return new Cost(
        requests.take(), SentMessages.ALL.get() - messages, allocations.kibibytesSince(allocated));
  }
}
