// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.failover.Handoffs;
import io.holdfast.internal.failover.OptionalTask;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether this node can send requests to streams: not yet while it joins its cluster, and no
 * longer once it has shut down. Thread-safe.
 *
 * <p>Cluster Sharding buffers messages until the node has joined and the shard coordinator answers,
 * and drops them if the node leaves. Their senders would never learn the outcome. So requests wait
 * for this class instead, and can be refused with the certainty that they were not sent.
 *
 * <p>During a shutdown, the node still reaches streams through another host until its own calls
 * have ceased. When the actor system terminates, this class fails the replies that are still
 * awaited.
 */
final class StreamAccess {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Calls count as ceased after this pause. A shorter one may occur within one command. */
  private static final Duration QUIET = Duration.ofMillis(500);

  private static final long MAX_SHUTDOWN_WAIT_NANOS = Duration.ofSeconds(3).toNanos();
  private static final String SHUTS_DOWN =
      "this actor system shuts down, and has given up its streams";

  private static final Logger LOG = LoggerFactory.getLogger(StreamAccess.class);

  private static final AtomicLong ACTOR_NUMBERS = new AtomicLong();

  private enum Poll implements NoSerializationVerificationNeeded {
    INSTANCE
  }

  private enum State {
    /** Requests wait. After the cluster timeout they are refused, but access may still open. */
    NOT_YET_OPEN,
    OPEN,
    ENDED
  }

  private final Cluster cluster;
  private final Handoffs handoffs;
  private final EventStoreSettings settings;

  private volatile State state = State.NOT_YET_OPEN;
  private volatile String reason = "streams cannot be reached yet";

  /** Completes when requests no longer have to wait, because they are sent or refused. */
  private volatile CompletableFuture<Void> waitEnd = new CompletableFuture<>();

  /** Whether requests are refused because joining took too long. A late join lets them wait. */
  private volatile boolean isJoinOverdue;

  private final SystemEnd systemEnd = new SystemEnd();

  /** Whether the shutdown has begun. Access may still be open, through another host. */
  private volatile boolean isLeaving;

  private StreamAccess(Cluster cluster, Handoffs handoffs, EventStoreSettings settings) {
    this.cluster = cluster;
    this.handoffs = handoffs;
    this.settings = settings;
  }

  /** Creates the access. It opens when the shard region knows a host, and ends in the shutdown. */
  static StreamAccess to(
      ActorRef region,
      Handoffs handoffs,
      CallQueue calls,
      ActorSystem<?> system,
      EventStoreSettings settings) {
    StreamAccess access = new StreamAccess(Cluster.get(system), handoffs, settings);
    if (!access.hasJoined()) {
      LOG.info(
          "This node is no member of a cluster yet (its status is {}): streams wait until it is",
          access.cluster.selfMember().status());
    }
    String name = "holdfast-stream-access-" + ACTOR_NUMBERS.incrementAndGet();
    Behavior<Object> watch =
        Behaviors.setup(context ->
            Behaviors.withTimers(timers -> access.new RegionWatch(context, timers, region)));
    system.systemActorOf(watch, name, Props.empty());
    access.endWithShutdown(system, name, calls);
    return access;
  }

  private void endWithShutdown(ActorSystem<?> system, String task, CallQueue calls) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(
        CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
        task,
        () -> {
          setLeavingAndEndIfAlone();
          return CompletableFuture.completedFuture(Done.getInstance());
        });
    String exiting = CoordinatedShutdown.PhaseClusterExiting();
    OptionalTask.add(
        system.classicSystem(), exiting, task, () -> endWhenQuiet(calls, System.nanoTime()));
    systemEnd.await(system, this::end); // only registers the callback
  }

  @SuppressWarnings("ReferenceEquality")
  private boolean hasJoined() {
    MemberStatus status = cluster.selfMember().status();
    return status == MemberStatus.up()
        || status == MemberStatus.leaving()
        || status == MemberStatus.exiting();
  }

  /** Starts refusing requests if joining the cluster, or then finding a host, has timed out. */
  private void refuseIfOverdue(long beganNanos, long joinedNanos) {
    if (!hasJoined() && hasTimedOut(beganNanos)) {
      isJoinOverdue = true;
      refuse(
          ("this node has not joined a cluster (its status is %s), and streams are sharded over the"
                  + " nodes of one. Check pekko.cluster.seed-nodes, and whether those nodes can be"
                  + " reached; with holdfast-kubernetes, /ready gives the reason")
              .formatted(cluster.selfMember().status()));
    } else if (hasJoined() && hasTimedOut(joinedNanos)) {
      refuse(
          hasHosts()
              ? "the shard coordinator does not answer, on the oldest node of the cluster that hosts streams. Check whether that node can be reached, and has started this event store"
              : "no node of the cluster hosts streams: none has the role '%s' (%s.role). Start one, or change the setting"
                  .formatted(settings.role(), settings.section()));
    }
  }

  private boolean hasHosts() {
    String role = settings.role();
    return role.isEmpty() || cluster.state().members().exists(member -> member.hasRole(role));
  }

  private boolean hasTimedOut(long sinceNanos) {
    return System.nanoTime() - sinceNanos > settings.clusterTimeout().toNanos();
  }

  private synchronized void refuse(String why) {
    if (state != State.NOT_YET_OPEN) {
      return;
    }
    if (!why.equals(reason)) {
      LOG.warn("Requests to streams are refused as unavailable: {}", why);
    }
    reason = why;
    waitEnd.complete(null);
  }

  private synchronized void open() {
    if (state != State.NOT_YET_OPEN) {
      return;
    }
    if (waitEnd.isDone()) {
      LOG.info("Streams can be reached");
    }
    state = State.OPEN;
    waitEnd.complete(null);
  }

  /** Records a shutdown. Access ends once no other host is left: sharding would drop messages. */
  private synchronized void setLeavingAndEndIfAlone() {
    reason = SHUTS_DOWN;
    isLeaving = true;
    if (state != State.OPEN || !hasJoined() || handoffs.otherRegion() == null) {
      end();
    }
  }

  private CompletionStage<Done> endWhenQuiet(CallQueue calls, long beganNanos) {
    if (isOpen()
        && !calls.isQuietFor(QUIET)
        && System.nanoTime() - beganNanos < MAX_SHUTDOWN_WAIT_NANOS) {
      return Clocks.system().pause(POLL_INTERVAL).thenCompose(x -> endWhenQuiet(calls, beganNanos));
    }
    end();
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  private synchronized void end() {
    reason = SHUTS_DOWN;
    state = State.ENDED;
    waitEnd.complete(null);
  }

  /** Whether requests can be sent. In a shutdown, it ends the access if no other host is left. */
  boolean isOpen() {
    if (isLeaving) {
      setLeavingAndEndIfAlone(); // The other hosts may have left meanwhile.
    }
    return state == State.OPEN;
  }

  boolean isLeaving() {
    return isLeaving;
  }

  /** Whether requests can never be sent again. */
  boolean hasEnded() {
    return state == State.ENDED || systemEnd.hasCome();
  }

  /** Completes when requests need not wait any more: they are either sent or refused. */
  CompletableFuture<Void> whenOpenOrRefused() {
    if (isJoinOverdue && hasJoined()) {
      waitAgain();
    }
    return waitEnd;
  }

  /** Lets requests wait again once the node has joined: the coordinator will answer soon. */
  private synchronized void waitAgain() {
    if (isJoinOverdue && state == State.NOT_YET_OPEN) {
      isJoinOverdue = false;
      waitEnd = new CompletableFuture<>();
    }
  }

  /** Why requests are refused. */
  String reason() {
    return reason;
  }

  /** Fails the answer if the actor system terminates, because its timeout would then never fire. */
  <T> CompletableFuture<T> untilEnd(CompletableFuture<T> answer) {
    return systemEnd.guard(answer);
  }

  /** Runs the action when the actor system terminates, with the failure of {@link #untilEnd}. */
  void onSystemEnd(Consumer<Throwable> action) {
    var _ =
        untilEnd(new CompletableFuture<Void>())
            .whenComplete((never, failure) -> action.accept(failure));
  }

  /** Polls the local shard region until it knows a host of streams, and notices when it stops. */
  private final class RegionWatch extends AbstractBehavior<Object> {
    private final TimerScheduler<Object> timers;
    private final ActorRef region;
    private final ActorRef self = Adapter.toClassic(getContext().getSelf());
    private final long beganNanos = System.nanoTime();
    private long joinedNanos = beganNanos;

    RegionWatch(ActorContext<Object> context, TimerScheduler<Object> timers, ActorRef region) {
      super(context);
      this.timers = timers;
      this.region = region;
      Adapter.watch(context, region);
      self.tell(Poll.INSTANCE, self);
      timers.startTimerWithFixedDelay(Poll.INSTANCE, POLL_INTERVAL);
    }

    @Override
    public Receive<Object> createReceive() {
      return newReceiveBuilder()
          .onMessageEquals(Poll.INSTANCE, this::onPoll)
          .onMessage(ShardRegion.CurrentRegions.class, this::onRegions)
          .onSignal(Terminated.class, stopped -> onRegionStop())
          .onSignal(PostStop.class, stopped -> onOwnStop())
          .build();
    }

    private Behavior<Object> onPoll() {
      if (!hasJoined()) {
        joinedNanos = System.nanoTime(); // The wait for a host begins only after joining.
      }
      refuseIfOverdue(beganNanos, joinedNanos);
      region.tell(ShardRegion.getCurrentRegionsInstance(), self);
      return this;
    }

    private Behavior<Object> onRegions(ShardRegion.CurrentRegions regions) {
      // The cluster's state may lag behind the region, and this node would then seem to be alone.
      if (!regions.getRegions().isEmpty() && cluster.state().members().nonEmpty()) {
        timers.cancelAll();
        open();
      }
      return this;
    }

    private Behavior<Object> onRegionStop() {
      setLeavingAndEndIfAlone();
      return hasEnded() ? Behaviors.stopped() : this;
    }

    private Behavior<Object> onOwnStop() {
      end();
      return this;
    }
  }
}
