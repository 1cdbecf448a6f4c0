// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.failover.Readiness.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ActorSystemDependentAllocationStrategy;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ShardAllocationStrategy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Set;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.jdk.javaapi.CollectionConverters;
import scala.util.Try;

/**
 * Tells Pekko's shard coordinator on which region (node) a shard lives. It wraps Pekko's {@code
 * usual} strategy, but gives shards only to nodes that are <em>ready</em>, which means that they
 * can use the keyspace. It asks all nodes once a second, and takes the shards from those that stay
 * unready. While no node is ready, the others get shards, so that callers learn the cause.
 * Thread-safe.
 *
 * <p>A move needs the answers of all regions, and the shard's streams wait for them. So no move
 * begins while a region cannot answer. The coordinator keeps the region of a dead node until {@code
 * down-removal-margin} after its removal.
 *
 * <p>It also <em>evacuates</em> a node before it stops. The coordinator stores two changes for each
 * shard that moves, one after the other. If a region gave up 30 shards at once, calls to each would
 * wait for nearly 60 changes. So the stopping node calls {@link #nextStep} again and again, and
 * each {@link #rebalance} moves three shards, once the previous three have new homes.
 */
final class ReadyAllocation implements ActorSystemDependentAllocationStrategy {
  private static final ExecutionContext DIRECT = ExecutionContext.parasitic$.MODULE$;
  private static final int SHARDS_PER_STEP = 3;
  private static final Logger LOG = LoggerFactory.getLogger(ReadyAllocation.class);
  private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * When Cassandra fails or returns, the nodes notice it some seconds apart. That must move no
   * shard.
   */
  private static final int POLLS_BEFORE_RESCUE = 4;

  private final ShardAllocationStrategy usual;
  private final long intervalNanos;
  private final BiConsumer<ActorRef, String> locate;
  private final Predicate<ActorRef> isReachable;
  private final Function<ActorRef, CompletionStage<State>> readiness;

  /** The last known readiness of each region. */
  @GuardedBy("this")
  private final Map<ActorRef, State> states = new HashMap<>();

  @GuardedBy("this")
  private final Map<ActorRef, CompletableFuture<Void>> readinessRequests = new HashMap<>();

  /**
   * The homes that were chosen while other allocations are still open. Those see the regions as
   * they were before, and would otherwise all choose the same one.
   */
  @GuardedBy("this")
  private final Map<String, ActorRef> promised = new HashMap<>();

  @GuardedBy("this")
  private int openAllocations;

  /** The regions of stopping nodes, each with the result of its last {@link #nextStep}. */
  @GuardedBy("this")
  private final Map<ActorRef, CompletableFuture<Boolean>> stopping = new HashMap<>();

  @GuardedBy("this")
  private List<String> lastEvacuated = List.of(); // The shards of the previous step.

  @GuardedBy("this")
  private long rebalancedAtNanos;

  @GuardedBy("this")
  private long polledAtNanos = System.nanoTime();

  /** For how many polls in a row each region was unready while another one was ready. */
  @GuardedBy("this")
  private final Map<ActorRef, Integer> strandedPolls = new HashMap<>();

  /**
   * @param interval between two usual rebalancings. The coordinator asks more often
   * @param readiness asks about the node of a region; never fails
   * @param isReachable whether the node of a region is a reachable member
   * @param locate makes a region find the home of a shard
   */
  ReadyAllocation(
      ShardAllocationStrategy usual,
      Duration interval,
      Function<ActorRef, CompletionStage<State>> readiness,
      Predicate<ActorRef> isReachable,
      BiConsumer<ActorRef, String> locate) {
    this.usual = usual;
    this.intervalNanos = interval.toNanos();
    this.readiness = readiness;
    this.isReachable = isReachable;
    this.locate = locate;
  }

  @Override
  public synchronized void start(ActorSystem system) {
    rebalancedAtNanos = System.nanoTime();
    if (usual instanceof ActorSystemDependentAllocationStrategy dependent) {
      dependent.start(system);
    }
  }

  @Override
  public synchronized Future<ActorRef> allocateShard(
      ActorRef requester,
      String shard,
      scala.collection.immutable.Map<ActorRef, IndexedSeq<String>> current) {
    if (current.size() == 1) {
      return usual.allocateShard(requester, shard, current);
    }
    Map<ActorRef, IndexedSeq<String>> regions = CollectionConverters.asJava(current);
    askReadiness(regions, /* alsoReady= */ false);
    openAllocations++;
    return choose(requester, shard, regions).transform(home -> recordHome(shard, home), DIRECT);
  }

  /** Lets the usual strategy choose among the most ready regions, with their promised shards. */
  private synchronized Future<ActorRef> choose(
      ActorRef requester, String shard, Map<ActorRef, IndexedSeq<String>> regions) {
    Map<ActorRef, IndexedSeq<String>> candidates = mostReady(regions);
    promised.forEach((other, home) ->
        candidates.computeIfPresent(home, (region, shards) -> plus(shards, other)));
    return usual
        .allocateShard(requester, shard, toScala(candidates))
        .flatMap(chosen -> keepOrRetry(chosen, () -> choose(requester, shard, regions)), DIRECT);
  }

  /** Awaits a region's first answer, so that nodes that start together share the shards. */
  private synchronized Future<ActorRef> keepOrRetry(
      ActorRef region, Supplier<Future<ActorRef>> chooseAgain) {
    CompletableFuture<Void> request = readinessRequests.get(region);
    boolean hasAnswered = states.containsKey(region);
    return request == null || hasAnswered ? Future.successful(region) : after(request, chooseAgain);
  }

  private synchronized Try<ActorRef> recordHome(String shard, Try<ActorRef> home) {
    openAllocations--;
    if (openAllocations == 0) {
      promised.clear();
    } else if (home.isSuccess()) {
      promised.put(shard, home.get());
    }
    return home;
  }

  @Override
  public synchronized Future<Set<String>> rebalance(
      scala.collection.immutable.Map<ActorRef, IndexedSeq<String>> current,
      Set<String> inProgress) {
    if (inProgress.nonEmpty()) {
      // This future never completes, because the coordinator would log each answer.
      return Promise.<Set<String>>apply().future();
    }
    Map<ActorRef, IndexedSeq<String>> regions = CollectionConverters.asJava(current);
    stopping.keySet().retainAll(regions.keySet());
    if (!regions.keySet().stream().allMatch(isReachable)) {
      pollIfDue(regions); // New shards must avoid that region.
      return Future.successful(setOf(List.of()));
    }
    if (!stopping.isEmpty()) {
      return Future.successful(setOf(nextToEvacuate(regions)));
    }
    lastEvacuated = List.of();
    if (regions.size() <= 1) {
      return Future.successful(setOf(List.of()));
    }
    List<String> stranded = pollIfDue(regions) ? strandedShards(regions) : List.of();
    if (!stranded.isEmpty()
        || System.nanoTime() - rebalancedAtNanos < intervalNanos
        || !states.keySet().containsAll(regions.keySet())) {
      return Future.successful(setOf(stranded));
    }
    rebalancedAtNanos = System.nanoTime();
    return usual.rebalance(toScala(mostReady(regions)), inProgress);
  }

  /**
   * Begins or continues to empty a region. The {@link #rebalance} that takes the next step answers
   * whether shards still have to move. No answer comes unless the local coordinator has the region.
   */
  synchronized CompletionStage<Boolean> nextStep(ActorRef region) {
    CompletableFuture<Boolean> goesOn = new CompletableFuture<>();
    stopping.put(region, goesOn);
    return goesOn;
  }

  /** The shards that stopping nodes give up now: none until the last ones have new homes. */
  @GuardedBy("this")
  private List<String> nextToEvacuate(Map<ActorRef, IndexedSeq<String>> regions) {
    List<String> placed = shardsOf(regions, region -> true);
    if (!placed.containsAll(lastEvacuated)) {
      return List.of(); // Some are still on their way.
    }
    List<ActorRef> hosts =
        regions.keySet().stream().filter(region -> stateOf(region) == State.READY).toList();
    List<String> remaining =
        hosts.isEmpty()
            ? List.of()
            : shardsOf(regions, region -> stateOf(region) == State.STOPPING);
    completeSteps(/* hasMore= */ !remaining.isEmpty(), hosts, placed);
    lastEvacuated = remaining.stream().limit(SHARDS_PER_STEP).toList();
    return lastEvacuated;
  }

  @GuardedBy("this")
  private void completeSteps(boolean hasMore, List<ActorRef> hosts, List<String> placed) {
    stopping.forEach((region, goesOn) -> {
      boolean wasWaiting = goesOn.complete(hasMore);
      if (wasWaiting && !hasMore && region.path().address().hasLocalScope()) {
        // This node's coordinator moves next, and does not answer for about a second. Let all
        // regions learn the homes of the shards before that.
        hosts.forEach(host -> placed.forEach(shard -> locate.accept(host, shard)));
      }
    });
  }

  private static List<String> shardsOf(
      Map<ActorRef, IndexedSeq<String>> regions, Predicate<ActorRef> isWanted) {
    return regions.entrySet().stream()
        .filter(region -> isWanted.test(region.getKey()))
        .flatMap(region -> CollectionConverters.asJava(region.getValue()).stream())
        .toList();
  }

  /** Asks all regions again if that is due, and returns whether it was. */
  @GuardedBy("this")
  private boolean pollIfDue(Map<ActorRef, IndexedSeq<String>> regions) {
    if (System.nanoTime() - polledAtNanos < POLL_NANOS) {
      return false;
    }
    polledAtNanos = System.nanoTime();
    askReadiness(regions, /* alsoReady= */ true);
    return true;
  }

  /** Counts a poll, and returns the shards that must leave unready regions. */
  @GuardedBy("this")
  private List<String> strandedShards(Map<ActorRef, IndexedSeq<String>> regions) {
    strandedPolls.keySet().retainAll(regions.keySet());
    List<String> stranded = new ArrayList<>();
    for (ActorRef region : regions.keySet()) {
      List<String> shards = shardsOf(regions, region::equals);
      if (stateOf(region).compareTo(State.UNREADY) < 0 || !states.containsValue(State.READY)) {
        strandedPolls.remove(region);
      } else if (strandedPolls.merge(region, 1, Integer::sum) >= POLLS_BEFORE_RESCUE
          && !shards.isEmpty()) {
        LOG.warn(
            "{} cannot use the keyspace, so its {} shards move to other nodes",
            region.path().address().hasLocalScope() ? "This node" : region.path().address(),
            shards.size());
        stranded.addAll(shards);
      }
    }
    return stranded;
  }

  @GuardedBy("this")
  private void askReadiness(Map<ActorRef, IndexedSeq<String>> regions, boolean alsoReady) {
    states.keySet().retainAll(regions.keySet());
    readinessRequests.keySet().retainAll(regions.keySet());
    readinessRequests.values().removeIf(CompletableFuture::isDone);
    for (ActorRef region : regions.keySet()) {
      if ((alsoReady || states.get(region) != State.READY)
          && !readinessRequests.containsKey(region)) {
        var recorded = readiness.apply(region).thenAccept(state -> recordState(region, state));
        readinessRequests.put(region, recorded.toCompletableFuture());
      }
    }
  }

  private synchronized void recordState(ActorRef region, State state) {
    states.put(region, state);
  }

  /** Until its first answer, a region counts as ready; {@link #keepOrRetry} then waits for it. */
  private synchronized State stateOf(ActorRef region) {
    return stopping.containsKey(region) ? State.STOPPING : states.getOrDefault(region, State.READY);
  }

  private Map<ActorRef, IndexedSeq<String>> mostReady(Map<ActorRef, IndexedSeq<String>> regions) {
    // The states are ordered from the best host to the worst.
    State wanted = Collections.min(regions.keySet().stream().map(this::stateOf).toList());
    Map<ActorRef, IndexedSeq<String>> candidates = new HashMap<>(regions);
    candidates.keySet().removeIf(region -> stateOf(region) != wanted);
    return candidates;
  }

  private static <T> Future<T> after(CompletionStage<Void> answer, Supplier<Future<T>> next) {
    Promise<Boolean> answered = Promise.apply();
    answer.thenRun(() -> answered.success(true));
    return answered.future().flatMap(done -> next.get(), DIRECT);
  }

  private static IndexedSeq<String> plus(IndexedSeq<String> shards, String shard) {
    var all = Stream.concat(CollectionConverters.asJava(shards).stream(), Stream.of(shard));
    return CollectionConverters.asScala(all.distinct().toList()).toIndexedSeq();
  }

  private static Set<String> setOf(List<String> shards) {
    return CollectionConverters.asScala(shards).toSet();
  }

  private static scala.collection.immutable.Map<ActorRef, IndexedSeq<String>> toScala(
      Map<ActorRef, IndexedSeq<String>> regions) {
    return scala.collection.immutable.Map.from(CollectionConverters.asScala(regions));
  }
}
