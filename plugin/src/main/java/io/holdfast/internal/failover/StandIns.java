// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.internal.failover.Failover.Diverted;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.pekko.MessageCases;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;

/**
 * The parent of this node's <em>stand-ins</em>: ordinary actors of streams that run outside Cluster
 * Sharding while their own node is unreachable. A stand-in starts with its first request. It stops
 * when its stream is routed elsewhere, when it is idle, or when there are too many.
 *
 * <p>On the caller's node, this actor gets a request as {@link Diverted}, and sends it along its
 * route. On the node that stands in, it gets the bare envelope, and delivers it.
 */
final class StandIns extends AbstractActorWithTimers {
  private static final Duration TICK = Duration.ofMillis(250);

  /** Other nodes may change their routes later than this one. */
  private static final long MIN_IDLE_NANOS = Duration.ofSeconds(1).toNanos();

  /** Each stand-in that stops causes reads of its stream. */
  private static final int STOPS_PER_TICK = 100;

  private enum Tick implements NoSerializationVerificationNeeded {
    INSTANCE
  }

  private record Stopped(String streamId, ActorRef<StreamCommand> actor)
      implements NoSerializationVerificationNeeded {}

  private record StandIn(String streamId, ActorRef<StreamCommand> actor, long usedNanos) {}

  private final Failover failover;
  private final org.apache.pekko.actor.ActorRef region;
  private final Function<String, Behavior<StreamCommand>> entity;
  private final DispatcherSelector dispatcher;
  private final Route here;

  /** The least recently used comes first. */
  private final Map<String, StandIn> running = new LinkedHashMap<>();

  StandIns(
      Failover failover,
      org.apache.pekko.actor.ActorRef region,
      Function<String, Behavior<StreamCommand>> entity,
      String dispatcher) {
    this.failover = failover;
    this.region = region;
    this.entity = entity;
    this.dispatcher = DispatcherSelector.fromConfig(dispatcher);
    this.here =
        new Route(
            Route.Kind.STAND_IN,
            Membership.idOf(Cluster.get(getContext().getSystem()).selfMember()));
  }

  @Override
  public Receive createReceive() {
    return new MessageCases()
        .match(Diverted.class, request -> send(request.route(), request.envelope()))
        .match(ShardingEnvelope.class, request -> deliver(request.entityId(), request.message()))
        .match(Stopped.class, this::onStopped)
        .matchEquals(Tick.INSTANCE, tick -> stopUnused())
        .build();
  }

  private void send(Route route, ShardingEnvelope<Object> envelope) {
    if (route.equals(Route.SHARDING)) {
      region.tell(envelope, getSelf());
    } else {
      FailoverSettings settings = failover.settings;
      String path =
          settings.pathOf(route, failover.guardian, settings.shardOf(envelope.entityId()));
      getContext().actorSelection(path).tell(envelope, getSelf());
    }
  }

  private void deliver(String streamId, Object command) {
    ActorRef<StreamCommand> present = failover.local().actorOf(streamId);
    if (present != null && !present.path().parent().equals(getSelf().path())) {
      present.unsafeUpcast().tell(command); // The shard has its home on this node by now.
      return;
    }
    StandIn known = running.remove(streamId);
    ActorRef<StreamCommand> actor = known == null ? start(streamId) : known.actor();
    running.put(streamId, new StandIn(streamId, actor, System.nanoTime()));
    actor.unsafeUpcast().tell(command);
    if (running.size() > failover.settings.maxStandIns()) {
      stop(running.values().iterator().next());
    }
  }

  private ActorRef<StreamCommand> start(String streamId) {
    ActorRef<StreamCommand> actor =
        Adapter.spawnAnonymous(getContext(), entity.apply(streamId), dispatcher);
    getContext().watchWith(Adapter.toClassic(actor), new Stopped(streamId, actor));
    Measurements.get(getContext().getSystem()).add(Quantity.STAND_INS, 1);
    if (!getTimers().isTimerActive(Tick.INSTANCE)) {
      getTimers().startTimerWithFixedDelay(Tick.INSTANCE, Tick.INSTANCE, TICK);
    }
    return actor;
  }

  private void onStopped(Stopped stopped) {
    running.computeIfPresent(
        stopped.streamId(), (id, known) -> known.actor().equals(stopped.actor()) ? null : known);
  }

  private void stopUnused() {
    long now = System.nanoTime();
    List<StandIn> unused =
        running.values().stream().filter(one -> isUnused(one, now)).limit(STOPS_PER_TICK).toList();
    unused.forEach(this::stop);
    if (running.isEmpty()) {
      getTimers().cancel(Tick.INSTANCE);
    }
  }

  private void stop(StandIn standIn) {
    String streamId = standIn.streamId();
    running.remove(streamId);
    standIn.actor().tell(StreamCommand.Stop.INSTANCE);
    Route route = failover.routeOf(streamId);
    if (!route.equals(here)) {
      // An owner that has returned would answer reads with the consistency OWNER from its old
      // state until its next write.
      StreamCommand refresh =
          new StreamCommand.GetInfo(
              ReadConsistency.LINEARIZABLE, Adapter.toTyped(getContext().getSystem()).ignoreRef());
      send(route, new ShardingEnvelope<>(streamId, refresh));
    }
  }

  private boolean isUnused(StandIn standIn, long now) {
    long idle = now - standIn.usedNanos();
    Duration limit = failover.settings.passivateAfter();
    return idle > MIN_IDLE_NANOS
        && (!failover.routeOf(standIn.streamId()).equals(here)
            || (!limit.isZero() && idle > limit.toNanos()));
  }
}
