// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.sharding;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.protocol.StreamActors;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.metrics.HoldfastMetrics;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The limits that all streams of a node share, in a cluster of two nodes. */
class NodeLimitsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int CONCURRENT = 10;
  private static final int QUEUED = 90;

  /** Fewer than the calls in flight, so that actors leave between a ticket and its attempt. */
  private static final int ACTIVE = 4;

  private static final SimpleMeterRegistry METERS = new SimpleMeterRegistry();
  private static CqlGate gate;
  private static TestCluster cluster;
  private static EventStore store;

  @BeforeAll
  static void start() {
    gate = CqlGate.start(CASSANDRA.contactPoint());
    String settings =
        """
        holdfast.event-store {
          max-concurrent-calls = %s, max-queued-calls = %s, max-active-streams = %s, number-of-shards = 4
          passivate-after = 0
        }
        """
            .formatted(CONCURRENT, QUEUED, ACTIVE);
    cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 2, gate.settings() + settings);
    store = cluster.store(0);
    get(store.ready());
    get(cluster.store(1).ready());
    HoldfastMetrics.get(cluster.node(0).system()).bindTo(METERS);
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

  private static List<String> ids(String type, int count) {
    return IntStream.range(0, count).mapToObj(number -> type + "|" + number).toList();
  }

  private static AppendEventInput<String> event(String stream) {
    return AppendEventInput.of(stream, "Noted", "text");
  }

  private static double refused() {
    return METERS.get("holdfast.eventstore.calls.refused").counter().count();
  }

  private static List<String> activeOn(int node) {
    Object state =
        get(
            Patterns.ask(
                ClusterSharding.get(cluster.node(node).system()).shardRegion("holdfast-stream"),
                ShardRegion.getShardRegionStateInstance(),
                Patience.LIMIT));
    return ((ShardRegion.CurrentShardRegionState) state)
        .getShards().stream().flatMap(shard -> shard.getEntityIds().stream()).toList();
  }

  @Test
  void aBurstIsRefusedBeyondTheLimitWithNothingStored() throws IOException {
    double refusedBefore = refused();
    gate.holdAnswers(CqlRequest.EVENT_WRITE);
    List<String> streams = ids("Burst", 150);
    List<CompletionStage<AppendOutcome>> outcomes = new ArrayList<>();
    streams.subList(0, CONCURRENT).forEach(id -> outcomes.add(store.tryAppend(event(id))));
    assertThat(get(store.withTimeout(Duration.ofMillis(30)).tryAppend(event("Late|1"))))
        .isInstanceOf(AppendOutcome.Unavailable.class);
    streams.subList(CONCURRENT, 150).forEach(id -> outcomes.add(store.tryAppend(event(id))));

    int admitted = CONCURRENT + QUEUED;
    assertThat(outcomes.subList(admitted, 150))
        .allSatisfy(one ->
            assertThat(one)
                .isCompletedWithValueMatching(AppendOutcome.Overloaded.class::isInstance));
    assertThat(refused() - refusedBefore).isEqualTo(51);

    assertThat(get(store.tryAppend(AppendEventInput.of("Unread|1", "Noted", new Object()))))
        .as("refused before the serializer, which would reject the payload")
        .isInstanceOf(AppendOutcome.Overloaded.class);

    await().until(() -> gate.heldAnswers() > 0);
    gate.releaseAnswers();
    assertThat(outcomes.subList(0, admitted))
        .allMatch(one -> get(one) instanceof AppendOutcome.Appended);
    assertThat(get(store.getStreamVersions(streams.subList(admitted, 150))).values())
        .containsOnly(0L);
    assertThat(get(store.streamExists("Late|1"))).isFalse();
  }

  @Test
  void messagesOfActorsAreRefusedBeyondTheLimitOfTheStreamsNode() throws IOException {
    gate.holdAnswers(request -> request.cql().matches("SELECT .*\\.streams .*"));
    StreamActors actors = StreamActors.start(cluster.node(0).system());
    EventData event =
        new EventData("a", "Noted", SerializedPayload.json(1, ByteString.fromString("1")), null);
    Map<String, CompletableFuture<StreamReply.ToAppend>> replies = new HashMap<>();
    for (String id : ids("Told", 300)) {
      CompletionStage<StreamReply.ToAppend> reply =
          actors
              .entityRef(id)
              .ask(
                  replyTo -> new StreamCommand.Append(event, ExpectedVersion.any(), replyTo),
                  Patience.LIMIT);
      replies.put(id, reply.toCompletableFuture());
    }
    int admitted = 2 * (CONCURRENT + QUEUED);
    await().until(() -> replies.values().stream().filter(Future::isDone).count() >= 300 - admitted);
    assertThat(replies.values())
        .filteredOn(Future::isDone)
        .allMatch(reply -> get(reply) instanceof StreamReply.Overloaded);

    await().until(() -> gate.heldAnswers() > 0);
    gate.releaseAnswers();
    replies.values().forEach(reply -> get(reply));
    replies.forEach((id, reply) -> {
      assertThat(get(reply))
          .isInstanceOfAny(StreamReply.Appended.class, StreamReply.Overloaded.class);
      assertThat(get(store.streamExists(id))).isEqualTo(get(reply) instanceof StreamReply.Appended);
    });
    assertThat(replies.values()).anyMatch(reply -> get(reply) instanceof StreamReply.Appended);
  }

  @Test
  void aTransactionMayHaveMoreStreamsThanStayInMemory() {
    List<String> streams = ids("Part", 20);
    get(
        store.appendAll(
            AppendToStreams.of(
                streams.stream()
                    .map(id -> AppendBatchInput.of(id, List.of(NewEvent.of("Noted", "text"))))
                    .toArray(AppendBatchInput[]::new))));
    assertThat(get(store.getStreamVersions(streams)).values()).containsOnly(1L);
  }

  @Test
  void waitingAppendsToAStreamKeepTheirOrder() {
    for (String stream : ids("Ordered", 4)) {
      List<String> texts = ids("text", CONCURRENT + QUEUED / 2);
      texts.stream()
          .map(text -> store.append(AppendEventInput.of(stream, "Noted", text)))
          .toList()
          .forEach(appended -> get(appended));

      assertThat(
              get(store.readStream(stream)).events().stream()
                  .map(event -> String.valueOf(event.payload()).replace("\"", "")))
          .containsExactlyElementsOf(texts);
    }
  }

  @Test
  void absentStreamsKeepNoActorsAndOthersALimitedNumber() {
    List<String> present = ids("Present", 160);
    get(
        Source.from(present)
            .mapAsyncUnordered(QUEUED, id -> store.append(event(id)))
            .run(cluster.node(0).system()));
    assertThat(get(store.getStreamVersions(present)).values()).containsOnly(1L);
    assertThat(get(store.getStreamVersions(ids("Absent", 8))).values()).containsOnly(0L);

    for (int node : List.of(0, 1)) {
      await()
          .untilAsserted(() ->
              assertThat(activeOn(node))
                  .hasSizeLessThanOrEqualTo(ACTIVE)
                  .noneMatch(id -> id.startsWith("Absent")));
    }
  }
}
