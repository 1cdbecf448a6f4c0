// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static io.holdfast.eventstore.Blocking.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.workflows.Dispatch;
import io.holdfast.internal.workflows.Engine;
import io.holdfast.internal.workflows.process.Routing;
import io.holdfast.internal.workflows.process.Targets;
import io.holdfast.internal.workflows.progress.FirstStart;
import io.holdfast.internal.workflows.progress.Positions;
import io.holdfast.internal.workflows.timers.DeadlineRunner;
import io.holdfast.internal.workflows.timers.Firings;
import io.holdfast.internal.workflows.timers.TimingWheel;
import io.holdfast.internal.workflows.timers.Watermark;
import io.holdfast.it.workflows.Doors;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.TestClock;
import io.holdfast.workflows.SimulatedStore.Bug;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandAnswered;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One seeded run of the production classes over the store in memory. Two nodes handle the feed, and
 * two run deadlines, each with a clock of its own. Before and after each call of the store, the
 * caller may crash, or freeze while others run. Then the faults end, and all must come right.
 *
 * <p>Its invariants: no deadline overtakes an earlier event of its process, nor the reverse, and
 * nothing is decided twice, although the subscription is reset, finished processes are deleted, and
 * the store is restored.
 *
 * <p>It leaves out the threads, the trimming of the progress log, discarded events, and slots so
 * large that they have pages and snapshots. A {@link SimulatedSubscription} replaces the durable
 * one.
 */
final class Simulation {
  sealed interface TripEvent {}

  record Begun(int trip, long delayMillis) implements TripEvent {}

  record Pinged() implements TripEvent {}

  record Noted(String what) {}

  record Tick() {}

  private static final long MINUTE = 60_000;
  private static final long[] SPANS = {
    1_000, MINUTE, 40 * MINUTE, 600 * MINUTE, 10_000 * MINUTE, 2_000_000 * MINUTE
  };
  private static final int TRIPS = 6;
  private static final int LINKS = 2;
  private static final int STEPS = 300;
  private static final int MAX_FROZEN = 3;
  private static final int MAX_TURNS = 2_000;

  private static final EventSerializer SERIALIZER =
      JsonEventSerializer.of(
          WorkflowEvent.class,
          TripEvent.class,
          Noted.class,
          Tick.class,
          Doors.Command.class,
          Doors.Event.class);
  private static final Config CONFIG = ConfigFactory.load();

  /** The state says whether the trip has begun. */
  private static final ProcessManager<Boolean, Noted> TRIP =
      ProcessManager.named("Trip", false, Noted.class, (begun, noted) -> true)
          .sends(Doors.Command.class)
          .on("Trip", Begun.class, Simulation::begin)
          .on(
              "Trip",
              Pinged.class,
              (step, ping) -> step.state() ? step.record(new Noted("ping")) : step)
          .onDeadline(Tick.class, (step, tick) -> step.record(new Noted("tick")));

  private static final ProcessManager<Boolean, Noted> PLAIN_TRIP =
      TRIP.onRefused(Doors.Visit.class, (step, refusal) -> step.record(new Noted("refused")));

  /**
   * Only some runs have it, because its commands leave fewer steps with faults for the deadlines.
   */
  private static final ProcessManager<Boolean, Noted> CHAINED_TRIP =
      TRIP.onRefused(
              Doors.Visit.class, (step, refusal) -> link(step.record(new Noted("refused")), 1))
          .onAccepted(Doors.Visit.class, Simulation::goOn);

  /** The answer to the first command begins a chain. */
  private static Step<Boolean, Noted> goOn(Step<Boolean, Noted> step, Doors.Visit answered) {
    int number = step.sourceId().equals("lockable") ? 0 : Integer.parseInt(answered.visitor());
    return number == LINKS ? step.record(new Noted("chained")) : link(step, number + 1);
  }

  private static Step<Boolean, Noted> link(Step<Boolean, Noted> step, int number) {
    return step.send("chain" + step.processId(), new Doors.Visit(String.valueOf(number)));
  }

  private static Step<Boolean, Noted> begin(Step<Boolean, Noted> step, Begun begun) {
    Duration delay = Duration.ofMillis(begun.delayMillis());
    return step.record(new Noted("begun"))
        .send("lockable", new Doors.Visit(step.processId()))
        .sendAfter(delay, "lockable", new Doors.Visit("timed " + step.processId()))
        .schedule(delay.multipliedBy(2), new Tick());
  }

  private final Random random;
  private final Bug bug;
  private final Thread thread = Thread.currentThread();
  private final TestClock clock = TestClock.at(Instant.parse("2030-01-01T00:00:00Z"));

  /** A call for which the subscription no longer waits may end its backoff in another thread. */
  private final List<StreamDomainEvent<?>> feed = new CopyOnWriteArrayList<>();

  private final List<Node> nodes = new ArrayList<>();
  private final List<Runnable> firing = new ArrayList<>();
  private final Set<String> failedTrips = new HashSet<>();
  private final Map<String, Long> begunAt = new TreeMap<>();
  private final Map<String, Long> delays = new HashMap<>();
  private final Map<String, List<Long>> pingTimes = new HashMap<>();
  private final Set<String> deleted = new HashSet<>();
  private final List<String> violations = new ArrayList<>();
  private final SimulatedSubscription subscription;
  private final boolean hasSkew;
  private final boolean hasChains;
  private EventStore store;
  private long maxSkewMillis;
  private int frozen;
  private boolean hasFaults = true;

  Simulation(long seed, Bug bug) {
    this.random = new Random(seed);
    this.bug = bug;
    this.store = newStore();
    this.hasSkew = seed % 2 == 0;
    this.hasChains = Math.floorMod(seed, 4) == 3;
    feed.addAll(
        await(store.streams("Trip", TripEvent.class).append("old", new Begun(0, 0))).events());
    this.subscription = new SimulatedSubscription(feed, random, bug);
    subscription.save(positions());
  }

  private EventStore newStore() {
    return InMemoryEventStore.builder(CONFIG).serializer(SERIALIZER).clock(clock).start();
  }

  private Dispatch dispatch(EventStore view, InstantSource time) {
    TimingWheel wheel = new TimingWheel("Trip", view, time, slot -> {});
    return new Dispatch(engine(view, wheel, time), wheel, subscription);
  }

  private Dispatch withoutCrashes() {
    return dispatch(new SimulatedStore(store, bug, () -> false, feed::add).view(), clock);
  }

  private Positions positions() {
    Dispatch node = withoutCrashes();
    var firstStart =
        new FirstStart(TRIP.definition(), node.engine().routing, subscription, 0, () -> false);
    return new Positions(node.engine(), node.wheel(), subscription, firstStart);
  }

  /**
   * The processes and their target are backed up first, and the progress log at any later moment.
   */
  private void restore() {
    int first = feed.size();
    for (int i = 0; i < STEPS / 3; i++) {
      step();
    }
    subscription.save(positions());
    int ofLog = random.nextBoolean() ? feed.size() : random.nextInt(first, feed.size() + 1);
    int ofWheel = random.nextBoolean() ? feed.size() : 0; // A move may lose an entry of any age.
    EventStore lost = store;
    store = newStore();
    SimulatedBackup.restore(
        lost,
        store,
        clock,
        feed,
        id ->
            switch (FeedFilter.entityTypeOf(id)) {
              case "Trip.process", "Door" -> first;
              case "Trip.progress" -> ofLog;
              case "Trip.deadlines" -> ofWheel;
              default -> feed.size();
            });
    firing.clear();
    nodes.replaceAll(node -> new Node(node.runsDeadlines));
    subscription.reset(positions());
  }

  /** Returns what was wrong. */
  List<String> run() {
    for (int i = 0; i < 4; i++) {
      nodes.add(new Node(i >= 2));
    }
    for (int i = 0; i < STEPS; i++) {
      step();
    }
    hasFaults = false;
    if (random.nextBoolean()) {
      restore();
    }
    nodes.remove(2 + random.nextInt(2));
    nodes.forEach(node -> node.skewMillis = 0);
    checkProgress();
    begunAt.keySet().stream().filter(trip -> random.nextBoolean()).forEach(this::deleteIfFinished);
    subscription.reset(positions());
    settle();
    checkEffects();
    return violations;
  }

  private void step() {
    int choice = random.nextInt(40);
    Node node = nodes.get(random.nextInt(nodes.size()));
    subscription.answerWaiters();
    if (choice < 3) {
      append(String.valueOf(random.nextInt(TRIPS)));
    } else if (choice < 6) {
      await(
          Doors.on(store, command -> {}).handle("lockable", new Doors.Lock(random.nextBoolean())));
    } else if (choice < 7) {
      clock.advance(Duration.ofMillis(span()));
    } else if (choice < 8 && hasSkew) {
      node.skewMillis = random.nextBoolean() ? 0 : span() * (random.nextBoolean() ? 1 : -1);
      maxSkewMillis = Math.max(maxSkewMillis, node.skewMillis);
    } else if (choice < 9) {
      operate();
    } else if (choice < 14 && !firing.isEmpty()) {
      firing.remove(random.nextInt(firing.size())).run();
    } else if (!node.isBusy) {
      node.step();
    }
  }

  private void operate() {
    switch (random.nextInt(10)) {
      case 0 -> subscription.reset(positions());
      case 4, 5 -> subscription.save(positions());
      case 1, 2, 3 -> begunAt.keySet().forEach(this::deleteIfFinished);
      default -> replayFirstParked();
    }
  }

  private void deleteIfFinished(String trip) {
    if (effects(trip).equals(expectedEffects(trip)) && deleted.add(trip)) {
      await(store.deleteStream("Trip.process|" + trip, ExpectedVersion.any()));
    }
  }

  private boolean replayFirstParked() {
    Integer position = subscription.parked.pollFirst();
    if (position != null) {
      await(
          withoutCrashes()
              .handle(List.of(new FeedEvent(feed.get(position), FeedOffset.beginning(), true))));
    }
    return position != null;
  }

  private long span() {
    return random.nextLong(SPANS[random.nextInt(SPANS.length)]);
  }

  private void append(String trip) {
    TripEvent event = new Pinged();
    if (deleted.contains(trip)) {
      return;
    } else if (begunAt.containsKey(trip)) {
      pingsOf(trip).add(clock.millis());
    } else if (random.nextInt(3) > 0) {
      begunAt.put(trip, clock.millis());
      delays.put(trip, span() - 500);
      event = new Begun(Integer.parseInt(trip), delays.get(trip));
    }
    feed.addAll(await(store.streams("Trip", TripEvent.class).append(trip, event)).events());
  }

  /** The backoff of a command service goes on in another thread, while this one waits for it. */
  private EventStore connect(int crashOneIn) {
    BooleanSupplier crashes =
        () -> {
          if (!hasFaults || !thread.equals(Thread.currentThread())) {
            return false;
          } else if (frozen < MAX_FROZEN && random.nextInt(crashOneIn / 3) == 0) {
            frozen++;
            for (int steps = random.nextInt(frozen == 1 ? 25 : 4); steps > 0; steps--) {
              step();
            }
            frozen--;
          }
          return random.nextInt(crashOneIn) == 0;
        };
    return new SimulatedStore(store, bug, crashes, feed::add).view();
  }

  private Engine engine(EventStore view, TimingWheel wheel, InstantSource time) {
    Targets targets = new Targets(Map.of(Doors.Command.class, Doors.on(view, command -> {})));
    InstantSource own =
        bug == Bug.EVENTS_OVERTAKE_DEADLINES ? InstantSource.fixed(Instant.EPOCH) : time;
    var trip = (hasChains ? CHAINED_TRIP : PLAIN_TRIP).definition();
    return new Engine(trip, new Routing(trip, view), targets, wheel, own, subscription, () -> {});
  }

  /** Handles the feed, or runs deadlines. */
  private final class Node implements Firings.Target {
    final boolean runsDeadlines;
    final InstantSource time = () -> clock.instant().plusMillis(this.skewMillis);
    long skewMillis;
    boolean isBusy;
    int position;
    int resets;
    @Nullable DeadlineRunner runner;
    @Nullable Dispatch dispatch;

    /** The firings of the present runner that have failed since its last turn began. */
    List<DeadlineQueued> failed = new ArrayList<>();

    Node(boolean runsDeadlines) {
      this.runsDeadlines = runsDeadlines;
    }

    /** Returns whether it had work. */
    boolean step() {
      isBusy = true;
      try {
        return runsDeadlines ? turn() : handle();
      } catch (UnavailableException | UnknownOutcomeException | ConcurrencyException failure) {
        runner = null;
        dispatch = null;
        return true;
      } finally {
        isBusy = false;
      }
    }

    boolean turn() {
      if (runner == null) {
        position = feed.size();
        TimingWheel wheel =
            new TimingWheel(
                "Trip",
                connect(400),
                InstantSource.offset(time, Duration.ofMillis(bug == Bug.FIRES_EARLY ? 1 : 0)),
                slot -> {});
        Watermark watermark =
            new Watermark(subscription, new Routing(TRIP.definition(), store), () -> {});
        runner = new DeadlineRunner(wheel, watermark, this, () -> {});
        failed = new ArrayList<>();
      }
      if (random.nextInt(4) == 0) {
        runner.recheck();
      }
      for (; position < feed.size(); position++) {
        if (feed.get(position).payload() instanceof DeadlineQueued
            && !(bug == Bug.MISSES_GROWN_SLOTS && position % 5 == 0)) {
          runner.grown(feed.get(position).streamId(), feed.get(position).version());
        }
      }
      List<DeadlineQueued> owed = List.copyOf(failed);
      failed.clear();
      boolean worked = runner.turn();
      owed.stream()
          .filter(entry -> !isRetried(entry))
          .forEach(entry -> violations.add("is not retried: " + entry));
      return worked || position < feed.size();
    }

    boolean isRetried(DeadlineQueued entry) {
      return feed.stream()
          .anyMatch(event ->
              event.payload() instanceof DeadlineQueued retry
                  && retry.processId().equals(entry.processId())
                  && retry.version() == entry.version()
                  && retry.failures() > entry.failures());
    }

    @Override
    public boolean isObsolete(DeadlineQueued entry) {
      return false;
    }

    @Override
    public String describe(Throwable failure) {
      return failure.toString();
    }

    /** The call takes place later, perhaps after this node has crashed. */
    @Override
    public CompletionStage<Boolean> fire(DeadlineQueued deadline, long horizonMillis) {
      if (time.millis() < deadline.dueMillis()) {
        violations.add("fired early: " + deadline);
      }
      String trip = deadline.processId();
      long earlier =
          pingsOf(trip).stream().filter(at -> at + maxSkewMillis < deadline.dueMillis()).count();
      if (!TimingWheel.isChore(deadline) && noted(trip, "ping") + waitingPings(trip) < earlier) {
        violations.add("has overtaken an event: " + deadline);
      }
      CompletableFuture<Boolean> result = new CompletableFuture<>();
      List<DeadlineQueued> ofThisRunner = failed;
      firing.add(() -> {
        try {
          Dispatch node = dispatch(connect(24), time);
          result.complete(
              await(node.engine().targetOf(node.wheel()).fire(deadline, horizonMillis)));
        } catch (UnavailableException | UnknownOutcomeException | ConcurrencyException failure) {
          failedTrips.add(trip.replace("Trip.process|", ""));
          result.completeExceptionally(failure);
          ofThisRunner.add(deadline);
        }
      });
      return result;
    }

    boolean handle() {
      if (dispatch == null || resets != subscription.resets) {
        resets = subscription.resets;
        position = subscription.checkpoint;
        dispatch = dispatch(connect(48), time);
      }
      while (position < feed.size() && !matters(feed.get(position))) {
        position++;
      }
      subscription.pass(position);
      if (position == feed.size()) {
        return false;
      }
      StreamDomainEvent<?> event = feed.get(position);
      boolean fails = hasFaults && event.payload() instanceof Pinged && random.nextInt(8) == 0;
      if (fails || subscription.isBehindParked(position)) {
        subscription.parked.add(position);
      } else {
        try {
          await(dispatch.handle(List.of(new FeedEvent(event, FeedOffset.beginning(), true))));
        } catch (RuntimeException e) {
          throw e.getCause() instanceof EventStoreException cause ? cause : e;
        }
      }
      position++;
      return true;
    }

    boolean matters(StreamDomainEvent<?> event) {
      return event.payload() instanceof TripEvent
          || event.payload() instanceof WorkflowEvent.ProcessCommandQueued
          || event.payload() instanceof WorkflowEvent.ProcessDeadlineSet;
    }
  }

  /** Entries that wait for the subscription are looked at again when it has come to rest. */
  private void settle() {
    runUntilIdle();
    nodes.stream()
        .map(node -> node.runner)
        .filter(Objects::nonNull)
        .forEach(DeadlineRunner::recheck);
    runUntilIdle();
  }

  private void runUntilIdle() {
    for (int turns = 0; turns < MAX_TURNS; turns++) {
      boolean worked = replayFirstParked() || !firing.isEmpty();
      while (!firing.isEmpty()) {
        firing.remove(0).run();
      }
      for (Node node : nodes) {
        worked |= node.step();
      }
      worked |= subscription.answerWaiters();
      if (!worked) {
        return;
      }
    }
    violations.add("the nodes never come to rest");
  }

  /**
   * Each deadline has fired when its time has come, or half an hour later if it has ever failed.
   */
  private void checkProgress() {
    settle();
    begunAt.keySet().stream()
        .filter(trip -> !failedTrips.contains(trip) && answers(trip) == 0)
        .forEach(trip -> violations.add("has not sent its command: " + trip));
    long healed = clock.millis();
    record Due(long millis, String trip, boolean isTick) {}
    List<Due> all = new ArrayList<>();
    begunAt.forEach((trip, time) -> {
      long slack = failedTrips.contains(trip) ? 31 * MINUTE : 0;
      all.add(new Due(Math.max(healed, time + delays.get(trip)) + slack, trip, false));
      all.add(new Due(Math.max(healed, time + 2 * delays.get(trip)) + slack, trip, true));
    });
    all.sort(Comparator.comparingLong(Due::millis));
    for (Due due : all) {
      clock.set(Instant.ofEpochMilli(due.millis() - 1));
      settle();
      clock.advance(Duration.ofMillis(1));
      settle();
      if ((due.isTick() ? noted(due.trip(), "tick") : timedAnswers(due.trip())) == 0) {
        violations.add("has not fired: " + due);
      }
    }
    clock.advance(Duration.ofHours(1));
    settle();
    feed.stream()
        .filter(event -> event.payload() instanceof DeadlineQueued)
        .map(StreamDomainEvent::streamId)
        .distinct()
        .filter(slot -> await(store.streamExists(slot)))
        .forEach(slot -> violations.add("is not empty: " + slot));
  }

  private void checkEffects() {
    for (String trip : begunAt.keySet()) {
      if (!effects(trip).equals(expectedEffects(trip))) {
        violations.add(
            "trip %s has begun, ticked, got timed and other answers, chained, and pings: %s"
                .formatted(trip, effects(trip)));
      }
      if (!hasSkew) {
        checkOrder(trip);
      }
      if (hasChains) {
        checkChain(trip);
      }
    }
    if (noted("old", "begun") > 0) {
      violations.add("has acted on an event before its start");
    }
  }

  private void checkOrder(String trip) {
    long due = begunAt.get(trip) + 2 * delays.get(trip);
    long before =
        feed.stream()
            .filter(event -> event.streamId().equals("Trip.process|" + trip))
            .<Object>map(StreamDomainEvent::payload)
            .takeWhile(payload -> !payload.equals(new Noted("tick")))
            .filter(new Noted("ping")::equals)
            .count();
    if (before < pingsOf(trip).stream().filter(at -> at < due).count()
        || before > pingsOf(trip).stream().filter(at -> at <= due).count()) {
      violations.add(
          "trip %s has %s of the pings %s before its tick at %s"
              .formatted(trip, before, pingsOf(trip), due));
    }
  }

  /**
   * Whatever the faults, a ping follows a chain that began or last went on a minute before it, not
   * counting the time inside calls, which may just be slow. A ping of the chain's first millisecond
   * precedes its end, if it has begun to wait before the first link is declared. But the deadline
   * always follows the chain, and takes the later pings with it.
   */
  private void checkChain(String trip) {
    List<Object> steps =
        feed.stream()
            .filter(event -> event.streamId().equals("Trip.process|" + trip))
            .<Object>map(StreamDomainEvent::payload)
            .takeWhile(payload -> !payload.equals(new Noted("chained")))
            .toList();
    long begun = begunAt.get(trip);
    long before = steps.stream().filter(new Noted("ping")::equals).count();
    long waitingEarly =
        steps.stream()
            .dropWhile(payload -> !payload.equals(new Noted("begun")))
            .takeWhile(payload -> !payload.equals(new Doors.Visit("1")))
            .filter(it ->
                it instanceof WorkflowEvent.ProcessCommandQueued queued
                    && queued.target().isEmpty())
            .count();
    long early = pingsOf(trip).stream().filter(at -> at == begun && delays.get(trip) >= 0).count();
    if (steps.contains(new Noted("tick"))) {
      violations.add("trip %s has ticked before the end of its chain".formatted(trip));
    }
    long span = MINUTE + sendingMillis(trip);
    Predicate<Long> mayStopIt =
        at -> at < begun + span || deliveries(trip).anyMatch(from -> from < at && at < from + span);
    if (before > pingsOf(trip).stream().filter(mayStopIt).count()
        || before < Math.min(waitingEarly, early)) {
      violations.add(
          "trip %s of %s has %s of the pings %s before the end of its chain"
              .formatted(trip, begun, before, pingsOf(trip)));
    }
  }

  /** When the calls began that have stored a trip's answers. */
  private LongStream deliveries(String trip) {
    return feed.stream()
        .filter(event -> event.streamId().equals("Trip.process|" + trip))
        .map(event -> event.metadata().entries().get("deliveryMillis"))
        .filter(Number.class::isInstance)
        .mapToLong(began -> ((Number) began).longValue());
  }

  /** How long the calls took that have stored a trip's answers. A frozen call is a slow one. */
  private long sendingMillis(String trip) {
    return feed.stream()
        .filter(event -> event.streamId().equals("Trip.process|" + trip))
        .filter(event -> event.payload() instanceof ProcessCommandAnswered)
        .mapToLong(answer ->
            answer.metadata().entries().get("deliveryMillis") instanceof Number began
                ? answer.timestamp() - began.longValue()
                : 0)
        .sum();
  }

  /** They are in the process's queue, whose order {@link #checkOrder} checks. */
  private int waitingPings(String trip) {
    Set<String> ids = new HashSet<>();
    for (StreamDomainEvent<?> event : feed) {
      if (event.payload() instanceof ProcessCommandAnswered answer) {
        ids.remove(answer.id());
      } else if (event.payload() instanceof WorkflowEvent.ProcessCommandQueued queued
          && queued.target().isEmpty()
          && event.streamId().equals("Trip.process|" + trip)) {
        ids.add(queued.id());
      }
    }
    return ids.size();
  }

  private List<Long> effects(String trip) {
    return List.of(
        noted(trip, "begun"),
        noted(trip, "tick"),
        timedAnswers(trip),
        answers(trip),
        noted(trip, "chained"),
        noted(trip, "ping"));
  }

  private List<Long> expectedEffects(String trip) {
    return List.of(1L, 1L, 1L, 1L, hasChains ? 1L : 0L, (long) pingsOf(trip).size());
  }

  private List<Long> pingsOf(String trip) {
    return pingTimes.computeIfAbsent(trip, added -> new ArrayList<>());
  }

  private long answers(String trip) {
    return visits(trip) + noted(trip, "refused");
  }

  private long timedAnswers(String trip) {
    long refusals =
        everStored(
            "Trip.process|" + trip,
            event -> event instanceof ProcessCommandAnswered answer && !answer.accepted());
    return visits("timed " + trip) + refusals - noted(trip, "refused");
  }

  private long noted(String trip, String what) {
    return everStored("Trip.process|" + trip, new Noted(what)::equals);
  }

  private long visits(String visitor) {
    return everStored("Door|lockable", new Doors.Visited(visitor)::equals);
  }

  private long everStored(String streamId, Predicate<Object> payload) {
    return feed.stream()
        .filter(event -> event.streamId().equals(streamId) && payload.test(event.payload()))
        .count();
  }
}
