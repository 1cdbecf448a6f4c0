// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamActors;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.typed.HashCodeMessageExtractor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two nodes in two JVMs. Clients call A, while B is stopped (SIGSTOP) and continued. */
@Tag("slow")
@Tag("store")
@SuppressWarnings("NullAway.Init") // Each test calls start.
class PausedNodeTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int ROUNDS = Integer.getInteger("holdfast.test.repetitions", 1);
  private static final int SHARDS = 4;

  /** A member is suspected after 2 s, as by default. The resolver never decides. */
  private static final String SETTINGS =
      LocalNode.QUICK_END
          + """
          pekko.cluster {
            failure-detector.acceptable-heartbeat-pause = 3 s
            split-brain-resolver.stable-after = 1 hour
            sharding.rebalance-interval = 500 ms
          }
          holdfast.event-store { number-of-shards = %s, append-timeout = 60 s, read-timeout = 30 s }
          """
              .formatted(SHARDS);

  private LocalNode a;
  private NodeProcess b;
  private EventStore store;
  private Set<Integer> shardsOfB;

  /** Of two nodes, the resolver would keep the one with the lower address. */
  private void start(String hostOfA, String hostOfB) {
    Config config = TestConfig.node(CASSANDRA, KEYSPACES.empty(), SETTINGS);
    String host = "pekko.remote.artery.canonical.hostname";
    b = NodeProcess.start("B", config.withValue(host, ConfigValueFactory.fromAnyRef(hostOfB)));
    a = LocalNode.start("A", config.withValue(host, ConfigValueFactory.fromAnyRef(hostOfA)));
    get(a.join(a.address()));
    store = a.store();
    get(b.join(a.address()));
    await()
        .until(() -> {
          // An empty append starts an actor that stays.
          IntStream.range(0, SHARDS)
              .forEach(i -> get(store.appendBatch(AppendBatchInput.of("s" + i, List.of()))));
          shardsOfB =
              get(b.hosted()).stream().map(PausedNodeTest::shardOf).collect(Collectors.toSet());
          return shardsOfB.size() == SHARDS / 2;
        });
  }

  @AfterEach
  void stop() {
    b.resume();
    b.close();
    a.close();
  }

  private static int shardOf(String stream) {
    return Integer.parseInt(new HashCodeMessageExtractor<>(SHARDS).shardId(stream));
  }

  private List<String> streams(String prefix, boolean ofB, int count) {
    return Stream.iterate(0, i -> i + 1)
        .map(i -> prefix + "-" + i)
        .filter(id -> shardsOfB.contains(shardOf(id)) == ofB)
        .limit(count)
        .toList();
  }

  private static AppendBatchInput batch(String stream, String type) {
    return AppendBatchInput.of(
        stream, List.of(NewEvent.of(type, JsonNodeFactory.instance.objectNode())));
  }

  private List<CompletionStage<AppendOutcome>> appendToEach(List<String> streams) {
    return streams.stream().map(id -> store.tryAppend(batch(id, "other"))).toList();
  }

  /** Returns when B has dealt with all requests that were sent to the stream before. */
  private void drain(String stream) {
    await()
        .until(() -> {
          CompletionStage<StreamReply.ToAppend> reply =
              StreamActors.start(a.system())
                  .entityRef(stream)
                  .ask(
                      replyTo ->
                          new StreamCommand.AppendBatch(List.of(), ExpectedVersion.any(), replyTo),
                      Patience.LIMIT);
          return get(reply) instanceof StreamReply.Appended;
        });
  }

  /** A keeps a ticket of version 1, while others delete that event and append the next. */
  private void refillUnnoticed(String stream) {
    get(store.appendBatch(batch(stream, "item")));
    CompletionStage<StreamReply.ToChange> deleted =
        StreamActors.start(a.system())
            .entityRef(stream)
            .ask(
                replyTo ->
                    new StreamCommand.Change(
                        new StreamChange.Delete(), ExpectedVersion.any(), replyTo),
                Patience.LIMIT);
    assertThat(get(deleted)).isInstanceOf(StreamReply.Info.class);
    get(b.append(new Subject(Subject.Kind.STREAM, stream), "next", OptionalLong.empty()));
  }

  private void awaitNoStandIns() {
    await()
        .until(() ->
            get(
                a.system()
                    .classicSystem()
                    .actorSelection("/system/holdfast-stand-ins-holdfast-stream/*")
                    .resolveOne(Patience.LIMIT)
                    .handle((found, absent) -> found == null)));
  }

  private List<String> types(String stream) {
    return get(store.readStream(stream)).events().stream().map(event -> event.type()).toList();
  }

  @Test
  void aRefusedCallNeverTakesEffect() {
    start("127.0.0.1", "127.0.0.2");
    for (int round = 0; round < ROUNDS; round++) {
      awaitNoStandIns();
      List<String> appended = streams("appended" + round, true, 8);
      List<String> closed = streams("closed" + round, true, 4);
      List<String> all = Stream.concat(appended.stream(), closed.stream()).toList();
      // A has tickets of every second stream.
      for (int i = 0; i < all.size(); i += 2) {
        get(store.appendBatch(AppendBatchInput.of(all.get(i), List.of())));
      }
      String refilled = streams("refilled" + round, true, 1).get(0);
      refillUnnoticed(refilled);
      b.pause();
      List<CompletionStage<?>> refused = new ArrayList<>();
      refused.add(store.deleteStream(refilled, ExpectedVersion.exactly(1)));
      appended.forEach(id ->
          refused.add(
              store.appendBatch(
                  batch(id, "item").withExpectedVersion(ExpectedVersion.streamExists()))));
      closed.forEach(id -> refused.add(store.closeStream(id, ExpectedVersion.streamExists())));
      List<String> others = streams("others" + round, true, 20);
      List<CompletionStage<AppendOutcome>> burst =
          IntStream.range(0, 100).boxed().flatMap(i -> appendToEach(others).stream()).toList();
      refused.forEach(call -> failure(call, ConcurrencyException.class));
      all.stream().map(id -> store.appendBatch(batch(id, "opened"))).toList().forEach(Stages::get);
      b.resume();

      assertThat(burst).map(Stages::get).hasOnlyElementsOfType(AppendOutcome.Appended.class);
      Stream.concat(all.stream(), others.stream()).forEach(this::drain);
      assertThat(all).map(this::types).containsOnly(List.of("opened"));
      assertThat(closed).noneMatch(id -> get(store.getStreamInfo(id)).closed());
      assertThat(get(store.getStreamVersions(others)).values()).containsOnly(100L);
    }
  }

  @Test
  void aCallIsStoredOnceInAStreamThatKeepsOneEvent() {
    start("127.0.0.1", "127.0.0.2");
    for (int round = 0; round < ROUNDS; round++) {
      awaitNoStandIns();
      List<String> streams = streams("limited" + round, true, 6);
      streams.forEach(
          id -> get(store.setStreamMetadata(id, StreamMetadata.none().withMaxCount(1))));
      List<Clients> clients = streams.stream().map(Clients::new).toList();
      try {
        clients.forEach(Clients::awaitMore);
        b.pause();
        clients.forEach(Clients::awaitMore);
        b.resume();
        awaitNoStandIns();
      } finally {
        clients.forEach(Clients::stop);
      }

      for (Clients ofStream : clients) {
        drain(ofStream.stream);
        assertThat(ofStream.outcomes)
            .filteredOn(outcome -> !(outcome instanceof AppendOutcome.Appended))
            .isEmpty();
        assertThat(get(store.getStreamVersion(ofStream.stream)))
            .isEqualTo(ofStream.outcomes.size());
      }
    }
  }

  @Test
  void aNodeThatTheResolverWouldRemoveServesItsOwnStreams() {
    start("127.0.0.2", "127.0.0.1");
    appendToEach(streams("own", false, 10)).forEach(Stages::get);
    b.pause();
    await().until(() -> !Cluster.get(a.system()).state().unreachable().isEmpty());

    List<CompletionStage<AppendOutcome>> waiting = appendToEach(streams("paused", true, 5));
    assertThat(appendToEach(streams("own", false, 20)))
        .map(Stages::get)
        .hasOnlyElementsOfType(AppendOutcome.Appended.class);
    b.resume();
    assertThat(waiting).map(Stages::get).hasOnlyElementsOfType(AppendOutcome.Appended.class);
  }

  /** Three clients that append to a stream, one call after the other, and never retry. */
  private final class Clients {
    final String stream;
    final Queue<AppendOutcome> outcomes = new ConcurrentLinkedQueue<>();
    private final AtomicInteger running = new AtomicInteger(3);
    private volatile boolean isStopped;

    Clients(String stream) {
      this.stream = stream;
      IntStream.range(0, running.get()).forEach(client -> append());
    }

    private void append() {
      var _ =
          store
              .tryAppend(batch(stream, "item"))
              .thenAccept(outcome -> {
                outcomes.add(outcome);
                if (isStopped) {
                  running.decrementAndGet();
                } else {
                  append();
                }
              });
    }

    void awaitMore() {
      int before = outcomes.size();
      await().until(() -> outcomes.size() > before + 10);
    }

    void stop() {
      isStopped = true;
      await().until(() -> running.get() == 0);
    }
  }
}
