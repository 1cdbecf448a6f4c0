// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.transaction;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.protocol.AppendAll;
import io.holdfast.eventstore.protocol.StreamActors;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.StreamHost;
import io.holdfast.internal.fence.Decision;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Seeds;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Appends to several streams: clients that meet, and a client that dies. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class TransfersTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final Accounts ACCOUNTS = Accounts.of(5);

  private TestCluster cluster;

  @BeforeAll
  void start() {
    cluster =
        TestCluster.start(
            CASSANDRA, KEYSPACES.empty(), 2, "holdfast.event-store.append-timeout = 90 s");
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static CompletionStage<Void> transfer(
      EventStore store, Random random, int left, AtomicInteger done) {
    if (left == 0) {
      return CompletableFuture.completedFuture(null);
    }
    return ACCOUNTS
        .transfer(store, random)
        .thenCompose(outcome -> {
          if (outcome.failure().isPresent()) {
            assertThat(outcome.streamFailures())
                .allSatisfy(one -> assertThat(one).isInstanceOf(ConcurrencyException.class));
          } else {
            done.incrementAndGet();
          }
          return transfer(store, random, left - 1, done);
        });
  }

  @Test
  void loseNothingWhileTheyMeet() {
    long seed = Seeds.next();
    AtomicInteger done = new AtomicInteger();
    List<CompletableFuture<Void>> clients = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      clients.add(
          transfer(cluster.store(i % 2), new Random(seed + i), 10, done).toCompletableFuture());
    }
    CompletableFuture<Void> all =
        CompletableFuture.allOf(clients.toArray(CompletableFuture[]::new));
    while (!all.isDone()) {
      get(ACCOUNTS.total(cluster.store(0)))
          .ifPresent(total -> assertThat(total).as("seed " + seed).isZero());
    }
    get(all);
    assertThat(get(ACCOUNTS.total(cluster.store(1)))).contains(0L);
    long postings =
        get(cluster.store(0).getStreamVersions(ACCOUNTS.ids())).values().stream()
            .mapToLong(version -> version)
            .sum();
    assertThat(done).hasPositiveValue();
    assertThat(postings).isEqualTo(2L * done.get());
  }

  private StreamHost streams() {
    return StreamHost.start(
        cluster.node(0).system(), EventStoreSettings.of(cluster.node(0).system()), null);
  }

  private static EventData event(String id) {
    return new EventData(
        id,
        "Posted",
        new SerializedPayload(SerializedPayload.JSON, ByteString.fromString("1")),
        null);
  }

  /** Prepares a stream as a client does that dies then. */
  private void prepare(String stream, UUID transaction) {
    StreamReply.ToPrepare reply =
        get(
            streams()
                .entityRef(stream)
                .<StreamReply.ToPrepare>ask(
                    replyTo ->
                        new StreamCommand.Prepare(
                            List.of(event("orphan")),
                            ExpectedVersion.noStream(),
                            OptionalLong.empty(),
                            Optional.of(transaction),
                            replyTo),
                    Patience.LIMIT));
    assertThat(reply).isInstanceOf(StreamReply.Prepared.class);
  }

  @Test
  void areAbortedIfTheirClientDiesBeforeTheDecision() {
    UUID transaction = UUID.randomUUID();
    prepare("undecided", transaction);
    // The stream waits for the decision, and this read for the stream.
    assertThat(get(cluster.store(1).getStreamVersion("undecided"))).isZero();
    assertThat(commit(transaction)).isEqualTo(Decision.ABORT);
    get(cluster.store(0).appendAll(AppendToStreams.of(Accounts.posting("undecided", 1))));
    assertThat(get(cluster.store(1).readStream("undecided")).events()).hasSize(1);
  }

  @Test
  void areKeptIfTheirClientDiesAfterTheDecision() {
    UUID transaction = UUID.randomUUID();
    prepare("committed", transaction);
    assertThat(commit(transaction)).isEqualTo(Decision.COMMIT);
    assertThat(get(cluster.store(1).readStream("committed")).events())
        .extracting(StreamDomainEvent::id)
        .containsExactly("orphan");
  }

  private AppendAll.Reply ask(AppendAll.Part... parts) {
    ActorSystem<?> system = cluster.node(0).system();
    return get(
        AskPattern.ask(
            StreamActors.start(system).severalStreams(),
            replyTo -> new AppendAll(List.of(parts), replyTo),
            Patience.LIMIT,
            system.scheduler()));
  }

  @Test
  void areMessagesOfActors() {
    AppendAll.Part out =
        new AppendAll.Part("told-1", List.of(event("out")), ExpectedVersion.exactly(0));
    AppendAll.Part in =
        new AppendAll.Part("told-2", List.of(event("in-1"), event("in-2")), ExpectedVersion.any());
    AppendAll.Part checked = new AppendAll.Part("told-3", List.of(), ExpectedVersion.noStream());

    AppendAll.Reply stored = ask(out, in, checked);
    assertThat(stored.isStored()).isTrue();
    assertThat(stored.streams())
        .hasSize(2)
        .hasEntrySatisfying("told-1", reply -> assertThat(version(reply)).isEqualTo(1))
        .hasEntrySatisfying("told-2", reply -> assertThat(version(reply)).isEqualTo(2));
    assertThat(get(cluster.store(1).readStream("told-2")).events())
        .extracting(StreamDomainEvent::id)
        .containsExactly("in-1", "in-2");

    AppendAll.Reply again = ask(out, in, checked);
    assertThat(again.isStored()).isTrue();
    assertThat(again.streams().values())
        .hasSize(2)
        .allMatch(StreamReply.AlreadyAppended.class::isInstance);

    AppendAll.Reply refused =
        ask(
            new AppendAll.Part("told-1", List.of(event("late")), ExpectedVersion.exactly(0)),
            new AppendAll.Part("told-3", List.of(event("late")), ExpectedVersion.any()));
    assertThat(refused.isStored()).isFalse();
    assertThat(refused.streams())
        .containsOnlyKeys("told-1")
        .allSatisfy((id, reply) -> assertThat(reply).isInstanceOf(StreamReply.Conflict.class));
    assertThat(get(cluster.store(1).streamExists("told-3"))).isFalse();

    assertThat(ask(checked).isStored()).isTrue();
    assertThat(ask(in, new AppendAll.Part("", List.of(), ExpectedVersion.any())).streams())
        .containsOnlyKeys("")
        .allSatisfy((id, reply) -> assertThat(reply).isInstanceOf(StreamReply.Rejected.class));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ask(in, in))
        .withMessageContaining("'told-2' twice");
  }

  private static long version(StreamReply.ToAppend reply) {
    assertThat(reply).isInstanceOf(StreamReply.Appended.class);
    return ((StreamReply.Appended) reply).currentVersion();
  }

  private Decision commit(UUID transaction) {
    return get(new CassandraStorage(cluster.node(0).system()).decide(transaction, Decision.COMMIT));
  }
}
