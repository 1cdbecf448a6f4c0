// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.pekko.MessageCases;
import io.holdfast.internal.pekko.PortableCalls;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.InvalidActorNameException;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ShardAllocationStrategy;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.pattern.Patterns;

/**
 * Tells {@link ReadyAllocation} whether a node can use the keyspace, so that no shard goes to one
 * that cannot. Each node runs an actor that answers this, with or without failover. A stopping node
 * sends its region to the same actor, so that the allocation moves its shards away. Thread-safe.
 */
public final class Readiness {
  /** From the best host to the worst. */
  enum State {
    READY,
    UNKNOWN,
    STOPPING,
    UNREADY
  }

  private static final String QUESTION = "ready";

  private final ExtendedActorSystem system;
  private final String name;
  private final Duration timeout;

  private Readiness(ExtendedActorSystem system, FailoverSettings settings) {
    this.system = system;
    this.name = settings.readinessName();
    this.timeout = settings.clusterTimeout();
  }

  /**
   * Starts to answer, and returns the allocation for the shard region, which must not exist yet.
   *
   * @param connect completes if this node may host streams now
   */
  public static ShardAllocationStrategy start(
      ActorSystem system, FailoverSettings settings, Supplier<CompletionStage<?>> connect) {
    Readiness readiness = new Readiness((ExtendedActorSystem) system, settings);
    ClusterShardingSettings sharding = ClusterShardingSettings.create(system);
    Map<String, String> probeIds = settings.probeIds();
    // A message to a probe id, which is no stream's, makes the region look up the shard's home.
    BiConsumer<ActorRef, String> locate =
        (region, shard) -> {
          String probeId = probeIds.getOrDefault(shard, shard);
          // The answer is not needed, but another node would warn about ignoreRef as the sender.
          var _ = readiness.ask(region, new ShardingEnvelope<>(probeId, new Identify(0)));
        };
    var usual = ClusterSharding.get(system).defaultShardAllocationStrategy(sharding);
    Duration interval = Duration.ofNanos(sharding.tuningParameters().rebalanceInterval().toNanos());
    ReadyAllocation allocation =
        new ReadyAllocation(usual, interval, readiness::stateOf, readiness::isReachable, locate);
    try {
      readiness.system.systemActorOf(
          PortableCalls.props(Answers.class, () -> new Answers(connect, allocation)),
          readiness.name);
    } catch (InvalidActorNameException exists) {
      // An earlier start of this store has failed at a later step.
    }
    return allocation;
  }

  private boolean isReachable(ActorRef region) {
    Address address = region.path().address();
    CurrentClusterState cluster = Cluster.get(system).state();
    return address.hasLocalScope()
        || cluster
            .members()
            .exists(member ->
                member.address().equals(address) && !cluster.unreachable().contains(member));
  }

  /** Waits for a node that is still connecting. Never fails. */
  private CompletionStage<State> stateOf(ActorRef region) {
    return find(region)
        .thenCompose(
            found -> found.isPresent() ? ask(found.get(), QUESTION) : completedFuture(false))
        .thenApply(isReady -> (Boolean) isReady ? State.READY : State.UNREADY)
        .exceptionally(failure -> State.UNKNOWN);
  }

  private CompletionStage<Optional<ActorRef>> find(ActorRef region) {
    ActorSelection path = system.actorSelection(region.path().root().child("system").child(name));
    return Stages.on(system.dispatcher(), Patterns.ask(path, new Identify(name), timeout))
        .thenApply(identity -> ((ActorIdentity) identity).getActorRef());
  }

  private CompletionStage<Object> ask(ActorRef actor, Object question) {
    return Stages.on(system.dispatcher(), Patterns.ask(actor, question, timeout));
  }

  private static final class Answers extends AbstractActor {
    private final Supplier<CompletionStage<?>> connect;
    private final ReadyAllocation allocation;

    Answers(Supplier<CompletionStage<?>> connect, ReadyAllocation allocation) {
      this.connect = connect;
      this.allocation = allocation;
    }

    @Override
    public Receive createReceive() {
      return new MessageCases()
          .matchEquals(QUESTION, question -> answer(getSender()))
          .match(ActorRef.class, stoppingRegion -> moveNextShards(stoppingRegion, getSender()))
          .build();
    }

    private void moveNextShards(ActorRef region, ActorRef asker) {
      allocation.nextStep(region).thenAccept(hasMore -> asker.tell(hasMore, ActorRef.noSender()));
    }

    private void answer(ActorRef asker) {
      connect
          .get()
          .whenComplete((done, failure) -> asker.tell(failure == null, ActorRef.noSender()));
    }
  }
}
