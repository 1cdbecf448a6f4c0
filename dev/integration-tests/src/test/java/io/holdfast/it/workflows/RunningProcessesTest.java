// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.QueryLog;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Events that reach a busy process. The clock runs, and a test may put it forward. */
@Tag("slow")
@Tag("feed")
class RunningProcessesTest extends WorkflowsFixture {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final Duration HOUR = Duration.ofHours(1);

  private static final int MANY = 1_200;

  private volatile Duration skipped = Duration.ZERO;

  @Override
  TestCluster.Node start(UnaryOperator<EventStoreBuilder> builder) {
    return TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, QueryLog.SETTING, builder).node(0);
  }

  @Override
  InstantSource time() {
    return () -> Instant.now().plus(skipped);
  }

  private void skip(Duration time) {
    skipped = skipped.plus(time);
  }

  private Workflows running(ProcessManager<?, ?> manager) {
    Workflows workflows = run(manager);
    idle(workflows);
    return workflows;
  }

  private void whilePaused(Workflows workflows, Runnable work) {
    var subscription = workflows.subscription(name);
    get(subscription.pause());
    await()
        .until(() ->
            get(subscription.status()).instances().get(0).state() == InstanceStatus.State.PAUSED);
    work.run();
    get(subscription.resume());
  }

  private void knock(String id) {
    get(store.streams(name, Signal.class).append(id, new Knocked(id)));
  }

  private Step<Void, Void> visit(Step<Void, Void> step, String visitor) {
    return step.send(name + step.processId(), new Visit(visitor));
  }

  private List<String> visitors(String id) {
    return Doors.visitors(store, name + id);
  }

  /** A ring is an order, and a knock cancels it. */
  private ProcessManager<Void, Void> orders() {
    return orders(/* onArrival= */ () -> {});
  }

  private ProcessManager<Void, Void> orders(Runnable onArrival) {
    return onRing((step, rang) -> visit(step, "reserve"))
        .on(
            name,
            Knocked.class,
            knock -> {
              onArrival.run();
              return knock.house();
            },
            (step, knock) -> visit(step, "release").end())
        .onAccepted(
            Visit.class,
            (step, it) ->
                switch (it.visitor()) {
                  case "reserve" -> visit(step, "charge");
                  case "charge" -> visit(step, "ship").end();
                  default -> step;
                });
  }

  private void orderAndCancel(String id) {
    List<NewEvent<?>> events = List.of(NewEvent.of(new Rang(id)), NewEvent.of(new Knocked(id)));
    events.stream()
        .map(it -> store.appendBatch(AppendBatchInput.of(name + "|" + id, List.of(it))))
        .toList()
        .forEach(it -> get(it));
  }

  @Test
  void anOrderThatIsCancelledAtOnceIsNotShipped() {
    Workflows workflows = running(orders());
    List<String> ids = IntStream.range(0, 10).mapToObj(String::valueOf).toList();

    ids.forEach(this::orderAndCancel);

    idle(workflows);
    assertThat(ids)
        .map(this::visitors)
        .allMatch(it -> it.contains("release") && !it.contains("ship"));
  }

  /** Another event of the order waits for the slow command, and holds the subscription up. */
  @ParameterizedTest
  @CsvSource({"3, false", "3, true", "11, false", "25, true"})
  void aCancellationDuringASlowCommandStopsTheChain(int seconds, boolean followsOtherEvent) {
    AtomicBoolean hasArrived = new AtomicBoolean();
    Workflows workflows =
        running(
            orders(() -> hasArrived.set(true))
                .on(
                    name + "x",
                    Knocked.class,
                    other -> {
                      hasArrived.set(true);
                      return other.house();
                    },
                    (step, other) -> step));
    AtomicBoolean isFirst = new AtomicBoolean(true);
    beforeDecision =
        command -> {
          if (isFirst.getAndSet(false)) {
            skip(Duration.ofSeconds(seconds - 1));
            if (followsOtherEvent) {
              get(store.streams(name + "x", Signal.class).append("1", new Knocked("1")));
              await().untilTrue(hasArrived);
            }
            knock("1");
            skip(Duration.ofSeconds(1));
            await().untilTrue(hasArrived);
          }
        };

    ring("1", "order");

    idle(workflows);
    assertThat(visitors("1")).contains("release").doesNotContain("ship");
  }

  @Test
  void afterAnOutageOnlyTheOrderThatWasCancelledLateIsShipped() {
    Workflows workflows = running(orders());

    whilePaused(
        workflows,
        () -> {
          orderAndCancel("early");
          ring("late", "order");
          skip(Duration.ofMinutes(1));
          knock("late");
          skip(HOUR);
        });

    idle(workflows);
    assertThat(visitors("early")).contains("release").doesNotContain("ship");
    assertThat(visitors("late")).containsExactly("reserve", "charge", "ship");
  }

  /** A timed message that is due while a chain runs. It waits for the chain, with later events. */
  enum Overdue {
    NONE,
    DEADLINE,
    TIMED_COMMAND
  }

  @ParameterizedTest
  @EnumSource
  void anEventStopsAChainOfMailsUnlessAnEarlierMessageWaitsForIt(Overdue overdue) {
    AtomicInteger sent = new AtomicInteger();
    AtomicInteger sentAtArrival = new AtomicInteger(-1);
    beforeDecision =
        command -> {
          String mail = ((Visit) command).visitor();
          if (mail.equals("10") && sent.get() < 10) {
            var _ = store.streams(name, Signal.class).append("1", new Knocked("1"));
          }
          sent.set(Integer.parseInt(mail));
        };
    Workflows workflows =
        running(
            onRing((step, rang) ->
                    visit(
                        switch (overdue) {
                          case NONE -> step;
                          case DEADLINE -> step.schedule(Duration.ZERO, new Wake());
                          case TIMED_COMMAND ->
                              step.sendAfter(Duration.ZERO, name + "bill", new Visit("999"));
                        },
                        "1"))
                .onDeadline(Wake.class, (step, wake) -> step.send(name + "bill", new Visit("999")))
                .on(
                    name,
                    Knocked.class,
                    knock -> {
                      sentAtArrival.compareAndSet(-1, sent.get());
                      return knock.house();
                    },
                    (step, knock) -> step.end())
                .onAccepted(
                    Visit.class,
                    (step, mail) -> {
                      int next = Integer.parseInt(mail.visitor()) + 1;
                      return next > 300 ? step : visit(step, String.valueOf(next));
                    }));

    ring("1", "begin");

    idle(workflows);
    if (overdue == Overdue.NONE) {
      assertThat(visitors("1").size()).isBetween(10, sentAtArrival.get() + 3);
      assertThat(visitors("bill")).isEmpty();
    } else {
      assertThat(visitors("1")).hasSize(300);
      assertThat(visitors("bill")).hasSize(1);
    }
  }

  @Test
  void anEventAfterADelayStopsAChainAsIfThereHadBeenNone() {
    AtomicBoolean hasKnocked = new AtomicBoolean();
    beforeDecision =
        command -> {
          if (command.equals(new Visit("10")) && !hasKnocked.getAndSet(true)) {
            knock("1");
          }
        };
    Workflows workflows =
        running(
            onRing((step, _) -> visit(step, "1"))
                .on(name, Knocked.class, (step, _) -> step.end())
                .onAccepted(
                    Visit.class,
                    (step, mail) -> {
                      int next = Integer.parseInt(mail.visitor()) + 1;
                      return next > 60 ? step : visit(step, String.valueOf(next));
                    }));

    whilePaused(
        workflows,
        () -> {
          ring("1", "begin");
          skip(Duration.ofSeconds(30));
        });
    idle(workflows);

    assertThat(visitors("1")).hasSizeBetween(10, 12);
  }

  /** The decision lasts until three events of its process have begun to wait. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSlowCommandIsDecidedOnceWhileEventsArrive(boolean isRefused) {
    get(Doors.on(store, command -> {}).handle(name + "1", new Doors.Lock(isRefused)));
    Workflows workflows =
        running(onRing((step, _) -> visit(step, "slow")).on(name, Knocked.class, (it, _) -> it));
    AtomicInteger decisions = new AtomicInteger();
    CompletableFuture<Void> gate = new CompletableFuture<>();
    beforeDecision =
        command -> {
          decisions.incrementAndGet();
          get(gate);
        };

    try {
      ring("1", "begin");
      await().until(() -> decisions.get() > 0);
      for (int events = 1; events <= 3; events++) {
        knock("1");
        await().until(() -> waitedEvents("1"), Long.valueOf(events)::equals);
      }
    } finally {
      gate.complete(null);
    }
    idle(workflows);

    assertThat(decisions).hasValue(1);
    assertThat(visitors("1")).hasSize(isRefused ? 0 : 1);
    assertThat(get(workflows.waitingEvents(name, "1"))).isEmpty();
  }

  @Test
  void aSlowTargetHoldsUpNoOtherProcess() {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    EventStore view =
        watched((arguments, real) ->
            arguments.get(0) instanceof String id && id.startsWith("Door|" + name + "slow")
                ? gate.thenCompose(open -> real.get())
                : real.get());
    Workflows workflows =
        start(
            builder(view)
                .run(onRing((it, _) -> visit(it, "ship")).on(name, Knocked.class, (it, _) -> it)));
    idle(workflows);
    List<String> slow = List.of("slow1", "slow2", "slow3");

    try {
      long alone = medianMillisOfOrders("alone", () -> {});
      slow.forEach(id -> ring(id, "order"));
      long beside = medianMillisOfOrders("beside", () -> slow.forEach(this::knock));

      System.out.printf(Locale.ROOT, "An order takes %d ms, and %d ms beside%n", alone, beside);
      assertThat(beside).as("less than one wait for an answer").isLessThan(alone + 700);
    } finally {
      gate.complete(null);
    }
    idle(workflows);
    assertThat(slow).map(this::visitors).containsOnly(List.of("ship"));
  }

  private long medianMillisOfOrders(String prefix, Runnable beforeEach) {
    long[] millis = new long[9];
    for (int i = 0; i < millis.length; i++) {
      String id = prefix + i;
      beforeEach.run();
      long began = System.nanoTime();
      ring(id, "order");
      await().pollInterval(Duration.ofMillis(10)).until(() -> !visitors(id).isEmpty());
      millis[i] = (System.nanoTime() - began) / 1_000_000;
    }
    Arrays.sort(millis);
    return millis[millis.length / 2];
  }

  /** A ring sends many commands. The state counts the knocks and whispers. */
  private ProcessManager<Total, Counted> counting(int commands) {
    return ProcessManager.named(
            name, new Total(0), Counted.class, (total, event) -> new Total(total.n() + 1))
        .sends(Visit.class)
        .on(
            name,
            Rang.class,
            (first, rang) -> {
              Step<Total, Counted> step = first.schedule(HOUR, new Wake());
              for (int i = 0; i < commands; i++) {
                step = step.send(name, new Visit("" + i));
              }
              return step;
            })
        .onDeadline(Wake.class, (step, wake) -> step)
        .on(name, Knocked.class, (step, it) -> step.record(new Counted(it.house())))
        .on(name + "x", Knocked.class, Knocked::house, (step, it) -> step.record(new Counted("x")))
        .on(name, Whisper.class, (step, it) -> step.record(new Counted("closed")));
  }

  private int count(Workflows workflows, String id) {
    return ((Total) get(workflows.process(name, id)).orElseThrow().state()).n();
  }

  @Test
  void awaitHandledWaitsForTheStepOfAnEventBehindManyCommands() {
    Workflows workflows = running(counting(/* commands= */ 200));
    get(store.streams(name, Signal.class).append("1", new Rang("a"), new Rang("b"), new Rang("c")));

    var paid = get(store.streams(name, Signal.class).append("1", new Knocked("paid")));
    get(workflows.subscription(name).awaitHandled(paid, Patience.LIMIT));

    assertThat(count(workflows, "1")).isEqualTo(1);
    assertThat(waitedEvents("1")).isPositive();
  }

  @Test
  void aPersonMayBeErasedAfterAwaitHandled() {
    Workflows workflows = running(counting(/* commands= */ 200));
    get(store.streams(name, Signal.class).append("1", new Rang("a"), new Rang("b"), new Rang("c")));

    var closed = get(store.streams(name, Whisper.class).append("1", new Whisper(name, "close")));
    get(workflows.subscription(name).awaitHandled(closed, Patience.LIMIT));
    get(store.subjects().erase(name));

    idle(workflows);
    assertThat(count(workflows, "1")).isEqualTo(1);
    assertThat(waitedEvents("1")).isPositive();
  }

  private long waitedEvents(String id) {
    return stored(id).stream()
        .filter(it -> it instanceof ProcessCommandQueued queued && queued.target().isEmpty())
        .count();
  }

  private void knockInBatches(String id, int count) {
    for (int first = 0; first < count; first += 100) {
      List<NewEvent<?>> events =
          IntStream.range(first, first + 100)
              .<NewEvent<?>>mapToObj(i -> NewEvent.of(new Knocked("" + i)))
              .toList();
      get(store.appendBatch(AppendBatchInput.of(name + "|" + id, events)));
    }
  }

  /** The polls append 50 events per second, until 25 in a row have not waited. */
  @Test
  void aBusyProcessCatchesUpAfterItsEventsHaveWaitedForADeadline() {
    Workflows workflows = running(counting(/* commands= */ 0));
    ring("1", "begin");
    idle(workflows);
    whilePaused(
        workflows,
        () -> {
          skip(HOUR.multipliedBy(2));
          knockInBatches("1", 500);
        });

    await()
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          knock("1");
          var last = ReadStreamOptions.all().reversed().limit(25);
          return get(store.readStream(name + ".process|1", last)).events().stream()
              .allMatch(it -> it.payload() instanceof Counted);
        });

    assertThat(waitedEvents("1")).as("the backlog, and fewer new events").isBetween(500L, 999L);
  }

  private void knockFromManyStreams(String id, int events) {
    IntStream.range(0, events)
        .mapToObj(i -> store.streams(name + "x", Signal.class).append(id + i, new Knocked(id)))
        .toList()
        .forEach(it -> get(it));
  }

  /** Returns the requests until the process has taken the events, and prints the time. */
  private int requestsFor(Workflows workflows, String id, Duration late, Consumer<String> append) {
    String process = name + ".process|" + id;
    ring(id, "begin");
    idle(workflows);
    long version = get(store.getStreamVersion(process));
    whilePaused(
        workflows,
        () -> {
          skip(late);
          append.accept(id);
          QueryLog.QUERIES.clear();
          QueryLog.BATCH_SIZES.clear();
        });
    await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> get(store.getStreamVersion(process)) > version);
    long began = System.nanoTime();
    idle(workflows);
    long millis = (System.nanoTime() - began) / 1_000_000;
    int requests = QueryLog.QUERIES.size() + QueryLog.BATCH_SIZES.size();
    System.out.printf(
        Locale.ROOT,
        "%s events have waited: %d ms and %d requests%n",
        waitedEvents(id),
        millis,
        requests);
    return requests;
  }

  /** With snapshots, a node looks back at fewer steps than one batch of waiting events has. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theWaitingEventsOfOneStreamKeepTheirOrderAndShareAppends(boolean hasSnapshots) {
    ProcessManager<Total, Counted> manager = counting(/* commands= */ 0);
    Workflows workflows =
        running(
            hasSnapshots
                ? manager.withSnapshots(StateSnapshots.of("count", 1, Total.class))
                : manager);

    int requests =
        requestsFor(workflows, "1", HOUR.multipliedBy(2), id -> knockInBatches(id, MANY));

    assertThat(waitedEvents("1")).isEqualTo(MANY);
    assertThat(stored("1").stream().filter(Counted.class::isInstance))
        .containsExactlyElementsOf(
            IntStream.range(0, MANY).mapToObj(i -> new Counted("" + i)).toList());
    assertThat(requests).isLessThanOrEqualTo(8 * MANY);
  }

  @Test
  void theWaitingEventsOfManyStreamsShareAppends() {
    Workflows workflows = running(counting(/* commands= */ 0));
    Consumer<String> append = id -> knockFromManyStreams(id, MANY);

    int direct = requestsFor(workflows, "direct", Duration.ZERO, append);
    int waiting = requestsFor(workflows, "waiting", HOUR.multipliedBy(2), append);

    assertThat(waitedEvents("waiting")).isEqualTo(MANY);
    assertThat(count(workflows, "waiting")).isEqualTo(MANY);
    assertThat(waiting - direct).isLessThanOrEqualTo(10 * MANY);
  }
}
