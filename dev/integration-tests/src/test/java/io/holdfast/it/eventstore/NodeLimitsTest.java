// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.EventStore;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.metrics.HoldfastMetrics;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.javadsl.Source;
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
  private static final int ACTIVE = 40;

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
    gate.holdAnswers(request -> request.cql().matches("INSERT INTO .*\\.events .*"));
    List<String> streams = ids("Burst", 150);
    List<CompletionStage<AppendOutcome>> outcomes = new ArrayList<>();
    streams.subList(0, CONCURRENT).forEach(id -> outcomes.add(store.tryAppend(event(id))));
    assertThat(get(store.withTimeout(Duration.ofMillis(30)).tryAppend(event("Late|1"))))
        .isInstanceOf(AppendOutcome.Unavailable.class);
    streams.subList(CONCURRENT, 150).forEach(id -> outcomes.add(store.tryAppend(event(id))));

    int admitted = CONCURRENT + QUEUED;
    assertThat(outcomes.subList(admitted, 150))
        .allSatisfy(
            one ->
                assertThat(one)
                    .isCompletedWithValueMatching(AppendOutcome.Overloaded.class::isInstance));
    assertThat(METERS.get("holdfast.eventstore.calls.refused").counter().count()).isEqualTo(51);

    gate.releaseAnswers();
    assertThat(outcomes.subList(0, admitted))
        .allMatch(one -> get(one) instanceof AppendOutcome.Appended);
    assertThat(get(store.getStreamVersions(streams.subList(admitted, 150))).values())
        .containsOnly(0L);
    assertThat(get(store.streamExists("Late|1"))).isFalse();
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
    List<String> present = ids("Present", 4 * ACTIVE);
    get(
        Source.from(present)
            .mapAsyncUnordered(QUEUED, id -> store.append(event(id)))
            .run(cluster.node(0).system()));
    assertThat(get(store.getStreamVersions(present)).values()).containsOnly(1L);
    assertThat(get(store.getStreamVersions(ids("Absent", 8))).values()).containsOnly(0L);

    for (int node : List.of(0, 1)) {
      await()
          .untilAsserted(
              () ->
                  assertThat(activeOn(node))
                      .hasSizeLessThanOrEqualTo(ACTIVE)
                      .noneMatch(id -> id.startsWith("Absent")));
    }
  }
}
