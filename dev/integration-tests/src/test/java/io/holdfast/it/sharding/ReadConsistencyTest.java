// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.sharding;

import static io.holdfast.eventstore.ReadConsistency.LINEARIZABLE;
import static io.holdfast.eventstore.ReadConsistency.OWNER;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.Outcome;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.WriteStatus;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node whose stream another cluster takes over, as after a network partition without a downing
 * provider: what it answers while its actor knows nothing of that.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("store")
class ReadConsistencyTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int QUESTIONS = 200;

  /** A question that a version answers. */
  record Question(String name, Ask ask) {
    @Override
    public String toString() {
      return name;
    }
  }

  private interface Ask {
    CompletionStage<Long> ask(TestCluster cluster, String stream, ReadConsistency consistency);
  }

  private final CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
  private TestCluster deposed;
  private TestCluster rival;

  @BeforeAll
  void start() {
    String keyspace = KEYSPACES.empty();
    deposed = TestCluster.start(CASSANDRA, keyspace, 1, gate.settings());
    rival = TestCluster.start(CASSANDRA, keyspace, 1, "");
  }

  @AfterAll
  void stop() {
    rival.close();
    deposed.close();
    gate.close();
  }

  @AfterEach
  void openGate() throws IOException {
    gate.releaseAnswers();
  }

  static Stream<Question> questions() {
    return Stream.of(
        new Question(
            "version",
            (cluster, stream, consistency) ->
                cluster.store(0).getStreamVersion(stream, consistency)),
        new Question(
            "existence",
            (cluster, stream, consistency) ->
                cluster
                    .store(0)
                    .streamExists(stream, consistency)
                    .thenApply(exists -> exists ? 1L : 0L)),
        new Question(
            "read",
            (cluster, stream, consistency) ->
                cluster
                    .store(0)
                    .readStream(stream, ReadStreamOptions.all().consistency(consistency))
                    .thenApply(read -> (long) read.events().size())),
        new Question("page of the actor", ReadConsistencyTest::readPage));
  }

  private static CompletionStage<Long> readPage(
      TestCluster cluster, String stream, ReadConsistency consistency) {
    return AskPattern.<StreamCommand, StreamReply.ToRead>ask(
            ClusterSharding.get(cluster.node(0).system())
                .entityRefFor(EntityTypeKey.create(StreamCommand.class, "holdfast-stream"), stream),
            replyTo -> new StreamCommand.Read(1, 100, 100, false, consistency, replyTo),
            Patience.LIMIT,
            cluster.node(0).system().scheduler())
        .thenApply(reply -> (long) ((StreamReply.Page) reply).events().size());
  }

  @ParameterizedTest
  @MethodSource("questions")
  void aStreamThatWasTakenOver(Question question) throws IOException {
    String stream = "taken-over-" + question.name();
    get(deposed.store(0).append(event(stream)));
    takeOverUnheard(stream);

    assertThat(get(question.ask().ask(deposed, stream, OWNER))).isEqualTo(1);
    assertThat(afterAFenceRead(question.ask().ask(deposed, stream, LINEARIZABLE)))
        .isEqualTo(question.name().equals("existence") ? 1 : 2);
    // And the deposed one has come back with the truth.
    assertThat(get(deposed.store(0).getStreamVersion(stream, OWNER))).isEqualTo(2);
  }

  /** The rival appends. An idle node reads from time to time what it has lost; this one cannot. */
  private void takeOverUnheard(String stream) {
    gate.holdRequests(CqlRequest.FENCE_READ);
    get(rival.store(0).append(event(stream)));
  }

  /** The result of a call that must wait until the deposed node can read what it has lost. */
  private <T> T afterAFenceRead(CompletionStage<T> call) throws IOException {
    await().until(() -> gate.heldAnswers() > 0 || call.toCompletableFuture().isDone());
    assertThat(call).isNotDone();
    gate.releaseAnswers();
    return get(call);
  }

  @ParameterizedTest
  @MethodSource("questions")
  void aStreamThatWasNewAndThatAnotherHasCreated(Question question) {
    String stream = "created-" + question.name();
    assertThat(get(question.ask().ask(deposed, stream, LINEARIZABLE))).isZero();
    get(rival.store(0).append(event(stream)));

    // An absent stream keeps no actor that could remember it.
    assertThat(get(question.ask().ask(deposed, stream, OWNER))).isEqualTo(1);
    assertThat(get(question.ask().ask(deposed, stream, LINEARIZABLE))).isEqualTo(1);
  }

  @Test
  void aConflictIsNeverFoundAgainstAVersionOfThePast() throws IOException {
    String stream = "conflicting";
    EventStore store = deposed.store(0);
    get(store.append(event(stream)));
    takeOverUnheard(stream);

    assertThat(get(store.getStreamVersion(stream, OWNER))).isEqualTo(1);
    // By the actor's memory a conflict, in truth none. The actor takes the stream back.
    afterAFenceRead(store.append(event(stream).withExpectedVersion(2)));
    assertThatThrownBy(() -> get(store.append(event(stream).withExpectedVersion(1))))
        .isInstanceOfSatisfying(
            ConcurrencyException.class,
            conflict -> assertThat(conflict.actualVersion()).isEqualTo(3));
  }

  /**
   * The deposed node believes that the stream has no events, so that there is nothing to delete.
   */
  @Test
  void aDeletionMeetsTheEventsOfOthers() throws IOException {
    String stream = "deleted";
    EventStore store = deposed.store(0);
    get(store.append(event(stream)));
    get(store.deleteStream(stream, ExpectedVersion.any()));
    takeOverUnheard(stream);

    assertThat(get(store.getStreamVersion(stream, OWNER))).isLessThan(2);
    Outcome<StreamInfo> deletion =
        afterAFenceRead(Outcome.of(store.deleteStream(stream, ExpectedVersion.exactly(1))));
    assertThat(deletion.writeStatus()).isEqualTo(WriteStatus.NOT_STORED);
    assertThat(deletion.failure().orElseThrow())
        .isInstanceOfSatisfying(
            ConcurrencyException.class,
            conflict -> assertThat(conflict.actualVersion()).isEqualTo(2));
  }

  @Test
  void questionsShareTheirCost() throws IOException {
    String stream = "shared";
    EventStore store = deposed.store(0);
    get(store.append(event(stream)));
    Queue<CqlGate.Request> requests = new ConcurrentLinkedQueue<>();
    gate.watch(requests::add);
    gate.holdRequests(CqlRequest.FENCE_READ);

    List<CompletionStage<Long>> answers =
        Stream.generate(() -> store.getStreamVersion(stream)).limit(QUESTIONS).toList();
    // This one needs no read. Its answer shows that the actor has got all the others.
    assertThat(get(store.getStreamVersion(stream, OWNER))).isEqualTo(1);
    assertThat(afterAFenceRead(answers.get(0))).isEqualTo(1);

    answers.forEach(answer -> assertThat(get(answer)).isEqualTo(1));
    // One for the first question, one for the others, and perhaps one of the idle node.
    assertThat(requests).filteredOn(CqlRequest.FENCE_READ).hasSizeBetween(2, 3);
  }

  @Test
  @Tag("slow")
  void aQuestionAmongAppendsIsAnsweredInTurn() {
    String stream = "among-appends";
    EventStore store = deposed.store(0);
    for (long version = 1; version <= QUESTIONS; version++) {
      CompletionStage<?> append =
          store.appendBatch(AppendBatchInput.of(stream, List.of(NewEvent.of("Noted", "x"))));
      CompletionStage<Long> question = store.getStreamVersion(stream);
      get(append);
      assertThat(get(question)).isBetween(version - 1, version);
      assertThat(get(store.getStreamVersion(stream))).isEqualTo(version);
    }
  }

  private static AppendEventInput<String> event(String stream) {
    return AppendEventInput.of(stream, NewEvent.of("Noted", "x"));
  }
}
