// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import com.typesafe.config.Config;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.internal.fitness.Agreement;
import io.holdfast.internal.pekko.PortableCalls;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;

/**
 * The routes of one event store on this node. A sender asks {@link #routeOf} before each request.
 * The route is Cluster Sharding, unless {@link FailoverActor} has <em>diverted</em> the stream's
 * shard because a member is unreachable. Then the request goes to {@link #diversion}. This class
 * also holds the node's registers of running streams and of unanswered requests. Thread-safe.
 */
public final class Failover {
  /** A request that does not go through Cluster Sharding. */
  public record Diverted(Route route, ShardingEnvelope<Object> envelope)
      implements NoSerializationVerificationNeeded {}

  final FailoverSettings settings;

  /** The role of the members that host streams: the store's, or else that of Cluster Sharding. */
  final String role;

  /** The name of the parent of all shard regions. */
  final String guardian;

  final ExtendedActorSystem system;
  final FailedOverMembers failedOver;
  private final LocalStreams local = new LocalStreams();
  private final OpenRequests requests = new OpenRequests();

  /** The shards whose requests bypass Cluster Sharding. */
  private volatile Map<String, Route> routes = Map.of();

  private volatile ActorRef failoverActor;
  private volatile ActorRef standIns;

  public Failover(ActorSystem<?> system, FailoverSettings settings, FailedOverMembers failedOver) {
    this.failedOver = failedOver;
    this.system = (ExtendedActorSystem) system.classicSystem();
    this.settings = settings;
    Config sharding = system.settings().config().getConfig("pekko.cluster.sharding");
    this.role = settings.role().isEmpty() ? sharding.getString("role") : settings.role();
    this.guardian = sharding.getString("guardian-name");
    this.failoverActor = Adapter.toClassic(system.ignoreRef());
    this.standIns = failoverActor;
  }

  /**
   * Takes part in failover, if it is on. {@code connect} completes if this node may host streams.
   */
  public void start(
      ActorRef region,
      Function<String, Behavior<StreamCommand>> entity,
      String dispatcherPath,
      Supplier<CompletionStage<Void>> connect) {
    if (settings.isOn()) {
      standIns =
          system.systemActorOf(
              PortableCalls.props(
                      StandIns.class, () -> new StandIns(this, region, entity, dispatcherPath))
                  .withDispatcher(dispatcherPath),
              settings.standInsName());
      failoverActor =
          system.systemActorOf(
              PortableCalls.props(
                      FailoverActor.class, () -> new FailoverActor(this, region, connect))
                  // Callbacks of the application must not delay the reports.
                  .withDispatcher("pekko.actor.internal-dispatcher"),
              settings.actorName());
    }
  }

  /** The settings that decide where a stream lives. */
  public Agreement.Placement placement() {
    return new Agreement.Placement(
        Map.of(
            Agreement.ENTITY_TYPE,
            settings.entityType(),
            Agreement.ROLE,
            role,
            "event-store.number-of-shards",
            Integer.toString(settings.numberOfShards()),
            "pekko.cluster.sharding.guardian-name",
            guardian),
        settings.clusterTimeout());
  }

  public LocalStreams local() {
    return local;
  }

  public OpenRequests requests() {
    return requests;
  }

  public Route routeOf(String streamId) {
    Map<String, Route> diverted = routes;
    return diverted.isEmpty()
        ? Route.SHARDING
        : diverted.getOrDefault(settings.shardOf(streamId), Route.SHARDING);
  }

  /** Takes the requests whose routes name a node. */
  public org.apache.pekko.actor.typed.ActorRef<Diverted> diversion() {
    return Adapter.toTyped(standIns);
  }

  boolean isDiverting() {
    return !routes.isEmpty();
  }

  Map<String, Route> routes() {
    return routes;
  }

  void route(Map<String, Route> newRoutes) {
    routes = newRoutes;
  }
}
