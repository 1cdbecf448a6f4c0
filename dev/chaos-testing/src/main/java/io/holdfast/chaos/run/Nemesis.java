// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.history.HistoryWriter;
import io.holdfast.chaos.history.Observation;
import io.holdfast.chaos.history.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Breaks things and mends them again, by a seed: applications, replicas and links each on a thread
 * of its own, so that their faults overlap. The seed decides which faults there are, and how long
 * they last, but not what the applications do at that moment. Thread-safe.
 *
 * <p>The {@linkplain RunSettings#steps scheduled steps} come before all other faults of
 * applications, and each is retried until its result is observed. If one is left when the time is
 * up, the run goes on for it, without new faults of other sorts.
 */
final class Nemesis {
  private static final int LONGEST_MILLIS = 12_000;

  /**
   * Faults that aim at one kind of bug follow each other so many times faster than the usual ones.
   */
  private static final int HASTE = 4;

  /** How long a fault that is to be alone waits for the end of the others. */
  private static final int QUIET_WAIT_SECONDS = 30;

  /** About the time that a process needs to come back. */
  private static final Duration COMEBACK = Duration.ofSeconds(45);

  /** How much longer than planned a run may last for its scheduled steps. */
  private static final Duration OVERTIME = Duration.ofMinutes(5);

  private final HistoryWriter history;
  private final Probes probes;
  private final Queue<Step> stepsLeft;
  private final long endNanos;
  private final long lastStartNanos;

  /** Faults of applications take the write lock to be alone, all others the read lock. */
  private final ReadWriteLock stage = new ReentrantReadWriteLock(true);

  private final int longestMillis;
  private final int meanPauseMillis;
  private final CountDownLatch over = new CountDownLatch(1);
  private final List<Thread> threads = new ArrayList<>();
  private final Map<Long, String> broken = new ConcurrentSkipListMap<>();
  private final Map<Long, String> unreported = new ConcurrentSkipListMap<>();
  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();

  /** Faults of one sort. */
  interface Faults {
    /** Breaks something, holds it, and mends it. */
    void breakOne(Random random) throws InterruptedException;
  }

  /** Something that is done to processes or links. */
  interface Action {
    void run() throws InterruptedException;
  }

  private Nemesis(HistoryWriter history, Probes probes, RunSettings settings) {
    this.history = history;
    this.probes = probes;
    boolean isLong = settings.length().compareTo(COMEBACK.multipliedBy(6)) > 0;
    this.stepsLeft = new ConcurrentLinkedQueue<>(settings.steps());
    this.endNanos = System.nanoTime() + settings.length().toNanos();
    this.lastStartNanos = endNanos - (isLong ? COMEBACK.toNanos() : 0);
    this.longestMillis = (int) Math.min(LONGEST_MILLIS, settings.length().toMillis() / 4);
    this.meanPauseMillis = (int) (settings.pause().toMillis() * longestMillis / LONGEST_MILLIS);
  }

  /** Begins. In a short run, faults and pauses are shorter. */
  static Nemesis start(
      Workload workload,
      Streams streams,
      int numberOfShards,
      Replicas replicas,
      Supplier<Tables> tables,
      Links links,
      Probes probes,
      RunSettings settings) {
    Applications applications = workload.applications();
    Nemesis nemesis = new Nemesis(workload.history(), probes, settings);
    Random seeds = new Random(settings.seed());
    Map<FaultSort, Faults> all = new EnumMap<>(FaultSort.class);
    ReplicaFaults ofReplicas = new ReplicaFaults(replicas, nemesis);
    LinkFaults ofLinks = new LinkFaults(applications, replicas.count(), links, nemesis);
    Faults ofLogs = new LogClosingFaults(applications, replicas.count(), links, tables, nemesis);
    ApplicationFaults ofApplications =
        new ApplicationFaults(
            applications, settings.applications(), links, ofLinks, ofLogs, nemesis);
    all.put(FaultSort.APPLICATIONS, ofApplications);
    all.put(FaultSort.REPLICAS, ofReplicas);
    all.put(FaultSort.LINKS, ofLinks);
    all.put(FaultSort.MAJORITIES, new MajorityFaults(replicas, nemesis));
    all.put(FaultSort.OUTAGES, ofReplicas::killAll);
    all.put(FaultSort.STALE_OWNERS, ofApplications::makeStaleOwner);
    all.put(FaultSort.LONE_REPLICAS, ofLinks::isolateReplica);
    all.put(FaultSort.FLAPPING_LINKS, ofLinks::flap);
    all.put(FaultSort.PAUSES, new PauseFaults(workload, streams, numberOfShards, nemesis));
    all.put(FaultSort.CLOSED_LOGS, ofLogs);
    all.put(FaultSort.ROLLING_RESTARTS, random -> ofApplications.restartInTurn());
    all.forEach((sort, faults) -> {
      long own = seeds.nextLong();
      if (settings.faults().contains(sort)) {
        nemesis.run(
            sort.name(),
            FaultSort.USUAL.contains(sort),
            own,
            random -> nemesis.breakOne(sort, faults, random));
      }
    });
    nemesis.run(
        "steps",
        false,
        seeds.nextLong(),
        random -> {
          Step next = nemesis.stepsLeft.peek();
          if (next == Step.CLOSED_LOG) {
            ofLogs.breakOne(random);
          } else if (next == Step.ROLLING_RESTART) {
            ofApplications.restartInTurn();
          }
        });
    return nemesis;
  }

  private void run(String name, boolean isUsual, long seed, Faults faults) {
    Random random = new Random(seed);
    int mean = isUsual ? meanPauseMillis : meanPauseMillis / HASTE;
    Thread thread =
        new Thread(
            () -> {
              try {
                while (!over.await(
                    mean / 3 + random.nextInt(4 * mean / 3 + 1), TimeUnit.MILLISECONDS)) {
                  faults.breakOne(random);
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              } catch (RuntimeException e) {
                failure.compareAndSet(null, e);
              }
            },
            "nemesis-" + name.toLowerCase(Locale.ROOT));
    thread.start();
    threads.add(thread);
  }

  private void breakOne(FaultSort sort, Faults faults, Random random) throws InterruptedException {
    if (isTimeUp() || (!stepsLeft.isEmpty() && !sort.steps().isEmpty())) {
      return;
    }
    if (sort == FaultSort.APPLICATIONS) {
      faults.breakOne(random);
      return;
    }
    stage.readLock().lockInterruptibly();
    try {
      if (!isTimeUp()) {
        faults.breakOne(random);
      }
    } finally {
      stage.readLock().unlock();
    }
  }

  /** Runs an action while no other sort of faults does, or anyway if they last too long. */
  void alone(Action action) throws InterruptedException {
    if (!stage.writeLock().tryLock(QUIET_WAIT_SECONDS, TimeUnit.SECONDS)) {
      action.run();
      return;
    }
    try {
      action.run();
    } finally {
      stage.writeLock().unlock();
    }
  }

  /** Whether a process that ends now would keep the end of a long run waiting. */
  boolean isNearlyOver() {
    return isOver() || System.nanoTime() - lastStartNanos > 0;
  }

  /** Whether a step may begin or go on. A scheduled one may keep the end of the run waiting. */
  boolean allowsStep() {
    return stepsLeft.isEmpty() ? !isNearlyOver() : !isOver();
  }

  /** Whether the planned length of the run has passed. */
  boolean isTimeUp() {
    return isOver() || System.nanoTime() - endNanos > 0;
  }

  /** Whether the run has to go on for a scheduled step. */
  boolean needsMoreTime() {
    return !stepsLeft.isEmpty()
        && failure.get() == null
        && System.nanoTime() - endNanos < OVERTIME.toNanos();
  }

  /** Whether clients still measure the wait of an earlier fault. */
  boolean isMeasuring() {
    return !probes.areIdle();
  }

  boolean isOver() {
    return over.getCount() == 0;
  }

  /** Draws how long a fault lasts. */
  int drawMillis(Random random) {
    return random.nextInt(longestMillis) + 1;
  }

  /** Waits for as long as a fault lasts, or until the run is over. */
  void hold(Random random) throws InterruptedException {
    pause(drawMillis(random));
  }

  /** Waits for that long, or until the run is over. */
  void pause(int millis) throws InterruptedException {
    over.await(millis, TimeUnit.MILLISECONDS);
  }

  /**
   * Whether to leave others of that name alone, because one is broken: four times of five a
   * majority shall remain.
   */
  boolean spares(String name, Random random) {
    return random.nextInt(5) > 0
        && broken.values().stream().anyMatch(fault -> fault.contains(" " + name));
  }

  /** Something is about to be broken; the fault's number, for {@link #mended}. */
  long breaking(String kind, String where, String detail) {
    long fault = history.beginFault(kind, where, detail);
    String text = "%s %s%s".formatted(kind, where, detail.isEmpty() ? "" : " (" + detail + ")");
    broken.put(fault, text);
    unreported.put(fault, text);
    return fault;
  }

  /** Like {@link #breaking}, but also breaks the application, and measures its streams' wait. */
  long hit(String kind, AppProcess victim, String detail, Runnable breaking) {
    long fault = breaking(kind, victim.name(), detail);
    probes.measure(fault, victim, breaking, () -> broken.containsKey(fault));
    return fault;
  }

  void observed(Observation observation) {
    history.observed(observation);
    stepsLeft.removeIf(step -> step.isShownBy(observation));
  }

  void mended(long fault) {
    history.endFault(fault);
    broken.remove(fault);
  }

  /** For people: the present faults, and those that have begun since the last call. */
  String recentFaults() {
    // A TreeMap's constructor and putAll fail if a sorted map shrinks while they copy it.
    Map<Long, String> faults = new TreeMap<>();
    broken.forEach(faults::put);
    unreported.forEach(faults::put);
    unreported.keySet().removeAll(faults.keySet());
    return faults.isEmpty() ? "none" : String.join("; ", faults.values());
  }

  /**
   * Mends everything.
   *
   * @throws IllegalStateException if a fault could not be mended
   */
  void end() throws InterruptedException {
    over.countDown();
    for (Thread thread : threads) {
      thread.join();
    }
    RuntimeException failed = failure.get();
    if (failed != null) {
      throw new IllegalStateException(
          "a fault could not be mended: " + failed.getMessage(), failed);
    }
  }
}
