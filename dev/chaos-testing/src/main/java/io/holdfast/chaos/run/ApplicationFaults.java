// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Observation;
import io.holdfast.test.Valve;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Kills, freezes and restarts applications, cuts frozen ones off, and moves their clocks. */
final class ApplicationFaults implements Nemesis.Faults {
  private static final int POLL_MILLIS = 100;

  /** How long to wait until the cluster has recovered, before the next one is broken. */
  private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** A fault that measures fail-over lasts at least this long, and up to half as long again. */
  private static final int FAIL_OVER_MILLIS = 12_000;

  /** More than the timeouts of all phases of a shutdown together. */
  private static final int STOP_SECONDS = 120;

  private static final int LONG_FREEZE_MILLIS = 25_000;

  /** Requests of that time wait for a frozen one that is cut off then. */
  private static final int BEFORE_CUT_MILLIS = 2_000;

  private static final int LONGEST_SHIFT_SECONDS = 3_600;

  /** Of clocks, in percent. */
  private static final List<Integer> SPEEDS = List.of(-100, 0, 20, 300, 2_000);

  /** The faults of a round. The first three are there to measure fail-over. */
  private enum Kind {
    KILL,
    FREEZE,
    ISOLATE,
    CLOSED_LOG,
    ROLLING_RESTART,
    OTHER
  }

  private final Applications applications;
  private final int count;
  private final Links links;
  private final LinkFaults linkFaults;
  private final Nemesis.Faults logFaults;
  private final Nemesis nemesis;
  private final List<Kind> left = new ArrayList<>();
  private int round = -1;

  ApplicationFaults(
      Applications applications,
      int count,
      Links links,
      LinkFaults linkFaults,
      Nemesis.Faults logFaults,
      Nemesis nemesis) {
    this.applications = applications;
    this.count = count;
    this.links = links;
    this.linkFaults = linkFaults;
    this.logFaults = logFaults;
    this.nemesis = nemesis;
  }

  /**
   * Goes through rounds, so that each kind of fail-over comes equally often. In every second round,
   * other sorts of faults pause. In four rounds, each kind hits the oldest and another application,
   * both with and without that pause.
   */
  @Override
  public void breakOne(Random random) throws InterruptedException {
    if (left.isEmpty()) {
      round++;
      left.addAll(List.of(Kind.KILL, Kind.FREEZE, Kind.ISOLATE));
      Collections.shuffle(left, random);
      if (round % 2 == 1) {
        // A run that is long enough for these has also begun with them.
        left.addAll(List.of(Kind.ROLLING_RESTART, Kind.CLOSED_LOG));
      }
      left.add(Kind.OTHER);
    }
    Kind kind = left.remove(0);
    awaitRecovery();
    if (kind == Kind.OTHER) {
      breakOtherwise(random);
    } else if (kind == Kind.CLOSED_LOG) {
      logFaults.breakOne(random);
    } else if (kind == Kind.ROLLING_RESTART) {
      restartInTurn();
    } else if (round % 2 == 0) {
      nemesis.alone(() -> {
        // The fault that has just ended may have left a member unreachable.
        await(applications::areSettled, RECOVERY_NANOS);
        failOver(kind, random);
      });
    } else {
      failOver(kind, random);
    }
    if (kind == Kind.KILL && !nemesis.isOver()) {
      // The cluster needs the time anyway.
      Optional<AppProcess> survivor = applications.any(random);
      if (survivor.isPresent()) {
        moveClock(survivor.get(), random);
      }
    }
  }

  private void failOver(Kind kind, Random random) throws InterruptedException {
    boolean oldest = ((round + round / 2) % 2 == 0) == (kind != Kind.FREEZE);
    int millis = FAIL_OVER_MILLIS + nemesis.drawMillis(random) / 2;
    Optional<AppProcess> found =
        applications
            .any(random, one -> one.hosting().oldest() == oldest)
            .or(() -> applications.any(random, one -> true));
    if (nemesis.isOver() || found.isEmpty()) {
      return;
    }
    AppProcess victim = found.get();
    if (kind == Kind.FREEZE) {
      freeze(victim, millis);
    } else if (kind == Kind.ISOLATE) {
      linkFaults.isolateApplication(victim, millis, random);
    } else if (!nemesis.isNearlyOver()) {
      nemesis.mended(nemesis.hit("kill", victim, "", () -> kill(victim)));
      nemesis.pause(FAIL_OVER_MILLIS);
    }
  }

  /** A process may still answer for a moment after the signal. */
  private static void kill(AppProcess victim) {
    victim.kill();
    victim.ended().join();
  }

  private void breakOtherwise(Random random) throws InterruptedException {
    int dice = random.nextInt(5);
    int which = random.nextInt(1_000);
    List<AppProcess> all = applications.running();
    if (nemesis.isOver() || all.isEmpty()) {
      return;
    }
    AppProcess victim = all.get(which % all.size());
    if (dice < 1 || nemesis.isNearlyOver()) {
      freeze(victim, nemesis.drawMillis(random));
    } else if (dice < 3) {
      stop(victim);

    } else {
      freezeAndCutOff(victim, all, random);
    }
  }

  /** See {@link FaultSort#STALE_OWNERS}. */
  void makeStaleOwner(Random random) throws InterruptedException {
    awaitRecovery();
    List<AppProcess> all = applications.running();
    if (!nemesis.isOver() && !all.isEmpty()) {
      freezeAndCutOff(all.get(random.nextInt(all.size())), all, random);
    }
  }

  /**
   * A rolling restart. As an operator would, it waits after each stop until the cluster has
   * recovered. It always stops the application that was started first, so none is left over.
   */
  void restartInTurn() throws InterruptedException {
    for (int stopped = 0; await(applications::areSettled, Long.MAX_VALUE); stopped++) {
      if (stopped == count) {
        nemesis.observed(new Observation.RollingRestart(stopped));
        return;
      } else if (!nemesis.allowsStep()) {
        return;
      }
      stop(applications.running().get(0));
    }
  }

  private void awaitRecovery() throws InterruptedException {
    await(() -> applications.areSettled() && !nemesis.isMeasuring(), RECOVERY_NANOS);
  }

  /** Returns whether the condition came true in time. */
  private boolean await(BooleanSupplier condition, long nanos) throws InterruptedException {
    long began = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (nemesis.isOver() || System.nanoTime() - began > nanos) {
        return false;
      }
      nemesis.pause(POLL_MILLIS);
    }
    return true;
  }

  /** As a long garbage collection does, or a virtual machine that is moved. */
  private void freeze(AppProcess victim, int millis) throws InterruptedException {
    long fault = nemesis.hit("freeze", victim, "", victim::freeze);
    nemesis.pause(millis);
    victim.resume();
    nemesis.mended(fault);
  }

  /**
   * When it goes on it has requests to do, and does not hear that the others have removed it and do
   * its work.
   */
  private void freezeAndCutOff(AppProcess victim, List<AppProcess> all, Random random)
      throws InterruptedException {
    List<Valve> valves = new ArrayList<>();
    for (AppProcess other : all) {
      if (!other.equals(victim)) {
        valves.add(links.valve(other.name(), victim.name()));
        valves.add(links.valve(victim.name(), other.name()));
      }
    }
    long fault = nemesis.hit("freeze", victim, "", victim::freeze);
    nemesis.pause(BEFORE_CUT_MILLIS);
    long cut = nemesis.breaking("isolate", victim.name(), "from the other applications");
    valves.forEach(Valve::hold);
    nemesis.pause(LONG_FREEZE_MILLIS);
    victim.resume();
    nemesis.mended(fault);
    nemesis.hold(random);
    valves.forEach(Valve::release);
    nemesis.mended(cut);
  }

  private void stop(AppProcess victim) {
    nemesis.mended(nemesis.hit("restart", victim, "", victim::terminate));
    boolean inTime =
        victim
            .ended()
            .thenApply(ended -> true)
            .completeOnTimeout(false, STOP_SECONDS, TimeUnit.SECONDS)
            .join();
    nemesis.observed(new Observation.Stop(victim.name(), inTime));
    if (!inTime) {
      kill(victim);
    }
  }

  /** It jumps; or it runs fast, slowly, or backwards. */
  private void moveClock(AppProcess victim, Random random) throws InterruptedException {
    boolean jumps = random.nextBoolean();
    long seconds = 1L + random.nextInt(LONGEST_SHIFT_SECONDS);
    long ahead = jumps ? 1_000L * (random.nextBoolean() ? seconds : -seconds) : 0;
    int percent = jumps ? 100 : SPEEDS.get(random.nextInt(SPEEDS.size()));
    long fault =
        nemesis.breaking(
            "clock",
            victim.name(),
            jumps
                ? String.format(
                    Locale.ROOT, "jumps %,d s %s", seconds, ahead > 0 ? "ahead" : "back")
                : "runs at %s %% of its speed".formatted(percent));
    victim.moveClock(ahead, percent);
    nemesis.hold(random);
    victim.moveClock(0, 100);
    nemesis.mended(fault);
  }
}
