// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.decider;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.it.fixtures.Account;
import io.holdfast.it.fixtures.Account.Post;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients on three nodes send commands to one stream without a pause, with default settings. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("store")
class BusyStreamTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private TestCluster cluster;
  private List<CommandService<Post, Long, Account.Event>> nodes;

  @BeforeAll
  void start() {
    cluster =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            3,
            TestConfig.defaultTimeouts(),
            builder -> builder.serializer(JsonEventSerializer.of(Account.Event.class)));
    nodes =
        IntStream.range(0, 3)
            .mapToObj(i -> cluster.store(i).streams("Account", Account.Event.class))
            .map(streams -> CommandService.of(streams, new Account()))
            .toList();
    IntStream.range(0, 3).forEach(i -> await().ignoreExceptions().until(() -> isReady(i)));
  }

  private boolean isReady(int node) {
    get(cluster.store(node).ready());
    return true;
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  /** Fails with the first command that fails. */
  private CompletionStage<Void> client(
      int node, String account, AtomicLong handled, BooleanSupplier isDone) {
    return isDone.getAsBoolean()
        ? completedFuture(null)
        : nodes
            .get(node)
            .handle(account, new Post(1))
            .thenComposeAsync(
                decided -> {
                  assertThat(decided.state()).isEqualTo(decided.version());
                  handled.incrementAndGet();
                  return client(node, account, handled, isDone);
                },
                cluster.node(node).system().executionContext());
  }

  @Test
  @Tag("essential")
  void failsNoCommandAndStarvesNoNode() {
    String account = UUID.randomUUID().toString();
    List<AtomicLong> handled = List.of(new AtomicLong(), new AtomicLong(), new AtomicLong());
    BooleanSupplier isDone = () -> handled.stream().allMatch(count -> count.get() >= 1_000);
    List<CompletionStage<Void>> clients =
        IntStream.range(0, 64)
            .mapToObj(i -> client(i % 3, account, handled.get(i % 3), isDone))
            .toList();
    clients.forEach(client -> get(client));

    assertThat(get(nodes.get(0).load(account)).state())
        .isEqualTo(handled.stream().mapToLong(AtomicLong::get).sum());
  }

  @Test
  void letsSingleCommandsAndTransactionsPassBusyClients() {
    for (int busy : List.of(1, 20)) {
      String account = UUID.randomUUID().toString();
      AtomicLong handled = new AtomicLong();
      AtomicBoolean isDone = new AtomicBoolean();
      List<CompletionStage<Void>> clients = new ArrayList<>();
      for (int i = 0; i < busy; i++) {
        clients.add(client(0, account, handled, isDone::get));
      }
      try {
        for (int i = 0; i < 9; i++) {
          var accounts = nodes.get(i % 3);
          get(accounts.handle(account, new Post(1)));
          get(
              accounts
                  .command(account, new Post(1))
                  .and(accounts.command(account + "-other", new Post(1)))
                  .commit());
        }
      } finally {
        isDone.set(true);
      }
      clients.forEach(client -> get(client));
      assertThat(get(nodes.get(1).load(account)).state()).isEqualTo(handled.get() + 18);
    }
  }

  /** Its second decision holds the lock, and ends only when the rival has been let in again. */
  @Test
  void takesItsTurnAgainAfterItWasTooSlowForTheLock() {
    String account = UUID.randomUUID().toString();
    AtomicLong handled = new AtomicLong();
    AtomicBoolean isDone = new AtomicBoolean();
    AtomicLong decisions = new AtomicLong();
    Account rules = new Account();
    StreamDecider<Post, Long, Account.Event> slow =
        new StreamDecider<>() {
          @Override
          public Long initialState() {
            return rules.initialState();
          }

          @Override
          public StatePolicy<Long> statePolicy() {
            return StatePolicy.immutable();
          }

          @Override
          public List<Account.Event> decide(Post command, Long state) {
            // Later decisions lose only if the rival runs beside them.
            long most = decisions.incrementAndGet() <= 2 ? Patience.LIMIT.toNanos() : 300_000_000;
            long start = System.nanoTime();
            while (handled.get() <= state && System.nanoTime() - start < most) {
              LockSupport.parkNanos(1_000_000);
            }
            return rules.decide(command, state);
          }

          @Override
          public Long evolve(Long state, Account.Event event) {
            return rules.evolve(state, event);
          }
        };
    List<CompletionStage<Void>> rivals =
        IntStream.range(0, 4).mapToObj(i -> client(1, account, handled, isDone::get)).toList();
    try {
      var streams = cluster.store(0).streams("Account", Account.Event.class);
      get(CommandService.of(streams, slow).handle(account, new Post(1)));
    } finally {
      isDone.set(true);
    }
    rivals.forEach(rival -> get(rival));
    assertThat(decisions).hasValueGreaterThan(2);
  }
}
