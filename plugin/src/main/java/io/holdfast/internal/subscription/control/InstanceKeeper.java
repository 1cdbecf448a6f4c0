// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.internal.pekko.PluginActors;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.LoopActor;
import io.holdfast.internal.subscription.instance.InstanceActor;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.sharding.typed.ShardedDaemonProcessSettings;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.cluster.typed.Cluster;
import org.jspecify.annotations.Nullable;

/**
 * The actor on each node that notices the number of a subscription's instances, and starts those
 * that do not run. The instances are spread over the cluster; those of a store in memory are its
 * children.
 */
final class InstanceKeeper extends LoopActor {
  private static final String KEEP_ALIVE =
      "pekko.cluster.sharded-daemon-process.keep-alive-interval";

  /** An actor may be stopping when the first request to start it comes. */
  private static final int STARTS_AFTER_CHANGE = 2;

  private final LocalSubscription local;
  private final ActorRef<Message> caller;

  /** Starts an instance unless it runs. */
  private final IntConsumer starter;

  private final Duration keepAlive;
  private final boolean isInCluster;
  private int instances;
  private Set<UniqueAddress> members = Set.of();
  private int startsLeft;

  private InstanceKeeper(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      LocalSubscription local,
      ActorRef<Message> caller,
      Optional<IntConsumer> inCluster) {
    super(context, timers);
    this.local = local;
    this.caller = caller;
    this.starter = inCluster.orElse(this::startHere);
    this.isInCluster = inCluster.isPresent();
    this.instances = local.definition().instances();
    this.keepAlive =
        inCluster.isPresent()
            ? context.getSystem().settings().config().getDuration(KEEP_ALIVE)
            : local.registry().settings().pollInterval();
    startAll();
    after(keepAlive, this::keepAlive);
    pollLater();
  }

  /**
   * Starts the instances, and the actors of this node. Blocks while Sharding starts.
   *
   * @return the actor for calls of {@code awaitHandled}
   */
  static ActorRef<Message> start(LocalSubscription local, boolean isInMemory) {
    Optional<IntConsumer> inCluster =
        isInMemory ? Optional.empty() : Optional.of(startSharding(local));
    ActorRef<Message> caller =
        local
            .system()
            .systemActorOf(
                CallerActor.create(local), local.processName() + ":calls", Props.empty());
    local
        .system()
        .systemActorOf(
            Behaviors.<Message>withTimers(
                timers ->
                    Behaviors.setup(
                        context -> new InstanceKeeper(context, timers, local, caller, inCluster))),
            local.processName() + ":instances",
            Props.empty());
    return caller;
  }

  /** A Sharded Daemon Process cannot change its number. So it keeps only instance 0 alive. */
  private static IntConsumer startSharding(LocalSubscription local) {
    ActorSystem<?> system = local.system();
    ShardedDaemonProcess.get(system)
        .init(
            Message.class,
            local.processName(),
            1,
            instance -> InstanceActor.create(local, instance),
            ShardedDaemonProcessSettings.create(system),
            Optional.of(InstanceActor.Stop.STOP));
    ClusterSharding sharding = ClusterSharding.get(system);
    String type = PluginActors.entityTypeOfDaemons(local.processName());
    if (!sharding.getShardTypeNames().contains(type)) {
      return instance -> {}; // This node lacks the role.
    }
    var region = sharding.shardRegion(type);
    return instance ->
        region.tell(
            new ShardRegion.StartEntity(Integer.toString(instance)),
            org.apache.pekko.actor.ActorRef.noSender());
  }

  private void startHere(int instance) {
    String name = Integer.toString(instance);
    if (getContext().getChild(name).isEmpty()) {
      getContext().spawn(InstanceActor.create(local, instance), name);
    }
  }

  private void startAll() {
    if (!local.isClosed()) {
      IntStream.range(0, instances).forEach(starter);
    }
  }

  private void keepAlive() {
    // Outside a cluster, Sharding would collect the requests.
    if (!isInCluster
        || Cluster.get(local.system()).selfMember().status().equals(MemberStatus.up())) {
      startAll();
    }
    after(keepAlive, this::keepAlive);
  }

  private void pollLater() {
    after(
        local.registry().settings().pollInterval(),
        () -> whenComplete(local.read(), (definition, failure) -> polled(definition)));
  }

  /**
   * @param definition null if it could not be read
   */
  private void polled(@Nullable Subscription definition) {
    if (definition != null && definition.instances() != instances) {
      instances = definition.instances();
      startsLeft = STARTS_AFTER_CHANGE;
      caller.tell(new CallerActor.Rescaled(instances));
    }
    if (isInCluster && hasLostMember()) {
      // Sharding keeps the requests until the instances of that member may start elsewhere.
      startsLeft = STARTS_AFTER_CHANGE;
    }
    if (startsLeft > 0) {
      startsLeft--;
      startAll();
    }
    if (!local.isClosed()) {
      pollLater();
    }
  }

  private boolean hasLostMember() {
    Set<UniqueAddress> before = members;
    members = new HashSet<>();
    Cluster.get(local.system())
        .state()
        .getMembers()
        .forEach(one -> members.add(one.uniqueAddress()));
    return !members.containsAll(before);
  }

  @Override
  public Receive<Message> createReceive() {
    return receiveCallbacks().build();
  }
}
