// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import static io.holdfast.it.fixtures.CqlRequest.BID;
import static io.holdfast.it.fixtures.CqlRequest.BIRTH;
import static io.holdfast.it.fixtures.CqlRequest.DECISION;
import static io.holdfast.it.fixtures.CqlRequest.EVENT_WRITE;
import static io.holdfast.it.fixtures.CqlRequest.FENCE_READ;
import static io.holdfast.it.fixtures.CqlRequest.LAST_BATCH_READ;
import static io.holdfast.it.fixtures.CqlRequest.LOG_WRITE;
import static io.holdfast.it.fixtures.CqlRequest.OWNERSHIP_READ;
import static io.holdfast.it.fixtures.CqlRequest.PAGE_READ;
import static io.holdfast.it.fixtures.CqlRequest.TAIL_READ;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.it.fixtures.Account;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlGate.Request;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The calls of docs/internals/round-trips.md. The gate holds the answers of a step until it has
 * them all, so a call ends only if it sends these requests side by side, and needs no further step.
 */
class RoundTripsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final Account.Post DEPOSIT = new Account.Post(1);

  private static CqlGate gate;
  private static TestCluster cluster;

  private final EventStore store = cluster.store(0);
  private final CommandService<Account.Post, Long, Account.Event> accounts = accountsOf(cluster);

  @BeforeAll
  static void start() {
    String keyspace = KEYSPACES.empty();
    try (TestCluster earlier = startNode(keyspace, TestConfig.ORDERLY_END)) {
      get(accountsOf(earlier).handle("first", DEPOSIT));
      NewEvent<?> deposited = NewEvent.of(new Account.Deposited(1));
      get(
          earlier
              .store(0)
              .appendBatch(AppendBatchInput.of("sealed", List.of(deposited, deposited))));
    }
    gate = CqlGate.start(CASSANDRA.contactPoint());
    cluster = startNode(keyspace, gate.settings() + WriterLogs.NO_VOIDING);
    get(accountsOf(cluster).handle("first", DEPOSIT)); // Reads the seal, and registers the writer.
  }

  private static TestCluster startNode(String keyspace, String settings) {
    return TestCluster.start(
        CASSANDRA,
        keyspace,
        1,
        settings,
        builder -> builder.serializer(JsonEventSerializer.of(Account.Event.class)));
  }

  private static CommandService<Account.Post, Long, Account.Event> accountsOf(TestCluster node) {
    return CommandService.of(node.store(0), new Account(), Account.Event.class);
  }

  @AfterAll
  static void stop() {
    cluster.close();
    gate.close();
  }

  @AfterEach
  void openGate() throws IOException {
    gate.releaseAnswers();
  }

  /** Leaves out the reads of the store's lock and of subscriptions, which timers send as well. */
  private static Predicate<Request> requestsFor(String stream) {
    return FENCE_READ.or(DECISION).or(request -> request.mentions(stream));
  }

  /**
   * Creates a stream that stays in memory. A command would read it first, and the actor of an
   * absent stream stops, at times only after the append. The next call would then recover the
   * stream.
   */
  private void create(String stream) {
    List<NewEvent<?>> deposit = List.of(NewEvent.of(new Account.Deposited(1)));
    get(store.appendBatch(AppendBatchInput.of(stream, deposit)));
  }

  private static void step(CqlRequest... together) throws IOException {
    await()
        .untilAsserted(() ->
            assertThat(gate.heldStatements())
                .flatMap(RoundTripsTest::kindsOf)
                .containsExactlyInAnyOrder(together));
    gate.passHeld();
  }

  private static List<CqlRequest> kindsOf(Request request) {
    return Stream.of(CqlRequest.values()).filter(kind -> kind.test(request)).toList();
  }

  private static void stepsOfAnAppend() throws IOException {
    step(EVENT_WRITE, LOG_WRITE);
    step(FENCE_READ);
  }

  @Test
  void aRead() throws IOException {
    create("read");
    gate.holdAnswers(requestsFor("read"));
    var read = store.readStream("read");
    step(FENCE_READ, PAGE_READ);
    assertThat(get(read).events()).hasSize(1);
  }

  @Test
  void aCommandWithoutACachedState() throws IOException {
    create("uncached");
    gate.holdAnswers(requestsFor("uncached"));
    var command = accounts.handle("uncached", DEPOSIT);
    step(FENCE_READ, PAGE_READ);
    stepsOfAnAppend();
    assertThat(get(command).state()).isEqualTo(2);
  }

  @Test
  void aNewStream() throws IOException {
    gate.holdAnswers(requestsFor("Account|new"));
    var append =
        store.streams("Account", Account.Event.class).append("new", new Account.Deposited(1));
    step(OWNERSHIP_READ);
    step(BIRTH);
    step(OWNERSHIP_READ);
    stepsOfAnAppend();
    get(append);
  }

  @Test
  void aCommandAfterADeployment() throws IOException {
    gate.holdAnswers(requestsFor("sealed"));
    var command = accounts.handle("sealed", DEPOSIT);
    step(OWNERSHIP_READ);
    step(TAIL_READ);
    step(LAST_BATCH_READ, OWNERSHIP_READ, PAGE_READ);
    step(BID);
    step(OWNERSHIP_READ);
    stepsOfAnAppend();
    assertThat(get(command).state()).isEqualTo(3);
  }

  @Test
  void aTransfer() throws IOException {
    for (String stream : List.of("from", "to")) {
      create(stream);
      get(accounts.handle(stream, DEPOSIT)); // Caches the state.
    }
    gate.holdAnswers(requestsFor("from").or(requestsFor("to")));
    var transfer =
        accounts
            .command("from", new Account.Post(-1))
            .and(accounts.command("to", DEPOSIT))
            .commit();
    step(FENCE_READ, FENCE_READ);
    step(EVENT_WRITE, EVENT_WRITE);
    step(FENCE_READ, FENCE_READ);
    step(DECISION);
    step(LOG_WRITE);
    assertThat(get(transfer).decided(accounts, "to").state()).isEqualTo(3);
  }
}
