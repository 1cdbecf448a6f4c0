// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static io.holdfast.eventstore.Blocking.await;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedOffset;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.time.InstantSource;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that fires the deadlines of one {@link ProcessManager}. {@link Workflows} starts one
 * on each node, but only the winner of the {@link Election} works. Thread-safe.
 *
 * <ol>
 *   <li><b>Starting:</b> it waits for the store, and then becomes a candidate.
 *   <li><b>Standing by:</b> it sleeps until the candidates change.
 *   <li><b>Elected:</b> it calls a new {@link DeadlineRunner} in a loop. Any node may add deadlines
 *       to the streams (<em>slots</em>) of the {@link TimingWheel}, so it follows the feed, and
 *       tells the runner which slots have grown.
 *   <li><b>Failed:</b> it drops the runner, and withdraws, so that another node takes over. After a
 *       pause it stands by again, as the last candidate.
 * </ol>
 */
final class DeadlineThread {
  private static final Logger LOG = LoggerFactory.getLogger(DeadlineThread.class);

  /** The clock may jump, so the thread polls it instead of sleeping until the next deadline. */
  private static final long CLOCK_POLL_MILLIS = 50;

  private static final long PAUSE_AFTER_FAILURE_MILLIS = 2_000;
  private static final long READY_CHECK_MILLIS = 10_000;

  final TimingWheel wheel;

  private final ActorSystem<?> system;
  private final String name;
  private final Function<DeadlineQueued, CompletionStage<?>> fire;
  private final Election election;
  private final Thread thread;

  /** A permit wakes the thread: there may be work, other candidates, or a stop. */
  private final Semaphore signals = new Semaphore(0);

  private final Queue<CompletableFuture<Void>> idleWaiters = new ConcurrentLinkedQueue<>();

  /** The number of runners that have failed, for {@link #status}. */
  private final AtomicLong interruptions = new AtomicLong();

  private volatile @Nullable DeadlineRunner runner;
  private volatile boolean isStopped;

  DeadlineThread(
      ActorSystem<?> system,
      EventStore store,
      String name,
      InstantSource clock,
      Function<DeadlineQueued, CompletionStage<?>> fire) {
    this.system = system;
    this.name = name;
    this.fire = fire;
    this.wheel = new TimingWheel(name, store, clock, this::grown);
    // Stores in memory have no path, and share no streams.
    String storeId = store.config().isEmpty() ? UUID.randomUUID().toString() : store.config();
    String electionId = ProcessDecider.idOf(storeId, name); // A hash, the same on all nodes.
    this.election = new Election(system, electionId, signals::release);
    this.thread = new Thread(this::run, "holdfast-deadlines-" + name);
    thread.setDaemon(true);
  }

  void start() {
    election.open();
    thread.start();
  }

  void stop() {
    isStopped = true;
    election.close();
    signals.release();
  }

  DeadlineStatus status() {
    DeadlineRunner present = runner;
    DeadlineStatus own =
        new DeadlineStatus(/* overdue= */ 0, /* failing= */ 0, interruptions.get());
    return present == null ? own : own.plus(present.status());
  }

  /** Completes after a turn of this node's runner that begins later, and finds nothing to do. */
  CompletionStage<Void> idle() {
    CompletableFuture<Void> idle = new CompletableFuture<>();
    idleWaiters.add(idle);
    signals.release();
    return idle;
  }

  /** Tells the runner of a slot to which this node has added, without waiting for the feed. */
  private void grown(String slot) {
    DeadlineRunner present = runner;
    if (present != null) {
      present.grown(slot);
    }
  }

  private void run() {
    // Waits for the cluster, because a node knows no other candidates before it has joined.
    // A failure is ignored here: the runner reports it if it lasts.
    await(wheel.store().ready().handle((ready, failure) -> true));
    try {
      election.stand();
      while (!isStopped) {
        if (election.isWon()) {
          boolean hasFailed = runAndCleanUp();
          if (hasFailed) {
            giveWay();
          }
        } else {
          signals.acquire();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      election.close();
    }
  }

  /** Returns whether a failure has ended the work. In any case, the runner is dropped. */
  private boolean runAndCleanUp() throws InterruptedException {
    SharedKillSwitch feedEnd = KillSwitches.shared(name);
    try {
      runWhileElected(feedEnd);
      return false; // Stopped, or no longer elected.
    } catch (RuntimeException | Error failure) {
      if (isStopped) {
        return false;
      }
      interruptions.incrementAndGet();
      LOG.warn(
          "The deadlines of '{}' are interrupted; this node or another will go on", name, failure);
      return true;
    } finally {
      runner = null;
      feedEnd.shutdown();
    }
  }

  /** Lets another node take over, and becomes a candidate again after a pause. */
  private void giveWay() throws InterruptedException {
    election.withdraw();
    TimeUnit.MILLISECONDS.sleep(PAUSE_AFTER_FAILURE_MILLIS);
    election.stand();
  }

  /** The feed begins before the runner looks at the slots, so no deadline falls between them. */
  private void runWhileElected(SharedKillSwitch feedEnd) throws InterruptedException {
    DeadlineRunner own = new DeadlineRunner(wheel, fire, signals::release);
    runner = own;
    FeedOffset now = await(wheel.store().findOffset(FeedOffset.now()));
    CompletableFuture<Done> feed = followSlots(own, now, feedEnd);
    ReadyCheck readyCheck = new ReadyCheck();
    while (!isStopped && election.isWon()) {
      readyCheck.poll();
      if (feed.isDone()) {
        await(feed); // Throws if the feed has failed.
        throw new IllegalStateException("the feed has ended");
      }
      workOrSleep(own);
    }
  }

  /**
   * Without Cassandra, the feed waits and does not fail. So this regular check must notice the
   * outage, and make this node leave the deadlines to another. It begins as passed, because the
   * store has just answered.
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

  /** Tells the runner of each slot to which any node adds. Completes when the feed ends. */
  private CompletableFuture<Done> followSlots(
      DeadlineRunner own, FeedOffset from, SharedKillSwitch feedEnd) {
    return wheel
        .store()
        .subscribeAll(wheel.filter(), from)
        .via(feedEnd.flow())
        .runForeach(item -> own.grown(item.event().streamId()), system)
        .toCompletableFuture();
  }

  /** Gives the runner one turn, a bounded part of its work. Sleeps briefly if it has found none. */
  private void workOrSleep(DeadlineRunner own) throws InterruptedException {
    signals.drainPermits();
    // Copied before the turn: a later caller of idle() may have added work that this turn misses.
    List<CompletableFuture<Void>> waiters = List.copyOf(idleWaiters);
    boolean hasWorked = own.turn();
    if (hasWorked) {
      return;
    }
    if (!own.isFiring()) {
      waiters.forEach(waiter -> waiter.complete(null));
      idleWaiters.removeIf(CompletableFuture::isDone);
    }
    var unused = signals.tryAcquire(CLOCK_POLL_MILLIS, TimeUnit.MILLISECONDS);
  }
}
