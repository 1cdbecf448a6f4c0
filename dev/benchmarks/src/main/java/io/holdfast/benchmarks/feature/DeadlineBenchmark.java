// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import static io.holdfast.eventstore.Blocking.await;

import io.holdfast.benchmarks.database.RequestCount;
import io.holdfast.benchmarks.harness.UsedHeap;
import io.holdfast.benchmarks.load.OpenLoop;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.feed.FeedOffset;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;

/** One node with a process that turns events into timed commands. */
final class DeadlineBenchmark {
  /** Asks for deadlines from one time on, or for commands without a time if that is 0. */
  record Planned(long firstMillis, long gapMillis, int count) {}

  record Ring(long dueMillis) {}

  record Rang() {}

  private static final int TARGETS = 1_000;
  private static final int FOR_EACH_PROCESS = 200;
  private static final int IN_FLIGHT = 256;
  private static final int TRICKLE_RATE = 50;

  /** On two cores, the JIT compilers take a third of the CPU time for more than a minute. */
  private static final int WARM_UP_ROUNDS = 10;

  private static final Duration LIMIT = Duration.ofHours(1);
  private static final long DAY = Duration.ofDays(1).toMillis();

  private static final ProcessManager<?, ?> ALARM =
      ProcessManager.named("Alarm")
          .from(FeedOffset.beginning())
          .sends(Ring.class)
          .on("Plan", Planned.class, DeadlineBenchmark::plan);

  private static Step<Void, Void> plan(Step<Void, Void> step, Planned plan) {
    Step<Void, Void> next = step;
    for (int i = 0; i < plan.count(); i++) {
      long due = plan.firstMillis() + i * plan.gapMillis();
      int target = (Integer.parseInt(step.processId()) * plan.count() + i) % TARGETS;
      String id = Integer.toString(target);
      next =
          due == 0
              ? next.send(id, new Ring(0))
              : next.sendAt(Instant.ofEpochMilli(due), id, new Ring(due));
    }
    return next;
  }

  private final class Bell implements StreamDecider<Ring, Long, Rang> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public StatePolicy<Long> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Rang> decide(Ring ring, Long count) {
      lateness.add(clock.millis() - ring.dueMillis());
      return List.of(new Rang());
    }

    @Override
    public Long evolve(Long count, Rang rang) {
      return count + 1;
    }
  }

  private final ActorSystem<?> system;
  private final Duration window;
  private final EventStore store;
  private final CommandService<Ring, Long, Rang> bells;

  /** The clock jumps ahead, so that no run waits for midnight. */
  private final AtomicLong aheadMillis = new AtomicLong();

  private final InstantSource clock = () -> Instant.now().plusMillis(aheadMillis.get());
  private final Queue<Long> lateness = new ConcurrentLinkedQueue<>();
  private final AtomicInteger processes = new AtomicInteger();
  private Workflows workflows;
  private int waiting;
  private double requestsWithNone;

  DeadlineBenchmark(ActorSystem<?> system, Duration window) {
    this.system = system;
    this.window = window;
    this.store = EventStore.of(system, WorkflowEvent.class, Planned.class, Ring.class, Rang.class);
    this.bells = CommandService.of(store.streams("Bell", Rang.class), new Bell());
    await(store.ready());
    this.workflows = start();
  }

  private Workflows start() {
    Workflows started =
        Workflows.builder(store).clock(clock).service(Ring.class, bells).run(ALARM).start();
    await(started.awaitIdle(LIMIT));
    return started;
  }

  void warmUp(int deadlines) {
    midnight(deadlines);
    direct(deadlines);
    untimed();
    for (int round = 1; round <= WARM_UP_ROUNDS; round++) {
      List<Long> late = trickle();
      System.err.printf("Warm-up %s: p99 %s ms%n", round, late.get(late.size() * 99 / 100));
    }
    requestsWithNone = idleRequests();
  }

  Map<String, Double> measure(int allWaiting, int atMidnight) {
    Map<String, Double> figures = new LinkedHashMap<>();
    int added = allWaiting - waiting;
    long from = clock.millis() + 30 * DAY;
    figures.put(
        "scheduled/s", added / seconds(() -> schedule(added, from, 335 * DAY / FOR_EACH_PROCESS)));
    waiting = allWaiting;
    await(workflows.stop());
    long heap = UsedHeap.bytes();
    figures.put("start s", seconds(() -> workflows = start()));
    figures.put("heap of a start, MB", (UsedHeap.bytes() - heap) / 1e6);
    figures.put("idle requests/s", idleRequests());
    figures.put("with none waiting", requestsWithNone);
    List<Long> late = trickle();
    figures.put("late p50 ms", (double) late.get(late.size() / 2));
    figures.put("late p99 ms", (double) late.get(late.size() * 99 / 100));
    figures.put("late max ms", (double) late.get(late.size() - 1));
    figures.put("midnight/s", midnight(atMidnight));
    figures.put("direct commands/s", direct(atMidnight / 2));
    figures.put("untimed commands/s", untimed());
    System.err.println(figures);
    return figures;
  }

  private CompletionStage<?> append(Planned plan) {
    return store
        .streams("Plan", Planned.class)
        .append(Integer.toString(processes.incrementAndGet()), plan);
  }

  private void schedule(int count, long firstMillis, long gapMillis) {
    for (int left = count; left > 0; left -= FOR_EACH_PROCESS) {
      await(append(new Planned(firstMillis, gapMillis, Math.min(left, FOR_EACH_PROCESS))));
    }
    await(workflows.awaitIdle(LIMIT));
  }

  private double idleRequests() {
    RequestCount.take();
    OpenLoop.waitUntil(System.nanoTime() + window.toNanos(), 0);
    return RequestCount.take() / (double) window.toSeconds();
  }

  /** Each deadline has an event and a process of its own, and is due a second after that event. */
  private List<Long> trickle() {
    lateness.clear();
    long began = System.nanoTime();
    List<CompletionStage<?>> appends = new ArrayList<>();
    for (long i = 0; i < window.toSeconds() * TRICKLE_RATE; i++) {
      OpenLoop.waitUntil(began + i * 1_000_000_000 / TRICKLE_RATE, 0);
      appends.add(append(new Planned(clock.millis() + 1_000, 0, 1)));
    }
    appends.forEach(Blocking::await);
    awaitRings(appends.size());
    return lateness.stream().sorted().toList();
  }

  /** Returns the rate, until all commands are stored and the deadlines are deleted. */
  private double midnight(int count) {
    long due = clock.millis() + DAY;
    schedule(count, due, 0);
    aheadMillis.addAndGet(due - clock.millis() - Duration.ofMinutes(2).toMillis());
    await(workflows.awaitIdle(LIMIT));
    lateness.clear();
    aheadMillis.addAndGet(Math.max(0, due - clock.millis()));
    return count / seconds(() -> awaitRings(count));
  }

  /** The rate of processes that send a command at once, each to another target. */
  private double untimed() {
    lateness.clear();
    return TARGETS
        / seconds(() -> {
          await(
              Source.range(1, TARGETS)
                  .mapAsyncUnordered(IN_FLIGHT, i -> append(new Planned(0, 0, 1)))
                  .run(system));
          awaitRings(TARGETS);
        });
  }

  private void awaitRings(int count) {
    do {
      await(workflows.awaitIdle(LIMIT));
    } while (lateness.size() < count);
  }

  /** The rate of the same commands without deadlines. */
  private double direct(int count) {
    Source<?, ?> commands =
        Source.range(0, count)
            .mapAsyncUnordered(
                IN_FLIGHT,
                i ->
                    bells.handleOnce(
                        Integer.toString(i % TARGETS), UUID.randomUUID().toString(), new Ring(0)));
    return count / seconds(() -> await(commands.run(system)));
  }

  private static double seconds(Runnable work) {
    long began = System.nanoTime();
    work.run();
    return (System.nanoTime() - began) / 1e9;
  }
}
