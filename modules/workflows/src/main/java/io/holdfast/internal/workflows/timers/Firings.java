// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.timers;

import static io.holdfast.eventstore.Blocking.await;

import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.common.WarningSummary;
import io.holdfast.internal.workflows.timers.TimingWheel.Entry;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a {@link DeadlineRunner} has taken from its slots, until they are done. An entry
 * is <em>held</em> while the {@link Watermark} or a parked command makes it wait, and is looked at
 * again after each check. Only {@link #heldProcess} is thread-safe.
 */
public final class Firings {
  /** Most of these only wait in the {@code Outbox}, so that a busy target holds up no other. */
  static final int MAX_IN_FLIGHT = 10_000;

  public static final long OVERDUE_MILLIS = 1_000;

  private static final long MIN_BACKOFF_MILLIS = 1_000;
  private static final long MAX_BACKOFF_MILLIS = 300_000;
  private static final int MAX_DOUBLINGS = 20;

  /** A held entry is then stored anew, so that its slot can be truncated. */
  private static final long MAX_HOLD_MILLIS = 300_000;

  /** Carries out entries. */
  public interface Target {
    /** Whether an entry has nothing to do, so that it need not wait for the {@link Watermark}. */
    boolean isObsolete(DeadlineQueued entry);

    /**
     * Completes with false if the entry must wait. If it fails, the entry is retried.
     *
     * @param horizonMillis see {@code ProcessQueues}
     */
    CompletionStage<Boolean> fire(DeadlineQueued entry, long horizonMillis);

    /** The text of a failure, to be stored with the retry. */
    String describe(Throwable failure);
  }

  private record Taken(NearSlot slot, Entry entry, long atMillis) {
    DeadlineQueued deadline() {
      return entry.deadline();
    }

    void done() {
      slot.done(entry.version());
    }
  }

  private record Outcome(Taken taken, boolean isDone, @Nullable Throwable failure) {}

  private final TimingWheel wheel;
  private final Watermark watermark;
  private final Target target;
  private final Runnable wake;
  private final WarningSummary failures = new WarningSummary();
  private final Queue<Outcome> outcomes = new ConcurrentLinkedQueue<>();
  private final Queue<Taken> held = new ConcurrentLinkedQueue<>();
  private int inFlight;

  Firings(TimingWheel wheel, Watermark watermark, Target target, Runnable wake) {
    this.wheel = wheel;
    this.watermark = watermark;
    this.target = target;
    this.wake = wake;
  }

  int inFlight() {
    return inFlight;
  }

  boolean hasHeld() {
    return !held.isEmpty();
  }

  Optional<String> heldProcess() {
    return held.stream()
        .map(Taken::deadline)
        .filter(entry -> !TimingWheel.isChore(entry) && entry.dueMillis() <= watermark.timeMillis())
        .map(DeadlineQueued::processId)
        .findFirst();
  }

  /** Returns false if the entry is held. */
  boolean begin(NearSlot slot, Entry entry) {
    Taken taken = new Taken(slot, entry, wheel.nowMillis());
    boolean hasBegun = tryToBegin(taken);
    if (!hasBegun) {
      held.add(taken);
    }
    return hasBegun;
  }

  /** Does not wait. A later turn finds the result in {@link #outcomes}. */
  private boolean tryToBegin(Taken taken) {
    if (target.isObsolete(taken.deadline())) {
      taken.done();
      return true;
    } else if (watermark.holds(taken.deadline())
        || taken.deadline().dueMillis() > wheel.nowMillis()) {
      return false;
    }
    inFlight++;
    var _ =
        StageFailures.<Boolean>caught(
                () -> target.fire(taken.deadline(), watermark.horizonOf(taken.deadline())))
            .whenComplete((isDone, failure) -> {
              outcomes.add(new Outcome(taken, Boolean.TRUE.equals(isDone), failure));
              wake.run();
            });
    return true;
  }

  /** Call this when the watermark has advanced. */
  void releaseHeld() {
    long now = wheel.nowMillis();
    List<Taken> old = new ArrayList<>();
    for (Iterator<Taken> rest = held.iterator(); rest.hasNext(); ) {
      Taken taken = rest.next();
      if (Math.abs(now - taken.atMillis()) > MAX_HOLD_MILLIS) {
        old.add(taken);
        rest.remove();
      } else if (tryToBegin(taken)) {
        rest.remove();
      }
    }
    long overdue = now - 2 * OVERDUE_MILLIS;
    await(wheel.add(old.stream().map(it -> again(it.deadline(), overdue, 0)).distinct().toList()));
    old.forEach(Taken::done);
  }

  /**
   * Marks the entries whose firing has ended as done. One that has failed first goes back into the
   * wheel as a new entry, and so holds up no other. Returns whether there were any.
   */
  boolean handleOutcomes() {
    int before = inFlight;
    List<Taken> ended = new ArrayList<>();
    Map<DeadlineQueued, String> retries = new LinkedHashMap<>();
    for (Outcome outcome = outcomes.poll(); outcome != null; outcome = outcomes.poll()) {
      inFlight--;
      Throwable failure = outcome.failure();
      if (failure != null) {
        retries.put(retryOf(outcome.taken(), failure), target.describe(failure));
      }
      Collection<Taken> next = outcome.isDone() || failure != null ? ended : held;
      next.add(outcome.taken());
    }
    await(wheel.add(List.copyOf(retries.keySet()), retries));
    ended.forEach(Taken::done);
    return inFlight < before;
  }

  private DeadlineQueued retryOf(Taken taken, Throwable failure) {
    DeadlineQueued failed = taken.deadline();
    failures.warn(
        "A deadline of process '%s' in %s has failed %s times, and will be retried; Workflows.lateDeadlines lists all"
            .formatted(failed.processId(), taken.slot().streamId, failed.failures() + 1),
        failure);
    long backoff =
        Math.min(
            MAX_BACKOFF_MILLIS, MIN_BACKOFF_MILLIS << Math.min(failed.failures(), MAX_DOUBLINGS));
    return again(failed, wheel.nowMillis() + backoff, /* moreFailures= */ 1);
  }

  private static DeadlineQueued again(DeadlineQueued entry, long attemptMillis, int moreFailures) {
    return new DeadlineQueued(
        entry.processId(),
        entry.version(),
        entry.dueMillis(),
        Math.max(entry.dueMillis(), attemptMillis),
        entry.failures() + moreFailures);
  }
}
