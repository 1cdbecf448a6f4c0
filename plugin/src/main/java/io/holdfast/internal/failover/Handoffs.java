// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import static io.holdfast.internal.pekko.EndedActors.hasEnded;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.failover.OpenRequests.Request;
import io.holdfast.internal.pekko.MessageCases;
import io.holdfast.internal.pekko.PortableCalls;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.StreamSupport;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ShardRegion.StartEntity;
import org.apache.pekko.cluster.sharding.ShardRegion.StartEntityAck;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;

/**
 * Fails the requests that Cluster Sharding may have lost in a <em>hand-off</em>, the orderly move
 * of a shard to another node. Their callers then retry them long before the timeout. Thread-safe.
 *
 * <ol>
 *   <li>{@link #regionFor} records in which {@link ShardStay}, one life of the shard's actor, a
 *       request is sent. A stay begins with a first <em>probe</em>, which finds that actor.
 *   <li>While the request has no answer, the {@link Watcher} sends further probes, within a {@link
 *       ProbeRation}. All probes are Pekko's own messages, so nodes of any release answer.
 *   <li>If the shard turns up with a new actor, and the request stays unanswered, it is failed.
 * </ol>
 *
 * <p>At shutdown, this class {@linkplain #giveShardsAway gives this node's shards away}. When the
 * node's shard region has ended, requests go through that of another node.
 */
public final class Handoffs {
  private static final Duration TICK = Duration.ofMillis(100);
  private static final String STEP_TIMEOUT = "pekko.cluster.sharding.updating-state-timeout";

  private enum Tick implements NoSerializationVerificationNeeded {
    INSTANCE
  }

  private final Failover failover;
  private final ExtendedActorSystem system;
  private final ActorRef ownRegion;
  private final Map<String, ShardStay> stays = new ConcurrentHashMap<>();
  private final ActorRef watcher;

  public Handoffs(Failover failover, ActorRef region) {
    this.failover = failover;
    this.system = failover.system;
    this.ownRegion = region;
    this.watcher =
        system.systemActorOf(
            PortableCalls.props(Watcher.class, () -> new Watcher())
                .withDispatcher("pekko.actor.internal-dispatcher"),
            failover.settings.handoffsName());
    OptionalTask.add(
        system,
        CoordinatedShutdown.PhaseServiceStop(),
        failover.settings.handoffsName(),
        this::giveShardsAway);
  }

  /**
   * Must be called right before each message of a request. Returns the region that takes it.
   *
   * @param probeTimeout after which a shard that answers no probe fails the request, because the
   *     hand-off may wait for its caller; {@code null} to wait for the shard
   */
  public org.apache.pekko.actor.typed.ActorRef<ShardingEnvelope<Object>> regionFor(
      Request request, @Nullable Duration probeTimeout) {
    ShardStay stay = findOrBeginStay(request.streamId());
    request.sent = new ShardStay.Sent(stay, System.nanoTime(), probeTimeout);
    return Adapter.toTyped((ActorRef) stay.region);
  }

  /**
   * Fails a request whose ask has failed. Pekko fails an ask at once if the region has just ended.
   * Like any message that a hand-off loses, it should be retried on the new route.
   */
  public void fail(Request request, Throwable failure) {
    ShardStay.Sent sent = request.sent;
    boolean hasNewRoute =
        sent != null && hasEnded((ActorRef) sent.stay().region) && otherRegion() != null;
    request.fail(hasNewRoute ? new ReroutedException(request.streamId()) : failure);
  }

  /** The region of a host that stays in the cluster; {@code null} if there is none. */
  public @Nullable ActorRef otherRegion() {
    String path = failover.settings.pathOfRegion(failover.guardian);
    return hosts().stream()
        .filter(host -> !host.address().equals(Cluster.get(system).selfAddress()))
        .findFirst()
        .map(host -> system.provider().resolveActorRef(host.address() + path))
        .orElse(null);
  }

  private List<Member> hosts() {
    Cluster cluster = Cluster.get(system);
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .filter(member -> member.status().equals(MemberStatus.up()))
        .filter(member -> member.dataCenter().equals(cluster.selfDataCenter()))
        .filter(member -> failover.role.isEmpty() || member.hasRole(failover.role))
        .filter(member -> !cluster.state().unreachable().contains(member))
        .toList();
  }

  /**
   * Has the coordinator's node empty this node's region, {@linkplain ReadyAllocation#nextStep step}
   * by step. The request for a step is just the region's reference. Ends early if a step gets no
   * answer. The region then gives up the rest at once.
   */
  private CompletionStage<Done> giveShardsAway() {
    List<Member> hosts = hosts();
    if (hosts.size() < 2 || !hosts.contains(Cluster.get(system).selfMember())) {
      return completedFuture(Done.getInstance());
    }
    Member oldest = Collections.min(hosts, Member.ageOrdering()); // It runs the coordinator.
    String path = oldest.address() + "/system/" + failover.settings.readinessName();
    Duration timeout = system.settings().config().getDuration(STEP_TIMEOUT);
    CompletionStage<Object> step = Patterns.ask(system.actorSelection(path), ownRegion, timeout);
    return Stages.on(system.dispatcher(), step)
        .handle((goesOn, failure) -> Boolean.TRUE.equals(goesOn))
        .thenCompose(goesOn -> goesOn ? giveShardsAway() : completedFuture(Done.getInstance()));
  }

  private ShardStay findOrBeginStay(String streamId) {
    ActorRef other = hasEnded(ownRegion) ? otherRegion() : null;
    ActorRef region = other == null ? ownRegion : other;
    String shard = failover.settings.shardOf(streamId);
    ShardStay known = stays.get(shard);
    if (known != null && known.region.equals(region)) {
      return known;
    }
    return stays.compute(
        shard,
        (id, stay) -> {
          if (stay != null && stay.region.equals(region)) {
            return stay;
          }
          // The first probe. The shard answers it, and starts the actor that is needed anyway.
          region.tell(new ShardingEnvelope<>(streamId, new StartEntity(streamId)), watcher);
          return new ShardStay(region, System.nanoTime());
        });
  }

  private final class Watcher extends AbstractActorWithTimers {
    private final ProbeRation ration = new ProbeRation();

    @Override
    public void preStart() {
      getTimers().startTimerWithFixedDelay(Tick.INSTANCE, Tick.INSTANCE, TICK);
    }

    @Override
    public Receive createReceive() {
      return new MessageCases()
          .matchEquals(Tick.INSTANCE, tick -> onTick())
          .match(StartEntityAck.class, ack -> onFirstAnswer(ack.shardId(), getSender()))
          .match(ActorIdentity.class, this::onFurtherAnswer)
          .match(Terminated.class, ended -> onEnd(ended.getActor()))
          .build();
    }

    private void onTick() {
      announceExitingMembers();
      checkRequests();
    }

    private void checkRequests() {
      Map<ShardStay, String> due = new HashMap<>(); // each with the id of one of its streams
      failover.requests().forEach(request -> check(request, due));
      for (ShardStay stay : ration.choose(due.keySet(), System.nanoTime())) {
        probe(stay, requireNonNull(due.get(stay)));
      }
    }

    /**
     * Tells the region that exiting members are removed. Such a node does not report the end of its
     * actors, so the region would ask the former coordinator for seconds, until the real removal.
     */
    private void announceExitingMembers() {
      Cluster cluster = Cluster.get(system);
      for (Member member : cluster.state().getMembers()) {
        if (!hasEnded(ownRegion)
            && member.status().equals(MemberStatus.exiting())
            && !member.address().equals(cluster.selfAddress())) {
          Member removed = member.copy(MemberStatus.removed());
          ownRegion.tell(new MemberRemoved(removed, member.status()), getSelf());
        }
      }
    }

    private void check(Request request, Map<ShardStay, String> due) {
      ShardStay.Sent sent = request.sent;
      if (sent == null) {
        return;
      }
      ShardStay stay = findOrBeginStay(request.streamId());
      // Gives up if the stay is newer than the request and has found its actor, or at probeTimeout.
      ShardStay.Step step = stay.next(sent, System.nanoTime());
      if (step == ShardStay.Step.PROBE && sent.probeTimeout() == null) {
        due.put(stay, request.streamId());
      } else if (step == ShardStay.Step.PROBE) {
        probe(stay, request.streamId()); // A hand-off may wait for this request, unreported.
        due.remove(stay);
      } else if (step == ShardStay.Step.GIVE_UP) {
        request.sent = null;
        system.dispatcher().execute(() -> request.fail(new ReroutedException(request.streamId())));
      }
    }

    private void probe(ShardStay stay, String streamId) {
      stay.probed(System.nanoTime());
      // Probe with Identify: an actor that only StartEntity has started would never be evicted.
      // The answer repeats this id, so that it cannot end a later stay of the shard.
      String stayId = failover.settings.shardOf(streamId) + " " + stay.beganNanos;
      ((ActorRef) stay.region)
          .tell(new ShardingEnvelope<>(streamId, new Identify(stayId)), getSelf());
    }

    /** {@code compute} waits for {@link #findOrBeginStay}, which may still be storing the stay. */
    private void onFirstAnswer(String shard, ActorRef actor) {
      ShardStay stay = stays.compute(shard, (id, known) -> known);
      if (stay != null) {
        stay.found(actor, actor.path().address(), System.nanoTime());
        getContext().watch(actor);
      }
    }

    /** Ends the probe's stay if another node answers now, or the first probe got no answer. */
    private void onFurtherAnswer(ActorIdentity answer) {
      String stayId = (String) answer.correlationId(); // "shard beganNanos", from probe
      String shard = stayId.substring(0, stayId.indexOf(' '));
      ShardStay stay = stays.get(shard);
      ActorRef actor = answer.getActorRef().orElse(null); // Absent if it has just stopped.
      if (stay != null
          && actor != null
          && stayId.equals(shard + " " + stay.beganNanos)
          && stay.endsWithAnswerOf(actor.path().address())) {
        stays.remove(shard, stay);
        if (ration.movedWithoutReport(stay)) {
          checkRequests();
        }
      }
    }

    private void onEnd(ActorRef actor) {
      ration.reportedEnd(actor);
      stays.values().removeIf(stay -> stay.endsWith(actor));
    }
  }
}
