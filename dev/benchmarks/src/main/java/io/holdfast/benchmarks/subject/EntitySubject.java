// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.Load;
import io.holdfast.benchmarks.load.Requests;
import io.holdfast.benchmarks.load.StreamEvent;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/** Sharded entities on a journal, in a cluster of one node. */
public final class EntitySubject implements Subject {
  /** The settings that the actor system needs besides those of its journal. */
  public static final String SETTINGS =
      WriterSystem.CLUSTER
          + """
          # Otherwise entities stop between two rounds, and replay their events in the next one.
          pekko.cluster.sharding.passivation.strategy = none
          pekko.actor {
            serializers.stream-event = "io.holdfast.benchmarks.load.StreamEventSerializer"
            serialization-bindings."io.holdfast.benchmarks.load.StreamEvent" = stream-event
          }
          """;

  /** Entities store their state every 100 events, and delete no events. */
  public static final RetentionCriteria SNAPSHOTS = RetentionCriteria.snapshotEvery(100, 2);

  private static final long ANSWER_SECONDS = 60;

  private final WriterSystem system;

  /** Entities with snapshots. */
  private final ActorRef<ShardingEnvelope<VersionedEntity.Command>> aggregates;

  private final Appends appends;
  private final Set<Load.StoredStreams> prepared = new HashSet<>();

  /**
   * Starts to host the entities.
   *
   * @param system has {@link #SETTINGS}, and is closed with this subject
   * @param snapshotStore the id of the journal's snapshot store
   * @param snapshots of the entities that have some
   */
  public EntitySubject(WriterSystem system, String snapshotStore, RetentionCriteria snapshots) {
    this.system = system;
    Cluster cluster = Cluster.get(system.system());
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    appends = new Appends(streams("entity", Set.of()));
    aggregates = host("aggregate", id -> VersionedEntity.create(id, snapshotStore, snapshots));
  }

  private ActorRef<ShardingEnvelope<VersionedEntity.Command>> host(
      String type, Function<PersistenceId, Behavior<VersionedEntity.Command>> behavior) {
    return ClusterSharding.get(system.system())
        .init(
            Entity.of(
                EntityTypeKey.create(VersionedEntity.Command.class, type),
                context -> behavior.apply(PersistenceId.of(type, context.getEntityId()))));
  }

  @Override
  public void prepare(Load load) throws Exception {
    if (load instanceof Load.Decide decide) {
      store(decide.stored());
    } else if (load instanceof Load.Handle handle) {
      store(handle.stored());
    } else if (load instanceof Load.AppendToLimited limited) {
      store(limited.stored());
    }
  }

  private void store(Load.StoredStreams stored) throws Exception {
    if (prepared.add(stored)) {
      stored.store(
          (id, events) -> append(aggregates, id, Appends.ANY_VERSION, StreamEvent.written(events)));
    }
  }

  @Override
  public Figures measure(Load load, Duration window) throws Exception {
    return switch (load) {
      case Load.Append append -> appends.measure(append, system.recorder(window));
      case Load.AppendToLimited limited -> {
        Load.StoredStreams stored = limited.stored();
        yield Figures.of(
            ClosedLoop.measure(
                limited.inFlight(),
                system.recorder(window),
                place ->
                    append(
                        aggregates,
                        stored.id(place % stored.streams()),
                        Appends.ANY_VERSION,
                        StreamEvent.written(1))),
            1);
      }
      case Load.Decide decide ->
          Requests.measureFirst(
              decide.stored(),
              system.recorder(window),
              id -> aggregates.tell(new ShardingEnvelope<>(id, VersionedEntity.Stop.INSTANCE)),
              stream -> handle(decide.stored(), stream, 0));
      case Load.Handle handle when handle.place() == Load.Place.ANY ->
          Requests.measure(
              handle.stored().numbers(),
              system.recorder(window),
              stream -> handle(handle.stored(), stream, 1));
      default -> throw Subject.cannot(this, load);
    };
  }

  /** Waits until an entity has added this number of events. */
  private void handle(Load.StoredStreams stored, int stream, int events) throws Exception {
    long version =
        append(aggregates, stored.id(stream), Appends.ANY_VERSION, StreamEvent.written(events))
            .get(ANSWER_SECONDS, TimeUnit.SECONDS);
    stored.requireAll(stream, version);
  }

  /** Starts to host entities of a type, whose events have these tags. */
  public Appends.Streams streams(String type, Set<String> tags) {
    ActorRef<ShardingEnvelope<VersionedEntity.Command>> entities =
        host(type, id -> VersionedEntity.create(id, tags));
    return new Appends.Streams() {
      @Override
      public CompletionStage<?> append(
          String stream, long expectedVersion, List<StreamEvent> events) {
        return EntitySubject.append(entities, stream, expectedVersion, events);
      }

      @Override
      public void stop(String stream) {
        entities.tell(new ShardingEnvelope<>(stream, VersionedEntity.Stop.INSTANCE));
      }
    };
  }

  private static CompletableFuture<Long> append(
      ActorRef<ShardingEnvelope<VersionedEntity.Command>> entities,
      String stream,
      long expectedVersion,
      List<StreamEvent> events) {
    CompletableFuture<Long> answer = new CompletableFuture<>();
    entities.tell(
        new ShardingEnvelope<>(
            stream, new VersionedEntity.Append(expectedVersion, events, answer)));
    return answer;
  }

  @Override
  public void close() {
    system.close();
  }
}
