// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.StreamHost;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TextSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.time.InstantSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.sharding.ShardRegion.CurrentShardRegionState;
import org.apache.pekko.cluster.sharding.typed.GetShardRegionState;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two nodes, of which each is asked in turn, over partitions of a few events. */
class ClusterEventStoreTest extends EventStoreContract {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private TestCluster cluster;
  private int calls;

  @BeforeAll
  void start() {
    cluster =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            2,
            """
            holdfast.cassandra.partition-size = 5
            holdfast.query.refresh-interval = 100 ms
            holdfast.event-store {
              deduplication-window = %s
              append-timeout = %s s
            }
            holdfast.advanced.page-size = 3
            """
                .formatted(WINDOW, APPEND_TIMEOUT.toSeconds()),
            builder -> builder.clock(clock()).serializer(TextSerializer.create()));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Override
  public EventStore store() {
    return cluster.store(calls++ % 2);
  }

  @Override
  public ActorSystem<?> system() {
    return cluster.node(0).system();
  }

  @Override
  int randomPrograms() {
    return 3;
  }

  @Test
  @Tag("exhaustive")
  void behavesAsTheModelInMoreRandomPrograms() {
    runRandomPrograms(10);
  }

  /** A serializer and ids are a store's own; what the hosted streams have, all share. */
  @Test
  void aFurtherStoreOverTheSameStreamsSharesTheirClockOrIsRefused() {
    ActorSystem<?> system = cluster.node(0).system();
    assertThatIllegalStateException()
        .isThrownBy(() -> EventStore.builder(system).clock(InstantSource.system()).start())
        .withMessageContainingAll("holdfast-stream", "the clock", "SystemInstantSource", "config(");
    EventStore further = EventStore.builder(system).idGenerator(() -> "an id of its own").start();
    StreamDomainEvent<Integer> event =
        Stages.get(further.append(AppendEventInput.of("shared", "Counted", 1))).event();
    assertThat(event.id()).isEqualTo("an id of its own");
    assertThat(event.timestamp()).isEqualTo(NOW.toEpochMilli());
    assertThat(Stages.get(store().getStreamVersion("shared"))).isEqualTo(1);
    EventStore.builder(system).clock(clock()).start();
  }

  /** This deletion changes nothing in the row but its truncation. */
  @Test
  void aClaimDoesNotMissTheDeletionOfAnEmptyTruncatedStream() {
    fill(2);
    Stages.get(store().truncateStream(streamId(), 3));
    CassandraStorage storage = CassandraStorage.of(system(), "holdfast");
    StreamOwnership read = Stages.get(storage.readOwnership(streamId())).orElseThrow();

    Stages.get(store().deleteStream(streamId(), ExpectedVersion.any()));

    assertThat(Stages.get(storage.takeOwnership(streamId(), read, read))).isFalse();
  }

  /** Stops the stream's entity, wherever it is: the next call wakes a new one. */
  @Override
  public void forget(String streamId) {
    for (int i = 0; i < 2; i++) {
      ActorSystem<?> system = cluster.node(i).system();
      if (isHosted(system, streamId)) {
        StreamHost.start(system, EventStoreSettings.of(system), clock())
            .entityRef(streamId)
            .tell(StreamCommand.Stop.INSTANCE);
        await().until(() -> !isHosted(system, streamId));
      }
    }
  }

  private static boolean isHosted(ActorSystem<?> system, String streamId) {
    EntityTypeKey<StreamCommand> type =
        EntityTypeKey.create(StreamCommand.class, EventStoreSettings.of(system).entityType());
    CurrentShardRegionState state =
        Stages.get(
            AskPattern.ask(
                ClusterSharding.get(system).shardState(),
                replyTo -> new GetShardRegionState(type, replyTo),
                Patience.LIMIT,
                system.scheduler()));
    return state.getShards().stream().anyMatch(shard -> shard.getEntityIds().contains(streamId));
  }
}
