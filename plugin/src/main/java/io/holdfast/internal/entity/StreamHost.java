// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.protocol.AppendAll;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.attempt.InheritedTerms;
import io.holdfast.internal.attempt.UnresolvedTerms;
import io.holdfast.internal.failover.FailedOverMembers;
import io.holdfast.internal.failover.Failover;
import io.holdfast.internal.failover.Handoffs;
import io.holdfast.internal.fitness.Agreement;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.pekko.PluginActors;
import io.holdfast.internal.query.StreamReader;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.typed.HashCodeMessageExtractor;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and holds the parts with which a node hosts streams, and reaches those of other nodes.
 * Thread-safe.
 *
 * <p>Cluster Sharding allows one region for each entity type, but an application may build several
 * event stores. So an actor system has one instance for each entity type, which these stores share.
 *
 * <p>A call waits in the {@link CallQueue}, and in {@link StreamAccess} until the node has joined
 * its cluster. Then {@link StreamRequests} sends it to the shard region, which delivers it to the
 * stream's {@link StreamEntity}. {@link Handoffs} notices if a moving shard drops it, and {@link
 * Failover} routes it to a stand-in while the stream's node is unreachable. A node without the
 * configured role hosts no streams, but reaches all.
 */
public final class StreamHost {
  private static final Logger LOG = LoggerFactory.getLogger(StreamHost.class);

  private static final String DISPATCHER_PATH = "holdfast.stream-dispatcher";
  private static final DispatcherSelector DISPATCHER =
      DispatcherSelector.fromConfig(DISPATCHER_PATH);

  /** The most streams with unanswered attempts that a node remembers, at some 200 bytes each. */
  private static final int MAX_UNANSWERED_STREAMS = 50_000;

  private static final class Hosts implements Extension {
    final ActorSystem<?> system;
    private final ApplicationShards applicationShards;

    @GuardedBy("this")
    private final Map<String, StreamHost> byEntityType = new HashMap<>();

    Hosts(ActorSystem<?> system) {
      this.system = system;
      this.applicationShards = new ApplicationShards(system.classicSystem());
    }

    synchronized StreamHost start(EventStoreSettings settings, @Nullable InstantSource clock) {
      StreamHost hosted = byEntityType.get(settings.entityType());
      if (hosted != null) {
        new HostSetup(hosted.settings, hosted.clock).requireSame(settings, clock);
        return hosted;
      }
      checkSettings(system, settings);
      applicationShards.exclude(settings.entityType());
      StreamHost begun =
          new StreamHost(system, settings, clock == null ? InstantSource.system() : clock);
      begun.agreement.whenRefused().thenRun(applicationShards::giveUp);
      byEntityType.put(settings.entityType(), begun);
      return begun;
    }
  }

  private static final class Id extends ExtensionId<Hosts> {
    static final Id INSTANCE = new Id();

    @Override
    public Hosts createExtension(ActorSystem<?> system) {
      return new Hosts(system);
    }
  }

  private final EventStoreSettings settings;
  private final InstantSource clock;
  private final ClusterSharding sharding;
  private final EntityTypeKey<StreamCommand> typeKey;
  private final StreamAccess access;
  private final Failover failover;
  private final Agreement agreement;
  private final MessageReaders messageReaders;
  private final ActorRef gate;
  private final StreamRequests requests;
  private final CallQueue calls;
  private final ActorSystem<?> system;

  @GuardedBy("this")
  private org.apache.pekko.actor.typed.@Nullable ActorRef<AppendAll> severalStreams;

  private StreamHost(ActorSystem<?> system, EventStoreSettings settings, InstantSource clock) {
    this.system = system;
    this.settings = settings;
    this.clock = clock;
    StreamReader reader = new StreamReader(system, settings.store());
    ActorRef journal = PluginActors.journal(system.classicSystem(), settings.journal());
    this.failover =
        new Failover(system, settings.failover(), FailedOverMembers.of(system, settings.store()));
    this.agreement = ShardedStreams.agreement(system, settings);
    agreement.apply(failover.placement());
    StreamEntity.Environment environment = environment(journal, reader);
    this.typeKey = EntityTypeKey.create(StreamCommand.class, settings.entityType());
    this.sharding = ClusterSharding.get(system);
    ActorRef region = startRegion(environment);
    this.messageReaders = new MessageReaders();
    this.gate = MessageGate.before(region, system, agreement, settings.limits(), messageReaders);
    Handoffs handoffs = new Handoffs(failover, region);
    this.calls = newQueue();
    this.access = StreamAccess.to(region, handoffs, calls, system, settings);
    access.onSystemEnd(failover.requests()::end); // Fails the requests in flight.
    failover.start(
        region,
        streamId -> StreamEntity.create(streamId, environment, /* shard= */ null), // a stand-in
        DISPATCHER_PATH,
        () -> ShardedStreams.mayHost(system, settings));
    this.requests =
        new StreamRequests(
            handoffs,
            access,
            agreement,
            failover,
            new ReplyDelivery(system.dispatchers().lookup(DISPATCHER), system.executionContext()),
            new UnresolvedTerms(MAX_UNANSWERED_STREAMS),
            settings.appendTimeout(),
            system.scheduler(),
            Clocks.of(InstantSource.system(), system.executionContext()));
  }

  /** The objects that the actors of all streams on this node share. */
  private StreamEntity.Environment environment(ActorRef journal, StreamReader reader) {
    InheritedTerms termsOfEvictedActors =
        new InheritedTerms(settings.appendTimeout(), System::nanoTime);
    CallQueue journalRequests = newQueue();
    return new StreamEntity.Environment(
        settings,
        journal,
        reader,
        clock,
        failover.local(),
        termsOfEvictedActors,
        journalRequests,
        agreement::toHost,
        ShardedStreams.contact(system, settings));
  }

  private ActorRef startRegion(StreamEntity.Environment environment) {
    Entity<StreamCommand, ShardingEnvelope<StreamCommand>> entity =
        Entity.of(typeKey, at -> StreamEntity.create(at.getEntityId(), environment, at.getShard()))
            .withEntityProps(DISPATCHER)
            .withAllocationStrategy(ShardedStreams.allocation(system, settings))
            .withStopMessage(StreamCommand.Stop.INSTANCE)
            .withSettings(ShardingTuning.of(system, settings))
            .withMessageExtractor(new HashCodeMessageExtractor<>(settings.numberOfShards()));
    var placed = settings.role().isEmpty() ? entity : entity.withRole(settings.role());
    return Adapter.toClassic(sharding.init(placed));
  }

  /** One queue limits this node's calls, and another its actors' requests to the journal. */
  private CallQueue newQueue() {
    Measurements measurements = Measurements.get(system);
    return new CallQueue(
        settings.node(),
        settings.readTimeout(),
        Clocks.of(InstantSource.system(), system.executionContext()),
        () -> measurements.add(Quantity.CALLS_REFUSED, 1));
  }

  /**
   * Starts to host streams, or returns the instance that the actor system has already.
   *
   * @param clock sets the timestamps of events; {@code null} for the clock of the existing
   *     instance, or else the system's clock
   * @throws IllegalStateException if the actor system is not configured for a cluster, or hosts
   *     streams of that entity type with another clock or other settings
   * @throws UnavailableException if the actor system is shutting down
   */
  public static StreamHost start(
      ActorSystem<?> system, EventStoreSettings settings, @Nullable InstantSource clock) {
    if (isEnding(system)) {
      throw ending(system, null);
    }
    try {
      return Id.INSTANCE.apply(system).start(settings, clock);
    } catch (Exception e) { // Sharding also throws a checked exception that it does not declare.
      if (isEnding(system)) {
        throw ending(system, e);
      }
      throw e;
    }
  }

  private static boolean isEnding(ActorSystem<?> system) {
    return system.getWhenTerminated().toCompletableFuture().isDone()
        || CoordinatedShutdown.get(system).getShutdownReason().isPresent();
  }

  private static UnavailableException ending(ActorSystem<?> system, @Nullable Throwable cause) {
    return new UnavailableException(
        "*", // all streams
        "actor system '%s' shuts down, and hosts no more streams".formatted(system.name()),
        cause);
  }

  private static void checkSettings(ActorSystem<?> system, EventStoreSettings settings) {
    String provider = system.settings().config().getString("pekko.actor.provider");
    if (!provider.equals("cluster") && !provider.endsWith("ClusterActorRefProvider")) {
      throw new IllegalStateException(
          "pekko.actor.provider is '%s'; streams are sharded over a cluster: set it to 'cluster' (one node is enough)"
              .formatted(provider));
    }
    settings.contradiction(system.settings().config()).ifPresent(LOG::warn); // between timeouts
  }

  /** The clock that sets the timestamps of events of the streams on this node. */
  public InstantSource clock() {
    return clock;
  }

  public MessageReaders messageReaders() {
    return messageReaders;
  }

  /** Refers to a stream on any node. */
  public EntityRef<StreamCommand> entityRef(String streamId) {
    return PluginActors.entityRefVia(gate, typeKey, streamId);
  }

  /** Reaches all streams, at less cost than an {@link #entityRef} for each request. */
  StreamRequests requests() {
    return requests;
  }

  ActorSystem<?> system() {
    return system;
  }

  CallQueue calls() {
    return calls;
  }

  StreamAccess access() {
    return access;
  }

  Failover failover() {
    return failover;
  }

  /** For the callbacks of applications. */
  Executor executor() {
    return system.executionContext();
  }

  Executor blocking() {
    return system.dispatchers().lookup(DispatcherSelector.blocking());
  }

  /** Appends to several streams for the actors of this node. */
  public synchronized org.apache.pekko.actor.typed.ActorRef<AppendAll> severalStreams() {
    if (severalStreams == null) {
      severalStreams =
          AppendAllActor.start(
              system,
              new ShardedStreams(this, settings, InstantSource.system()),
              settings,
              messageReaders);
    }
    return severalStreams;
  }
}
