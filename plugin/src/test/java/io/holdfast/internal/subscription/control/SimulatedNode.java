// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static java.util.stream.Collectors.toSet;

import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Retrying;
import io.holdfast.internal.metrics.SubscriptionMeters;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.control.World.Rule;
import io.holdfast.internal.subscription.handler.EventConsumer;
import io.holdfast.internal.subscription.handler.HandlerCalls;
import io.holdfast.internal.subscription.instance.RunningInstance;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.SubscriptionNode;
import io.holdfast.internal.subscription.node.SubscriptionSettings;
import io.holdfast.internal.subscription.progress.ProgressStores;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One start of a node, with the production classes below its actors. It stands in for those actors,
 * and for Pekko's cluster.
 */
final class SimulatedNode implements Members, Hosting.Instances, WaitingCalls.Sender {
  static final Duration MARGIN = Duration.ofSeconds(6);
  static final long FAILOVER_MILLIS = 700;
  static final int CHECKPOINT_EVENTS = 4;

  private static SubscriptionSettings settings(int maxAttempts) {
    return new SubscriptionSettings(
        CHECKPOINT_EVENTS,
        Duration.ofSeconds(1),
        Duration.ofSeconds(1),
        Duration.ofSeconds(2),
        maxAttempts,
        Duration.ofMillis(200),
        Duration.ofSeconds(2),
        "shop");
  }

  /** The node as the other members see it. */
  enum Membership {
    REACHABLE,
    UNREACHABLE,
    REMOVED
  }

  final World.Machine machine;
  final boolean isNewBuild;
  final boolean takesOverQuickly;
  final long since;
  final LocalSubscription local;
  final HandledCalls calls;
  final ModelDatabase.Ledger ledger;
  private final SubscriptionHistory history;
  private final World world;
  private final String address;
  private final BuildElection succession;
  private final WaitingCalls waiting;
  private final Map<Integer, RunningInstance> running = new TreeMap<>();

  /** When each instance was reserved. */
  private final Map<Integer, Long> reserved = new TreeMap<>();

  private final Set<String> everFailedOver = new HashSet<>();

  private @Nullable Hosting hosting;
  private boolean isStopping;
  private Membership membership = Membership.REACHABLE;
  private long lostAt = Long.MAX_VALUE;
  private long removedAt;

  SimulatedNode(
      SubscriptionHistory history, String address, boolean isNewBuild, boolean takesOverQuickly) {
    this.history = history;
    this.world = history.world;
    this.machine = world.new Machine();
    this.address = address;
    this.isNewBuild = isNewBuild;
    this.takesOverQuickly = takesOverQuickly;
    this.since = world.millis();
    this.ledger = history.database.new Ledger(machine);
    HandlerCalls threads =
        new HandlerCalls(
            machine::execute,
            machine.clocks,
            Optional.of(ModelDatabase.TIMEOUT).filter(any -> history.hasTimeout));
    EventConsumer consumer =
        new EventConsumer(
            history.rows.name,
            1,
            history.filter(isNewBuild),
            history
                .database
                .handling(machine, ledger)
                .withErasures(
                    Optional.of(
                            history.log.keys.handling(
                                machine,
                                history.database.onErased(machine),
                                history.skipsEarlierErasures))
                        .filter(any -> history.erases))
                .with(history.policy, threads)
                .of(ModelLog.Wanted.class),
            history.log.store(machine, isNewBuild),
            takesOverQuickly || history.bug == PlantedBug.TAKES_OVER_ANY_HANDLER,
            history.checkpointEvents.filter(any -> history.bug != PlantedBug.IGNORES_OWN_BOUND));
    this.local =
        new LocalSubscription(
            ProgressStores::of,
            new SubscriptionNode(
                "shop",
                address,
                this::shownFailedOver,
                settings(history.maxAttempts),
                history.rows.from(machine),
                machine.clocks,
                world::newId,
                () -> isStopping,
                machine::isDead,
                (problem, text) -> {}),
            consumer,
            history.log.reader(machine, isNewBuild),
            () -> new SubscriptionMeters("store", history.rows.name),
            history.rows.definition());
    this.succession = new BuildElection(local, this);
    this.waiting =
        new WaitingCalls(history.rows.name, local.definition().instances(), machine, this);
    this.calls =
        new HandledCalls(
            consumer,
            completedFuture(call -> machine.execute(() -> waiting.add(call))),
            machine.clocks,
            new CompletableFuture<>());
  }

  void start() {
    var _ =
        new Retrying(machine.clocks, Backoff.ofMillis(200, 2_000))
            .run(succession::start, (failures, failure) -> true)
            .thenRun(() -> hosting = new Hosting(local, machine, this, succession, this));
  }

  /** Whether the application can use the subscription on this node. */
  boolean isStarted() {
    return hosting != null && machine.runs() && !isStopping;
  }

  boolean isHealthy() {
    return machine.runs() && !isStopping && membership == Membership.REACHABLE;
  }

  /** An orderly stop, which waits some time for the handlers. */
  void stop() {
    isStopping = true;
    Runnable end =
        () -> {
          machine.kill();
          remove();
        };
    var _ =
        local
            .close()
            .thenCombine(succession.leave(), (closed, left) -> true)
            .whenComplete((done, failure) -> end.run());
    world.outside.later(5_000, end);
  }

  void crash() {
    machine.kill();
    lose(Long.MAX_VALUE);
  }

  void freeze(long millis) {
    machine.freeze();
    world.outside.later(millis, machine::thaw);
    lose(millis);
  }

  /**
   * Cuts the node off from the other members for some time. If that is long, they remove it, and it
   * ends within the margin. A frozen node can end only when it runs again.
   */
  void lose(long millis) {
    disconnect();
    if (millis < 3_000) {
      world.outside.later(millis, this::reconnect);
    } else {
      world.outside.later(3_000, this::remove);
      machine.later(3_000, () -> machine.later(MARGIN.toMillis() - 1, machine::kill));
    }
  }

  /** Unlike after {@link #lose}, the node stays a member. */
  void disconnect() {
    membership = Membership.UNREACHABLE;
    lostAt = world.millis();
  }

  void reconnect() {
    membership = Membership.REACHABLE;
    lostAt = Long.MAX_VALUE;
  }

  /** The instances that run here, by number. */
  Map<Integer, RunningInstance> instances() {
    return Map.copyOf(running);
  }

  /** The verdict of the streams' failover. {@code RoutingSearchTest} checks how it is reached. */
  private Set<String> failedOver() {
    boolean isInMajority = 2 * (1 + others().filter(this::reaches).count()) > 1 + others().count();
    return others()
        .filter(node -> isInMajority && membership == Membership.REACHABLE)
        .filter(node -> world.millis() - FAILOVER_MILLIS >= node.lostAt)
        .map(node -> node.address)
        .collect(toSet());
  }

  private Optional<Set<String>> shownFailedOver() {
    if (!history.hasFailover) {
      return Optional.empty();
    } else if (history.bug == PlantedBug.KEEPS_VERDICT) {
      everFailedOver.addAll(failedOver());
      return Optional.of(everFailedOver);
    }
    return Optional.of(
        history.bug == PlantedBug.TAKES_OVER_WITHOUT_VERDICT ? lost() : failedOver());
  }

  private Set<String> lost() {
    return Stream.concat(Stream.of(this), others())
        .filter(node -> !reaches(node))
        .map(node -> node.address)
        .collect(toSet());
  }

  private void remove() {
    if (membership != Membership.REMOVED) {
      membership = Membership.REMOVED;
      removedAt = world.millis();
    }
  }

  private Stream<SimulatedNode> others() {
    return history.nodes.stream()
        .filter(node -> !node.equals(this) && node.membership != Membership.REMOVED)
        .filter(node -> node.local.name().equals(local.name()));
  }

  private boolean reaches(SimulatedNode other) {
    return membership == Membership.REACHABLE && other.membership == Membership.REACHABLE;
  }

  private boolean shows(Build build) {
    return !local.isNodeStopping() && local.build().id().equals(build.id());
  }

  @Override
  public View view() {
    Set<String> peers = new HashSet<>();
    others()
        .filter(node -> node.hosting != null && node.shows(local.build()))
        .forEach(node -> peers.add(node.address));
    if (history.bug == PlantedBug.FORGETS_FAILED_OVER_PEERS) {
      peers.removeAll(local.failedOver().orElse(Set.of()));
    }
    Set<SimulatedNode> removed = new HashSet<>();
    for (SimulatedNode node : history.nodes) {
      if (node.membership == Membership.REMOVED
          && (node.removedAt > since || history.bug != PlantedBug.MISSES_EARLIER_REMOVALS)) {
        removed.add(node);
      }
    }
    return new View(address, true, true, peers, lost(), removed);
  }

  @Override
  public Duration downRemovalMargin() {
    return MARGIN;
  }

  @Override
  public Duration keepAlive() {
    return Duration.ofSeconds(3);
  }

  @Override
  public CompletionStage<Boolean> anyHas(Build build) {
    return machine.request(() -> {
      if (!others().allMatch(this::reaches)) {
        throw new IllegalStateException("a member does not answer");
      }
      return others().anyMatch(node -> node.shows(build));
    });
  }

  @Override
  public CompletionStage<Boolean> anyHasSubscription() {
    return machine.request(() -> others().anyMatch(this::reaches));
  }

  @Override
  public CompletionStage<Boolean> anyRuns(int instance, Set<String> except) {
    if (history.bug == PlantedBug.ASKS_FAILED_OVER_NODES && !except.isEmpty()) {
      return failedFuture(new IllegalStateException("a member does not answer"));
    }
    return machine.request(() ->
        others()
            .filter(node -> reaches(node) && !except.contains(node.address))
            .anyMatch(node -> node.reserved.containsKey(instance)));
  }

  @Override
  public void reserve(int number) {
    reserved.put(number, world.millis());
  }

  @Override
  public void begin(int number) {
    long asked = requireNonNull(reserved.get(number));
    world.trace(() -> "%s begins instance %s".formatted(this, number));
    for (SimulatedNode lost : history.nodes) {
      world.require(
          lost.equals(this)
              || !local.name().equals(history.rows.name)
              || lost.lostAt >= asked
              || (takesOverQuickly
                  && history.hasFailover
                  && (lost.membership == Membership.REMOVED || failedOver().contains(lost.address)))
              || (lost.membership == Membership.REMOVED
                  && world.millis() - lost.removedAt >= MARGIN.toMillis())
              || !history.rows.hasRunSince(lost.machine, number, asked),
          Rule.WAITS_FOR_LOST_NODES,
          () -> "%s begins instance %s, which %s may still run".formatted(this, number, lost));
    }
    running.put(
        number,
        new RunningInstance(
            local, machine, number, new ParkedEvents(local)::replayDue, () -> ended(number)));
  }

  @Override
  public void stop(int number) {
    RunningInstance instance = running.get(number);
    if (instance == null) {
      ended(number);
    } else {
      instance.stop();
    }
  }

  private void ended(int number) {
    Optional.ofNullable(running.remove(number)).ifPresent(RunningInstance::close);
    reserved.remove(number);
    requireNonNull(hosting).ended(number);
  }

  @Override
  public void counted(int number) {
    waiting.rescaled(number);
  }

  @Override
  public void ask(int instance, long number, AwaitedEvents events, Duration waitTime) {
    for (SimulatedNode node : history.nodes) {
      RunningInstance asked = node.running.get(instance);
      if (asked != null && !world.isFault()) {
        node.machine.later(
            world.latency(),
            () -> {
              if (asked.equals(node.running.get(instance))) {
                asked.ask(
                    events,
                    waitTime,
                    answer ->
                        machine.later(world.latency(), () -> waiting.answered(number, answer)));
              }
            });
      }
    }
  }

  @Override
  public String toString() {
    return "%s (%s build, since %s)".formatted(address, isNewBuild ? "new" : "old", since);
  }
}
