// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.failover.FailoverMessage.Ask;
import io.holdfast.internal.failover.FailoverMessage.Report;
import io.holdfast.internal.pekko.MessageCases;
import io.holdfast.internal.pekko.PortableCalls;
import java.net.URLEncoder;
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
 *
 * <p>A node of an earlier build lacks that actor, and cannot use a schema version above 8. Up to
 * that version, its failover actor is asked. A node with neither actor may be too old for version
 * 8, and so is unknown there. Below that version, it counts as ready.
 */
public final class Readiness {
  /** From the best host to the worst. */
  enum State {
    READY,
    UNKNOWN,
    STOPPING,
    UNREADY
  }

  /** The schema version of the builds that have a failover, but not the actor of this class. */
  private static final int FAILOVER_VERSION = 8;

  private static final String QUESTION = "ready";

  private final ExtendedActorSystem system;
  private final String name;
  private final String formerFailover;
  private final Duration timeout;
  private final Supplier<CompletionStage<Integer>> schemaVersion;

  private Readiness(
      ExtendedActorSystem system,
      FailoverSettings settings,
      Supplier<CompletionStage<Integer>> schemaVersion) {
    this.system = system;
    this.name = settings.readinessName();
    this.formerFailover = "holdfast-failover-" + URLEncoder.encode(settings.entityType(), UTF_8);
    this.timeout = settings.clusterTimeout();
    this.schemaVersion = schemaVersion;
  }

  /**
   * Starts to answer, and returns the allocation for the shard region, which must not exist yet.
   *
   * @param connect completes if this node may host streams now
   * @param schemaVersion reads the keyspace's present version
   */
  public static ShardAllocationStrategy start(
      ActorSystem system,
      FailoverSettings settings,
      Supplier<CompletionStage<?>> connect,
      Supplier<CompletionStage<Integer>> schemaVersion) {
    Readiness readiness = new Readiness((ExtendedActorSystem) system, settings, schemaVersion);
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
    return find(region, name)
        .thenCompose(found ->
            found.isPresent()
                ? ask(found.get(), QUESTION).thenApply(answer -> state((Boolean) answer))
                : schemaVersion.get().thenCompose(version -> ofEarlierBuild(region, version)))
        .exceptionally(failure -> State.UNKNOWN);
  }

  private CompletionStage<State> ofEarlierBuild(ActorRef region, int version) {
    if (version > FAILOVER_VERSION) {
      return completedFuture(State.UNREADY);
    }
    // Without the id of a member, the asker is not taken for a peer.
    Ask anonymous = new Ask("");
    return find(region, formerFailover)
        .thenCompose(found ->
            found.isPresent()
                ? ask(found.get(), anonymous)
                    .thenApply(answer -> state(((Report) answer).isReady()))
                : completedFuture(version < FAILOVER_VERSION ? State.READY : State.UNKNOWN));
  }

  private static State state(boolean isReady) {
    return isReady ? State.READY : State.UNREADY;
  }

  private CompletionStage<Optional<ActorRef>> find(ActorRef region, String actor) {
    ActorSelection path = system.actorSelection(region.path().root().child("system").child(actor));
    return Stages.on(system.dispatcher(), Patterns.ask(path, new Identify(actor), timeout))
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
