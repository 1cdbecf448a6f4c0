// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;

/** A cluster of one node with an event store. Two of them take their streams from each other. */
public record Application(ActorSystem<Void> system, EventStore store) implements AutoCloseable {
  /** A state for snapshots of streams. */
  public record Total(int events) {}

  public static Application start(Config cassandra, String keyspace) {
    return start(cassandra, keyspace, 10);
  }

  /** The given configuration says where Cassandra is, and may replace other settings. */
  public static Application start(Config cassandra, String keyspace, int partitionSize) {
    return start(cassandra, keyspace, partitionSize, InstantSource.system());
  }

  /** The clock is that of all stores of the node. */
  @SuppressWarnings("ReferenceEquality")
  public static Application start(
      Config cassandra, String keyspace, int partitionSize, InstantSource clock) {
    ActorSystem<Void> system =
        Adapter.toTyped(
            org.apache.pekko.actor.ActorSystem.create(
                "test",
                cassandra
                    .withFallback(
                        ConfigFactory.parseString(
                            """
                            holdfast {
                              cassandra { keyspace = "%s", partition-size = %s, connect.timeout = 60 s }
                              journal {
                                max-batch-size = 10
                                recovery-event-timeout = 180 s
                                circuit-breaker.call-timeout = 150 s
                              }
                              event-store { cluster-timeout = 60 s, append-timeout = 180 s, read-timeout = 180 s }
                              snapshot-store { chunk-size = 64 KiB, circuit-breaker.call-timeout = 150 s }
                              # Most tests are about removed rows; KeptDeletionsTest is about kept ones.
                              feed.keep-deleted-events = off
                              subscription { checkpoint-events = 1, poll-interval = 100 ms, max-attempts = 1 }
                            }
                            pekko {
                              persistence.journal.plugin = "holdfast.journal"
                              persistence.snapshot-store.plugin = "holdfast.snapshot-store"
                              loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
                              logging-filter = "org.apache.pekko.event.slf4j.Slf4jLoggingFilter"
                              actor { provider = cluster, allow-java-serialization = off }
                              remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                              remote.artery.advanced.maximum-frame-size = 6 MiB
                              cluster.downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
                              cluster.jmx.multi-mbeans-in-same-jvm = on
                              coordinated-shutdown {
                                exit-jvm = off
                                run-by-jvm-shutdown-hook = off
                                # The tests rely on the ends of logs.
                                phases.before-actor-system-terminate.timeout = 5 minutes
                              }
                            }
                            datastax-java-driver {
                              profiles.holdfast.basic.request.timeout = 60 s
                              advanced {
                                connection { connect-timeout = 60 s, init-query-timeout = 60 s }
                                control-connection.timeout = 60 s
                                heartbeat.timeout = 60 s
                              }
                            }
                            """
                                .formatted(keyspace, partitionSize)))
                    .withFallback(ConfigFactory.load())
                    .resolve()));
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    await().until(() -> cluster.selfMember().status() == MemberStatus.up());
    return new Application(
        system,
        EventStore.builder(system)
            .clock(clock)
            .serializer(JsonEventSerializer.lossless().register("Total", Total.class).build())
            .start());
  }

  /**
   * Appends events that are one batch, and returns the stream's version after them. Tries again if
   * another application has taken the stream: then nothing was stored.
   */
  public long append(String streamId, int events) throws Exception {
    return await()
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .until(() -> tryAppend(streamId, events), version -> version > 0);
  }

  /** Returns 0 if the stream was unavailable. */
  private long tryAppend(String streamId, int events) throws Exception {
    try {
      return get(store.appendBatch(
              AppendBatchInput.of(
                  streamId, Collections.nCopies(events, NewEvent.of("Counted", "one")))))
          .currentVersion();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnavailableException) {
        return 0;
      }
      throw e;
    }
  }

  /**
   * Asserts that the feed and the streams have the same events, and no stream has a gap.
   *
   * @param streams all streams
   */
  public void assertWhole(Collection<String> streams) throws Exception {
    Map<String, SortedSet<Long>> feed = new HashMap<>();
    get(
        store
            .readAll(FeedFilter.all(), FeedOffset.beginning())
            .runForeach(
                item ->
                    feed.computeIfAbsent(item.event().streamId(), id -> new TreeSet<>())
                        .add(item.event().version()),
                system));
    for (String stream : streams) {
      ReadStreamResult read = get(store.readStream(stream));
      List<Long> versions = read.events().stream().map(StreamDomainEvent::version).toList();
      long first = read.currentVersion() - versions.size() + 1;
      assertThat(versions)
          .as(stream)
          .isEqualTo(LongStream.rangeClosed(first, read.currentVersion()).boxed().toList());
      assertThat(feed.getOrDefault(stream, Collections.emptySortedSet()))
          .as("feed of " + stream)
          .containsExactlyElementsOf(versions);
    }
  }

  @SuppressWarnings("unchecked")
  public DurableStateUpdateStore<String> states() {
    return DurableStateStoreRegistry.get(system)
        .getDurableStateStoreFor(DurableStateUpdateStore.class, "holdfast.durable-state-store");
  }

  public static <T> T get(CompletionStage<T> stage) throws Exception {
    return Patience.get(stage);
  }

  @Override
  public void close() {
    system.terminate();
    try {
      get(system.getWhenTerminated());
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
