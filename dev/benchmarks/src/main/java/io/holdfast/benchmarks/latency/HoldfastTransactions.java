// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import static io.holdfast.eventstore.Blocking.await;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.benchmarks.database.CassandraKeyspace;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.StreamEvent.Written;
import io.holdfast.benchmarks.load.Use;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.WriterSystem;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.UniqueKeys;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;

/** One node of Holdfast, with default settings, for {@link TransactionBenchmark}. */
final class HoldfastTransactions implements WarmWorker.Calls {
  record Registered(String person, String text) {}

  private static final Written EVENT = (Written) StreamEvent.written(1).get(0).payload();
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final ProcessManager<?, ?> ORDERING =
      ProcessManager.named("Ordering")
          .sends(Written.class)
          .on("Order", Written.class, (step, order) -> step.send("sold", order));

  private final CassandraKeyspace keyspace;
  private final int orders;
  private final CqlSession session;
  private final ActorSystem<?> system;
  private final EventStore store;
  private final CommandService<Written, Long, Written> accounts;
  private final CommandService<Registered, Long, Registered> people;
  private final UniqueKeys emails;

  HoldfastTransactions(CassandraKeyspace keyspace, int orders) throws Exception {
    this.keyspace = keyspace;
    this.orders = orders;
    WriterSystem node =
        HoldfastNode.start(keyspace.cassandra(), keyspace.name(), WriterSystem.CLUSTER);
    node.join(node);
    system = node.system();
    store =
        EventStore.builder(system)
            .serializer(
                JsonEventSerializer.of(Written.class, Registered.class, WorkflowEvent.class))
            .encryption(
                masterKey(),
                (type, event) ->
                    event instanceof Registered it ? Optional.of(it.person()) : Optional.empty())
            .start();
    await(store.ready());
    session = keyspace.cassandra().connect();
    accounts = CommandService.of(store.streams("Account", Written.class), new Counting<>());
    people = CommandService.of(store.streams("Person", Registered.class), new Counting<>());
    emails = await(UniqueKeys.open(store, "Email", UUID.randomUUID().toString(), key -> key));
  }

  private static MasterKey masterKey() throws IOException {
    Path file = Files.createTempFile("holdfast-benchmark", ".key");
    try {
      return MasterKey.ofFile(
          Files.writeString(file, Base64.getEncoder().encodeToString(new byte[32])));
    } finally {
      Files.delete(file);
    }
  }

  @Override
  public Figures measure(LatencyCase load, Duration window) throws Exception {
    if (load == LatencyCase.SEND_64) {
      return burstOfOrders(load.clients);
    } else if (load.clients == 1) {
      return TransactionBenchmark.run(load, window, client -> request(load, client));
    }
    long before = aborts();
    Figures figures = TransactionBenchmark.run(load, window, client -> request(load, client));
    return figures.with("aborts %", 100.0 * (aborts() - before) / figures.requests());
  }

  private long aborts() {

    return session
        .execute(
            "SELECT committed FROM %s.transactions WHERE committed = false ALLOW FILTERING"
                .formatted(keyspace.name()))
        .all()
        .size();
  }

  private CompletionStage<?> request(LatencyCase load, int client) {
    List<String> ids = TransactionBenchmark.streamsOf(load, client);
    String first = ids.get(0);
    return switch (load) {
      case COMMAND_1 -> accounts.handle(first, EVENT);
      case SIGN_UP_1 ->
          accounts.command(first, EVENT).and(emails.claim(ids.get(1), first)).commit();
      case ENCRYPTED_SIGN_UP_1 ->
          people
              .command(first, new Registered(first, EVENT.text()))
              .and(emails.claim(ids.get(1), first))
              .commit();
      case SHARED_SALE_64 -> commandsTo(ids).withSharedCommit().commit();
      default -> commandsTo(ids).commit();
    };
  }

  private Commands commandsTo(List<String> ids) {
    return ids.stream().map(id -> accounts.command(id, EVENT)).reduce(Commands::and).orElseThrow();
  }

  /**
   * The time runs from the first order until the item has all sales. The manager runs only here.
   */
  private Figures burstOfOrders(int clients) throws Exception {
    Workflows workflows =
        Workflows.builder(store).service(Written.class, accounts).run(ORDERING).start();
    await(workflows.awaitIdle(LIMIT));
    long expected = sales() + orders;
    long began = System.nanoTime();
    ClosedLoop.send(
        orders,
        clients,
        i -> store.streams("Order", Written.class).append(UUID.randomUUID().toString(), EVENT));
    while (sales() < expected && System.nanoTime() - began < LIMIT.toNanos()) {
      TimeUnit.MILLISECONDS.sleep(20);
    }
    double rate = orders * 1e9 / (System.nanoTime() - began);
    await(workflows.awaitIdle(LIMIT));
    await(workflows.stop());
    Use.requireEvents("the item", sales(), expected);
    long millis = timeOfSale(expected) - timeOfSale(expected - orders + 1);
    return new Figures(orders, Map.of(Figures.REQUEST_RATE, rate))
        .with("sales/s from the first", (orders - 1) * 1e3 / Math.max(1, millis));
  }

  private long timeOfSale(long version) {
    ReadStreamOptions one = ReadStreamOptions.all().fromVersion(version).limit(1);
    return await(store.readStream(accounts.streamId("sold"), one)).events().get(0).timestamp();
  }

  private long sales() {
    return await(store.getStreamInfo(accounts.streamId("sold"), ReadConsistency.OWNER)).version();
  }
}
