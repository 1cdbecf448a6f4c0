// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.timers;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.process.Routing;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Keeps deadlines from overtaking events. It knows a time such that the manager has taken all
 * events that were acknowledged before it, except those that are parked or retried. These hold back
 * the processes that they concern.
 *
 * <p>A <em>check</em> reads the clock, and then waits until the subscription has passed all stored
 * events. So no timestamp of an event is compared with that of a deadline. Only {@link #waitsFor}
 * is thread-safe.
 */
public final class Watermark {
  /** Slow checks overlap. Otherwise a deadline would wait for the running one, and for its own. */
  private static final int MAX_CHECKS = 3;

  private static final long OVERLAP_AFTER_MILLIS = 100;

  /**
   * @param processes by process, events that it has not taken
   * @param unassigned events whose processes cannot be found out, and that hold back all
   */
  private record Check(
      long timeMillis,
      Set<String> streams,
      Map<String, UnhandledEvents> processes,
      List<UnhandledEvents> unassigned) {
    static Check at(long timeMillis) {
      return new Check(timeMillis, new HashSet<>(), new HashMap<>(), new ArrayList<>());
    }
  }

  private final Host host;
  private final Routing routing;
  private final Runnable wake;

  /** Saves reading the same parked events in each check. */
  private final Map<UnhandledEvents, Set<String>> concerned = new ConcurrentHashMap<>();

  private volatile Check latest = Check.at(Long.MIN_VALUE);
  private final Queue<CompletableFuture<Check>> pending = new ConcurrentLinkedQueue<>();
  private long lastBeganMillis;
  private volatile Optional<String> failure = Optional.empty();

  /**
   * Knows no time before its first check.
   *
   * @param wake runs when a check has ended
   */
  public Watermark(Host host, Routing routing, Runnable wake) {
    this.host = host;
    this.routing = routing;
    this.wake = wake;
  }

  boolean isChecking() {
    return !pending.isEmpty();
  }

  boolean mayCheck(long nowMillis) {
    return !isChecking()
        || (failure.isEmpty()
            && pending.size() < MAX_CHECKS
            && nowMillis - lastBeganMillis >= OVERLAP_AFTER_MILLIS);
  }

  void check(long nowMillis) {
    assert pending.size() < MAX_CHECKS : "few checks run at a time";
    lastBeganMillis = nowMillis;
    CompletableFuture<Check> ended =
        StageFailures.caught(host::awaitPassed)
            .thenCompose(unhandled -> assign(nowMillis, unhandled));
    pending.add(ended);
    var _ =
        ended.whenComplete((done, thrown) -> {
          failure =
              Optional.ofNullable(thrown).map(StageFailures::unwrap).map(Throwable::getMessage);
          wake.run();
        });
  }

  /** The first event that would hold back all deadlines in a check. */
  CompletionStage<Optional<UnhandledEvents>> findUnassigned() {
    return host.unhandled()
        .thenCompose(unhandled -> assign(Long.MIN_VALUE, unhandled))
        .thenApply(found -> found.unassigned().stream().findFirst());
  }

  private CompletionStage<Check> assign(long timeMillis, List<UnhandledEvents> unhandled) {
    Check check = Check.at(timeMillis);
    concerned.keySet().retainAll(new HashSet<>(unhandled));
    return Loop.each(unhandled, events -> add(check, events)).thenApply(all -> check);
  }

  private CompletionStage<?> add(Check check, UnhandledEvents events) {
    check.streams().add(events.streamId());
    Optional<Set<String>> known = Optional.ofNullable(concerned.get(events));
    return (known.isPresent() ? completedFuture(known) : routing.concernedBy(events))
        .thenAccept(found ->
            found.ifPresentOrElse(
                ids -> {
                  concerned.put(events, ids);
                  ids.forEach(id -> check.processes().put(id, events));
                },
                () -> check.unassigned().add(events)));
  }

  /** Takes the results of the checks in their order. Returns whether there is a new one. */
  boolean advance(long nowMillis) {
    boolean hasResult = false;
    while (isChecking() && pending.element().isDone()) {
      CompletableFuture<Check> ended = pending.remove();
      if (!ended.isCompletedExceptionally()) {
        latest = ended.getNow(latest);
        hasResult = true;
      } else if (!isChecking()) {
        check(nowMillis);
        break;
      }
    }
    if (latest.timeMillis() > nowMillis) { // The clock was set back, so that time is still to come.
      latest = Check.at(Long.MIN_VALUE);
    }
    return hasResult;
  }

  /** Deadlines up to this time may fire, unless they are {@linkplain #holds held}. */
  long timeMillis() {
    return holdsAll() ? Long.MIN_VALUE : latest.timeMillis();
  }

  boolean holdsAll() {
    return !latest.unassigned().isEmpty();
  }

  /** A chore waits only while its own stream is parked. */
  boolean holds(DeadlineQueued entry) {
    return TimingWheel.isChore(entry)
        ? latest.streams().contains(entry.processId())
        : entry.dueMillis() > timeMillis() || latest.processes().containsKey(entry.processId());
  }

  /** The time up to which the messages of an entry's process may run. */
  long horizonOf(DeadlineQueued entry) {
    String process = routing.ownerOf(entry.processId()).orElse(entry.processId());
    return latest.processes().containsKey(process) ? Long.MIN_VALUE : timeMillis();
  }

  /** Says why deadlines are overdue, given a process that has a held one. */
  String waitsFor(Optional<String> heldProcess) {
    Check check = latest;
    String earlier = "earlier events, which the subscription has not handled yet";
    if (failure.isPresent()) {
      return earlier + ": " + failure.orElse("");
    } else if (!check.unassigned().isEmpty()) {
      return parked(check.unassigned().get(0), "may concern any process");
    }
    return heldProcess
        .map(id ->
            check.processes().containsKey(id)
                ? parked(check.processes().get(id), "holds back process '%s'".formatted(id))
                : "a command of process '%s'".formatted(id))
        .orElse(isChecking() ? earlier : "earlier commands and deadlines, which are being sent");
  }

  private static String parked(UnhandledEvents events, String effect) {
    return "event %s of stream '%s', which is parked or retried, and %s; replay or discard it"
        .formatted(events.fromVersion(), events.streamId(), effect);
  }
}
