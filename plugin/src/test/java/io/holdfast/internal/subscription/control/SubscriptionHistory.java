// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.SubscriptionStatus;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.builds.BuildHistory;
import io.holdfast.internal.subscription.control.ModelDatabase.Kind;
import io.holdfast.internal.subscription.control.ModelLog.Event;
import io.holdfast.internal.subscription.control.World.Rule;
import io.holdfast.internal.subscription.node.Resolutions;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One history of {@link SubscriptionSimulationTest}: first with faults, and then without. */
final class SubscriptionHistory {
  private static final int STEPS = 40;

  /** Enough for a lease to expire, and for several backoffs and margins. */
  private static final long SETTLING_MILLIS = 240_000;

  private static final Duration WAIT = Duration.ofSeconds(5);

  /** An offset has no room for two streams with this prefix, which it must encode. */
  private static final String LONG_PREFIX = "€".repeat(170);

  final World world;
  final PlantedBug bug;
  final ModelLog log;
  final ModelRows rows;
  final ModelDatabase database;
  final FailurePolicy policy;
  final boolean hasTimeout;

  /** Whether events have subjects, and the subscription a callback for erasures. */
  final boolean erases;

  final boolean skipsEarlierErasures;

  /** With more than three attempts, {@code parkStream} sets an event aside. */
  final int maxAttempts;

  /** The subscription's own bound on redelivery. */
  final Optional<Integer> checkpointEvents;

  /** Whether streams fail over while a node is unreachable. */
  final boolean hasFailover;

  /** All nodes that were ever started. */
  final List<SimulatedNode> nodes = new ArrayList<>();

  /** The latest start at each address. */
  private final SimulatedNode[] latest = new SimulatedNode[3];

  /** The builds differ in their filters, or else only in the types that they know. */
  private final boolean hasFilters;

  /** From this step on, the feed is held up. Most histories end earlier. */
  private final int stuckFrom;

  /** Whether the subscription is renamed among the faults, and deleted at the end. */
  private final boolean retires;

  /** Whether an operator stores requests to skip, replay and rebuild. */
  private final boolean hasRequests;

  /** Whether the handler is fenced, or has asked for a quick takeover. */
  private final boolean allowsQuickTakeover;

  /** Whether the node at the first address runs release 918bfe39, which has no quick takeover. */
  private final boolean hasFormerRelease;

  private final List<String> streams;
  private final SubscriptionStore tool;
  private boolean rollsOut;
  private UUID backedUpIn;

  SubscriptionHistory(long seed, PlantedBug bug) {
    this.world = new World(seed);
    this.bug = bug;
    this.maxAttempts = seed % 2 == 0 ? 2 : 6;
    this.checkpointEvents = seed % 19 < 6 ? Optional.of(seed % 19 < 4 ? 2 : 7) : Optional.empty();
    this.retires = seed % 7 == 1;
    this.hasRequests = seed % 17 == 2 || seed % 17 == 4;
    this.erases = seed % 11 >= 3 && seed % 11 <= 5;
    this.skipsEarlierErasures = seed % 11 == 5;
    this.stuckFrom = Math.floorMod(seed * 37, 10 * STEPS);
    Kind kind =
        world.any(
            List.of(Kind.ONE_BY_ONE, Kind.BATCHES, Kind.TRANSACTIONS, Kind.LEDGER, Kind.LEDGER));
    this.streams = oneInEachQuarter(kind == Kind.TRANSACTIONS && seed % 13 < 6 ? LONG_PREFIX : "s");
    this.policy =
        kind != Kind.LEDGER && world.oneIn(3)
            ? FailurePolicy.parkEvent()
            : world.any(
                List.of(
                    FailurePolicy.retryForever(),
                    FailurePolicy.parkStream(3),
                    FailurePolicy.parkStream()));
    this.hasTimeout = !world.oneIn(3);
    this.hasFilters = world.oneIn(2);
    this.log = new ModelLog(world, bug);
    this.rows =
        new ModelRows(
            world,
            log,
            bug,
            1 << world.random.nextInt(2),
            checkpointEvents.orElse(SimulatedNode.CHECKPOINT_EVENTS));
    this.database = new ModelDatabase(world, log, rows, bug, kind, policy.keepsOrder(), hasTimeout);
    database.hasPool = seed % 3 == 0;
    this.hasFailover = seed % 23 < 12;
    this.hasFormerRelease = seed % 23 < 4;
    this.allowsQuickTakeover =
        switch (kind) {
          case LEDGER, TRANSACTIONS -> true;
          default -> seed % 29 < 10;
        };
    database.firstInstances = rows.definition().instances();
    this.tool = rows.from(world.outside);
    this.backedUpIn = rows.definition().generation();
    world.trace(
        () -> "%s, %s, timeout %s, filters %s".formatted(kind, policy, hasTimeout, hasFilters));
  }

  private static List<String> oneInEachQuarter(String prefix) {
    return IntStream.range(0, 4)
        .mapToObj(quarter ->
            Stream.iterate(0, i -> i + 1)
                .map(i -> prefix + i)
                .filter(id -> InstanceSlices.instanceOf(id, 4) == quarter)
                .findFirst()
                .orElseThrow())
        .toList();
  }

  FeedFilter filter(boolean isNewBuild) {
    return hasFilters
        ? FeedFilter.all().eventType(ModelLog.OLD, isNewBuild ? ModelLog.NEW : ModelLog.OLD)
        : FeedFilter.all();
  }

  Optional<World.Violation> run() {
    IntStream.range(0, latest.length).forEach(address -> start(address, false));
    world.run(2_000);
    world.faultRate = world.any(List.of(0, 30, 100));
    for (int i = 0; i < STEPS; i++) {
      log.isStuck = i >= stuckFrom;
      step();
      if (hasRequests && world.oneIn(3)) {
        rows.requests.send(latest[0].local.settings());
      }
      world.run(world.random.nextInt(world.oneIn(3) ? 2_000 : 100));
    }
    SimulatedOperator operator = new SimulatedOperator(this);
    if (retires) {
      rename(operator);
    }
    world.faultRate = 0;
    database.isDown = false;
    world.run(4_000); // Requests that are still in flight may pause the subscription.
    catchUpOrSayWhy();
    repair();
    world.require(
        world.run(30_000, () -> database.namesOf(log.keys.erased).isEmpty()),
        Rule.LEAVES_NO_ERASED_DATA,
        () -> "the database keeps " + database.namesOf(log.keys.erased));
    if (hasFailover && allowsQuickTakeover) {
      IntStream.range(0, latest.length)
          .filter(address -> !latest[address].isNewBuild)
          .forEach(this::upgrade);
      new SimulatedTakeover(this, List.of(latest), streams.get(0)).run();
    }
    if (policy.equals(FailurePolicy.parkStream()) && maxAttempts > 3) {
      passPoison();
    }
    if (retires) {
      operator.delete();
    }
    return world.violation();
  }

  /** Nodes that are frozen meanwhile go on with the old name. */
  private void rename(SimulatedOperator operator) {
    Runnable meanwhile =
        () -> {
          SimulatedNode node = latest[world.random.nextInt(latest.length)];
          if (node.isStarted() && node.isHealthy()) {
            append(node);
            if (world.oneIn(3)) {
              world.outside.later(world.random.nextInt(60), () -> node.freeze(18_000));
            }
          }
        };
    if (operator.rename(meanwhile)) {
      IntStream.range(0, latest.length).forEach(address -> start(address, rollsOut));
    }
  }

  private void upgrade(int address) {
    latest[address].stop();
    start(address, /* isNewBuild= */ true);
  }

  private void start(int address, boolean isNewBuild) {
    SimulatedNode node =
        new SimulatedNode(
            this,
            "node-%s-%s".formatted(address, nodes.size()),
            isNewBuild,
            allowsQuickTakeover && !(hasFormerRelease && address == 0));
    world.trace(() -> "starts " + node);
    latest[address] = node;
    nodes.add(node);
    node.start();
  }

  private void step() {
    int address = world.random.nextInt(latest.length);
    SimulatedNode node = latest[address];
    rollsOut ^= world.oneIn(12);
    if (erases && !log.events().isEmpty() && world.oneIn(3)) {
      List<Event> all = log.events();
      log.keys.erase(
          requireNonNull((world.oneIn(2) ? all.get(all.size() - 1) : world.any(all)).subject));
    }
    if (!node.isHealthy() && !world.oneIn(3)) {
      if (node.machine.isDead()) {
        start(address, rollsOut);
      }
      return;
    }
    int choice = world.random.nextInt(10);
    if (choice < 2) {
      disturb(node);
    } else if (!node.isStarted()) {
      return;
    } else if (choice < 6) {
      append(node);
    } else if (choice < 8) {
      ask(node);
    } else {
      operate(node);
    }
  }

  private void append(SimulatedNode node) {
    for (int i = world.random.nextInt(world.oneIn(4) ? 8 : 2); i >= 0; i--) {
      String type =
          node.isNewBuild && world.oneIn(2)
              ? ModelLog.NEW
              : world.oneIn(6) ? ModelLog.OTHER : ModelLog.OLD;
      Event event = log.append(world.any(streams), type, node.since);
      event.isPoison = world.oneIn(10);
      event.subject = erases ? "person-" + log.events().size() / 3 : null;
    }
    if (world.oneIn(5)) {
      log.add(world.any(log.events()));
    }
  }

  private void disturb(SimulatedNode node) {
    int choice = world.random.nextInt(10);
    world.trace(() -> "disturbance %s of %s".formatted(choice, node));
    if (choice < 5 && !node.isHealthy()) {
      return;
    }
    switch (choice) {
      case 0 -> node.crash();
      case 1 -> node.freeze(world.random.nextInt(20_000));
      case 2 -> node.lose(world.random.nextInt(8_000));
      case 3, 4 -> replace(node);
      case 5 -> {
        database.isDown = true;
        world.outside.later(world.random.nextInt(3_000), () -> database.isDown = false);
      }
      case 6, 7 -> backUp();
      default -> restore();
    }
  }

  /** A deployment replaces one node, or all. */
  private void replace(SimulatedNode chosen) {
    boolean isAll = world.oneIn(2);
    rollsOut = !chosen.isNewBuild;
    for (int address = 0; address < latest.length; address++) {
      if (latest[address].isHealthy() && (isAll || latest[address].equals(chosen))) {
        latest[address].stop();
        start(address, rollsOut);
      }
    }
  }

  /** A backup from the middle of a handover does not say whose final offsets it has. */
  private void backUp() {
    if (!rows.definition().isRescaling() && database.namesAllOwed()) {
      database.backUp();
      backedUpIn = rows.definition().generation();
    }
  }

  /** Only a ledger knows the numbers of instances that a restore undoes. */
  private void restore() {
    Subscription now = rows.definition();
    if (database.kind == Kind.LEDGER
        || (database.kind == Kind.TRANSACTIONS
            && !now.isRescaling()
            && now.generation().equals(backedUpIn))) {
      world.trace(() -> "restores");
      database.restore();
      Arrays.stream(latest).filter(SimulatedNode::isStarted).limit(1).forEach(this::ask);
    }
  }

  private void operate(SimulatedNode node) {
    String name = rows.name;
    List<ParkedEvent> parked = rows.parked();
    int choice = world.random.nextInt(12);
    world.trace(() -> "operation %s on %s".formatted(choice, node));
    switch (choice) {
      case 0 -> tool.setPaused(name, true);
      case 1, 2 -> tool.setPaused(name, false);
      case 3 -> {
        if (database.kind == Kind.LEDGER) {
          node.ledger.rebuild();
        } else if (database.kind != Kind.TRANSACTIONS) {
          tool.reset(name, FeedOffset.beginning());
        } else if (!rows.definition().isRescaling()) {
          database.dropAnnotations();
        }
      }
      case 4, 5 -> tool.requestInstances(name, 1 << world.random.nextInt(3));
      case 6 -> BuildHistory.acceptRollback(tool, name);
      case 7 -> interrupt();
      case 8 -> {
        if (!parked.isEmpty()) {
          ParkedEvent row = world.any(parked);
          log.event(row.streamId(), row.version()).isDiscarded = true;
          new Resolutions(new ParkedRows(tool, name, rows.definition()))
              .discard(row, DiscardMeaning.REFUSED);
        }
      }
      default -> {
        log.events().forEach(event -> event.isPoison &= world.oneIn(3));
        new ParkedEvents(node.local).replay();
      }
    }
  }

  private void interrupt() {
    database.wasInterrupted = true;
    tool.interrupt(rows.name);
  }

  /** The events that a node's waits are about. */
  private List<Event> selectedBy(SimulatedNode node) {
    return log.events().stream()
        .filter(event -> node.isNewBuild || !event.type.equals(ModelLog.NEW))
        .toList();
  }

  private void ask(SimulatedNode node) {
    List<Event> selected = selectedBy(node);
    long asked = world.millis();
    if (selected.isEmpty()) {
      return;
    } else if (world.oneIn(2)) {
      awaitCaughtUp(node);
      return;
    }
    Event event =
        selected.get(selected.size() - 1 - world.random.nextInt(Math.min(4, selected.size())));
    world.trace(() -> "%s awaits %s".formatted(node, event));
    node.calls
        .await(event.stream, event.version, WAIT)
        .thenRun(() ->
            world.require(
                !log.isRequired(event) || database.hadSince(event, asked),
                Rule.AWAITS_HANDLED,
                () -> "%s is not handled, as asked at %s".formatted(event, asked)));
  }

  private CompletionStage<Void> awaitCaughtUp(SimulatedNode node) {
    List<Event> selected = selectedBy(node);
    long asked = world.millis();
    Set<String> erased = new TreeSet<>(log.keys.erased);
    world.trace(() -> node + " awaits all");
    return CatchUp.await(
            rows.name, completedFuture(node.local), node.calls, WAIT, node.machine.clocks)
        .thenRun(() -> {
          world.require(
              !database.hasTransactions()
                  || database.restoredAt >= asked
                  || database.namesOf(erased).isEmpty(),
              Rule.LEAVES_NO_ERASED_DATA,
              () ->
                  "%s are not removed, as asked at %s".formatted(database.namesOf(erased), asked));
          rows.parked()
              .forEach(
                  row -> log.event(row.streamId(), row.version()).parkedUntil = world.millis());
          for (Event event : selected) {
            world.require(
                !log.isRequired(event)
                    || database.hadSince(event, asked)
                    || event.parkedUntil >= asked,
                Rule.AWAITS_CAUGHT_UP,
                () -> "%s is neither handled nor parked, as asked at %s".formatted(event, asked));
          }
        });
  }

  private <T> Optional<T> result(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    return world.run(15_000, future::isDone) && !future.isCompletedExceptionally()
        ? Optional.ofNullable(future.join())
        : Optional.empty();
  }

  private SimulatedNode restartAll(boolean isNewBuild) {
    for (int address = 0; address < latest.length; address++) {
      if (!latest[address].isHealthy()) {
        start(address, isNewBuild);
      }
    }
    return Arrays.stream(latest).filter(node -> node.isNewBuild).findFirst().orElse(latest[0]);
  }

  /** The faults have stopped. Bad events, calls that hang and a stuck feed are still there. */
  private void catchUpOrSayWhy() {
    if (rows.definition().paused()) { // Each resume opens the feeds again, which would hide faults.
      tool.setPaused(rows.name, false);
    }
    restartAll(rollsOut);
    // This node only asks. Its filter is the old one, which every instance must catch up with.
    SimulatedNode observer =
        new SimulatedNode(this, "observer", false, /* takesOverQuickly= */ false);
    long end = world.millis() + SETTLING_MILLIS;
    Optional<SubscriptionStatus> status;
    do {
      world.run(3_000);
      status = result(new StatusReader(observer.local).read());
    } while (world.violation().isEmpty()
        && status.filter(this::explainsItself).isEmpty()
        && world.millis() < end);
    Optional<SubscriptionStatus> last = status;
    world.require(
        last.filter(this::explainsItself).isPresent(), Rule.CATCHES_UP_OR_SAYS_WHY, last::toString);
    world.require(
        observer.ledger.changes == 0,
        Rule.QUESTIONS_CHANGE_NOTHING,
        () -> "status() has begun a transaction");
  }

  /** A handover waits for a call that hangs. If that is a replay's, no report can say so. */
  private boolean explainsItself(SubscriptionStatus status) {
    boolean mayHang = Arrays.stream(latest).anyMatch(node -> database.mayHangOn(node.machine));
    Predicate<InstanceStatus> namesEvent =
        instance ->
            instance.state() == State.RETRYING
                && instance.error().orElse("").contains(" of stream '");
    Predicate<InstanceStatus> namesEarlierCall =
        instance ->
            instance.state() == State.RETRYING
                && instance.error().orElse("").contains("an earlier call of its handler hangs")
                && mayHang;
    Predicate<InstanceStatus> namesStall =
        instance ->
            instance.state() == State.RETRYING
                && instance.error().equals(Optional.of(ModelLog.STALL));
    return rows.definition().isRescaling()
        ? status.instances().stream().anyMatch(namesEvent)
            || (mayHang && database.kind == Kind.TRANSACTIONS)
        : status.instances().stream()
            .allMatch(
                namesEvent
                    .or(namesEarlierCall)
                    .or(namesStall)
                    .or(instance -> instance.lag().events() == 0));
  }

  /** The operator corrects handler and feed, deploys the new build, and replays. */
  private void repair() {
    log.events().forEach(event -> event.isPoison = false);
    log.isStuck = false;
    if (Arrays.stream(latest).noneMatch(node -> node.isNewBuild)) {
      latest[0].stop();
    }
    SimulatedNode node = restartAll(true);
    long end = world.millis() + SETTLING_MILLIS;
    boolean isDone = false;
    for (int round = 0; !isDone && world.violation().isEmpty() && world.millis() < end; round++) {
      if (round % 4 == 0) {
        interrupt();
      }
      world.run(1_000);
      result(new ParkedEvents(node.local).replay());
      isDone =
          result(awaitCaughtUp(node).thenApply(done -> true)).isPresent()
              && rows.parked().isEmpty()
              && missing().isEmpty();
    }
    world.require(
        isDone,
        result(awaitCaughtUp(node).thenApply(done -> true)).isPresent() && rows.parked().isEmpty()
            ? Rule.SKIPS_NO_EVENT
            : Rule.CATCHES_UP_OR_SAYS_WHY,
        () -> "%s are missing, and %s are parked".formatted(missing(), rows.parked()));
  }

  /** Without faults, a bad event holds up its neighbour only briefly, and gets all attempts. */
  private void passPoison() {
    world.run(40_000); // The lease of a replay that has lost its answer expires.
    if (!rows.parked().isEmpty()) {
      return; // A frozen former owner has stored a row after the repair.
    }
    if (log.stream(streams.get(0)).size() % 2 == 1) {
      log.append(streams.get(0), ModelLog.OLD, 0); // An even version is parked at once.
    }
    Event bad = log.append(streams.get(0), ModelLog.OLD, 0);
    bad.isPoison = true;
    Event good = log.append(streams.get(1), ModelLog.OLD, 0);
    long work = 10 * database.millisPerEvent;
    world.require(
        world.run(2_000 + work, () -> database.has(good)),
        Rule.LETS_OTHER_STREAMS_PASS,
        () -> "%s waits for %s".formatted(good, bad));
    world.require(
        world.run(60_000, () -> rows.parked().stream().anyMatch(row -> row.attempts() > 0))
            && bad.failures >= maxAttempts,
        Rule.GIVES_ALL_ATTEMPTS,
        () -> "%s has failed %s times: %s".formatted(bad, bad.failures, rows.parked()));
    if (database.kind == Kind.TRANSACTIONS) {
      database.dropAnnotations();
      world.require(
          world.run(30_000, database::namesAllOwed),
          Rule.RECORDS_WHAT_IS_OWED,
          () -> "no offset names %s again".formatted(bad));
    }
  }

  private List<Event> missing() {
    return log.events().stream()
        .filter(event -> log.isRequired(event) && !database.has(event))
        .toList();
  }
}
