// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.timers;

import static io.holdfast.eventstore.Blocking.await;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.eventstore.ManagerViews;
import io.holdfast.internal.workflows.Engine;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.WarningSummary;
import io.holdfast.internal.workflows.queue.CopySweep;
import io.holdfast.workflows.DeadlineStatus;
import io.holdfast.workflows.ProcessManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.jspecify.annotations.Nullable;

/**
 * The thread that fires the deadlines of one {@link ProcessManager}. {@code Workflows} starts one
 * on each node, but it works only where instance 0 of the manager's subscription runs. So deadlines
 * and inputs get the same build in a rollout. Thread-safe.
 *
 * <p>It calls a new {@link DeadlineRunner} in a loop. Any node may add deadlines to the streams
 * (<em>slots</em>) of the {@link TimingWheel}, so it follows the feed, and tells the runner which
 * slots have grown. After a failure it drops the runner, and begins again.
 */
public final class DeadlineThread {
  /** The clock may jump, so the thread polls it instead of sleeping until the next deadline. */
  private static final long CLOCK_POLL_MILLIS = 50;

  private static final long PAUSE_AFTER_FAILURE_MILLIS = 2_000;
  private static final long READY_CHECK_MILLIS = 10_000;
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  public final TimingWheel wheel;
  public final HoldAlarm alarm;

  private final ActorSystem<?> system;
  private final String name;
  private final Engine engine;
  private final Host host;
  private final WarningSummary failures = new WarningSummary();
  private final Thread thread;

  /** A permit wakes the thread: there may be work, or a stop. */
  private final Semaphore signals = new Semaphore(0);

  private final Queue<CompletableFuture<Void>> idleWaiters = new ConcurrentLinkedQueue<>();

  /** The number of runners that have failed, for {@link #status}. */
  private final AtomicLong interruptions = new AtomicLong();

  private volatile @Nullable DeadlineRunner runner;
  private volatile boolean isStopped;

  /** Only the thread uses these. */
  private final List<CompletableFuture<Void>> seenWaiters = new ArrayList<>();

  private long checkedNanos = System.nanoTime();

  public DeadlineThread(
      ActorSystem<?> system, String name, TimingWheel wheel, Engine engine, Host host) {
    this.system = system;
    this.name = name;
    this.engine = engine;
    this.host = host;
    this.wheel = wheel;
    this.alarm =
        new HoldAlarm(
            engine.routing.processes().entityType(),
            text -> ManagerViews.reportHeldDeadlines(system, text));
    this.thread = new Thread(this::run, "holdfast-deadlines-" + name);
    thread.setDaemon(true);
  }

  public void start() {
    thread.start();
  }

  public void stop() {
    isStopped = true;
    signals.release();
  }

  public DeadlineStatus status() {
    DeadlineRunner present = runner;
    DeadlineStatus own =
        new DeadlineStatus(/* overdue= */ 0, /* failing= */ 0, interruptions.get());
    return present == null ? own : own.plus(present.status());
  }

  public Optional<String> waitsFor() {
    return Optional.ofNullable(runner).map(DeadlineRunner::waitsFor);
  }

  /** Completes after a turn of this node's runner that begins later, and finds nothing to do. */
  public CompletionStage<Void> idle() {
    CompletableFuture<Void> idle = new CompletableFuture<>();
    idleWaiters.add(idle);
    signals.release();
    return idle;
  }

  /** Tells the runner of a slot to which this node has added, without waiting for the feed. */
  public void grown(String slot) {
    DeadlineRunner present = runner;
    if (present != null) {
      present.grown(slot, DeadlineRunner.ANY_VERSION);
    }
  }

  private void run() {
    try {
      while (!isStopped) {
        boolean hasFailed = host.firesDeadlines() && runAndCleanUp();
        TimeUnit.MILLISECONDS.sleep(hasFailed ? PAUSE_AFTER_FAILURE_MILLIS : CLOCK_POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether a failure has ended the work. In any case, the runner is dropped. */
  private boolean runAndCleanUp() throws InterruptedException {
    SharedKillSwitch feedEnd = KillSwitches.shared(name);
    try {
      runWhileHosting(feedEnd);
      return false; // Stopped, or the instance has moved.
    } catch (RuntimeException | Error failure) {
      if (isStopped) {
        return false;
      }
      interruptions.incrementAndGet();
      failures.warn(
          "The deadlines of '%s' are interrupted, and will go on".formatted(name), failure);
      return true;
    } finally {
      runner = null;
      alarm.clear();
      feedEnd.shutdown();
    }
  }

  /**
   * Finding the feed's end can take ten seconds after a node has failed, so the runner does not
   * wait for that. The slots are checked again once the feed has begun, so no deadline falls
   * between.
   */
  private void runWhileHosting(SharedKillSwitch feedEnd) throws InterruptedException {
    await(engine.start.marks()); // Its first memo must precede the first answer.
    Watermark watermark = new Watermark(host, engine.routing, signals::release);
    DeadlineRunner own =
        new DeadlineRunner(wheel, watermark, engine.targetOf(wheel), signals::release);
    runner = own;
    CompletableFuture<FeedOffset> feedBegin =
        wheel
            .store()
            .findOffset(FeedOffset.now())
            .thenComposeAsync(now -> checkSlots(own).thenApply(done -> now), host.executor())
            .toCompletableFuture();
    CompletableFuture<Done> feed = feedBegin.thenCompose(now -> followSlots(own, now, feedEnd));
    ReadyCheck readyCheck = new ReadyCheck();
    CopySweep sweep = new CopySweep(engine, host, wheel::nowMillis);
    while (host.firesDeadlines()) {
      readyCheck.poll();
      alarm.poll(watermark);
      sweep.poll();
      if (feed.isDone()) {
        await(feed); // Throws if the feed has failed.
        throw new IllegalStateException("the feed has ended");
      }
      workOrSleep(own, /* knowsAllSlots= */ feedBegin.isDone());
    }
  }

  /**
   * Without Cassandra, the feed waits and does not fail. So this regular check must notice the
   * outage, and count it as an interruption. It begins as passed, because the store has just
   * answered.
   */
  private final class ReadyCheck {
    private CompletableFuture<?> latest = completedFuture(true);
    private long beganMillis = wheel.nowMillis();

    /** Throws if the latest check has failed, and begins the next if it is due. Never waits. */
    void poll() {
      if (!latest.isDone()) {
        return;
      }
      await(latest);
      long ageMillis = Math.abs(wheel.nowMillis() - beganMillis); // The clock may jump back.
      if (ageMillis >= READY_CHECK_MILLIS) {
        beganMillis = wheel.nowMillis();
        latest = wheel.store().ready().toCompletableFuture();
      }
    }
  }

  /** Tells the runner the present version of each slot that has entries. */
  private CompletionStage<Void> checkSlots(DeadlineRunner own) {
    return Loop.together(
        wheel.allStreamIds(),
        id ->
            wheel
                .store()
                .getStreamInfo(id)
                .thenAccept(slot -> {
                  if (slot.exists()) {
                    own.grown(id, slot.version());
                  }
                }));
  }

  /** Tells the runner of each slot to which any node adds. Completes when the feed ends. */
  private CompletableFuture<Done> followSlots(
      DeadlineRunner own, FeedOffset from, SharedKillSwitch feedEnd) {
    CompletionStage<Done> ended =
        wheel
            .store()
            .subscribeAll(wheel.filter(), from)
            .via(feedEnd.flow())
            .runForeach(item -> own.grown(item.event().streamId(), item.event().version()), system);
    return ended.whenCompleteAsync((done, failure) -> {}, host.executor()).toCompletableFuture();
  }

  /** Gives the runner one turn, a bounded part of its work. Sleeps briefly if it has found none. */
  private void workOrSleep(DeadlineRunner own, boolean knowsAllSlots) throws InterruptedException {
    signals.drainPermits();
    // Taken before the turn: a later caller of idle() may have added work that this turn misses.
    for (var waiter = idleWaiters.poll(); waiter != null; waiter = idleWaiters.poll()) {
      seenWaiters.add(waiter);
      own.recheck();
    }
    if (own.isChecking()) {
      checkedNanos = System.nanoTime();
    } else if (System.nanoTime() - checkedNanos > RECHECK_NANOS) {
      own.recheck();
    }
    boolean hasWorked = own.turn();
    if (hasWorked) {
      return;
    }
    if (knowsAllSlots && !own.isBusy()) {
      seenWaiters.forEach(waiter -> waiter.complete(null));
      seenWaiters.clear();
    }
    var _ = signals.tryAcquire(CLOCK_POLL_MILLIS, TimeUnit.MILLISECONDS);
  }
}
