// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.memory.RecentEntries;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Counts the failures of events that are <em>set aside</em>: stored like parked ones, so that other
 * streams go on, but still retried. They are counted in memory, because each new row would cost a
 * tombstone. A node begins with the count in the row, which is negated to mark the event as set
 * aside. The key is the row's id, its {@code generation}. Thread-safe.
 */
public final class Retries {
  private static final int MAX_EVENTS = 100_000;

  private record Failure(int number, int attempts, String error, Moment at) {}

  private final SubscriptionNode node;

  @GuardedBy("this")
  private final Map<UUID, Failure> failures = new RecentEntries<>(MAX_EVENTS);

  /** The instance of each retry in flight. */
  private final Queue<Integer> inFlight = new ConcurrentLinkedQueue<>();

  Retries(SubscriptionNode node) {
    this.node = node;
  }

  private synchronized Failure last(ParkedEvent row) {
    return failures.computeIfAbsent(
        row.generation(),
        id -> new Failure(-row.attempts(), -row.attempts(), row.error(), node.clocks().now()));
  }

  /**
   * Runs a retry, which must itself read that the subscription is not paused. So it either sees a
   * pause, or its instance sees the retry.
   */
  public <T> CompletionStage<T> run(int instance, Supplier<CompletionStage<T>> retry) {
    inFlight.add(instance);
    return CompletableFuture.completedFuture(instance)
        .thenCompose(recorded -> retry.get())
        .whenComplete((result, failure) -> inFlight.remove(instance));
  }

  public boolean isInFlight(int instance) {
    return inFlight.contains(instance);
  }

  public int attempts(ParkedEvent row) {
    return last(row).attempts();
  }

  /** Also counts outages and timeouts, which use no attempt. */
  public int failures(ParkedEvent row) {
    return last(row).number();
  }

  /** Whether the backoff after the last failure is over. */
  public boolean isDue(ParkedEvent row) {
    Failure last = last(row);
    return node.clocks().remaining(node.settings().backoff(last.attempts()), last.at()).isZero();
  }

  /** Names the event in a status. */
  public String describe(ParkedEvent row) {
    Failure last = last(row);
    return "event %s of stream '%s' has had %s of %s attempts, and is retried while other streams go on: %s"
        .formatted(
            row.version(),
            row.streamId(),
            last.attempts(),
            node.settings().maxAttempts(),
            last.error());
  }

  public synchronized void failed(ParkedEvent row, int attempts, String error) {
    failures.put(
        row.generation(), new Failure(failures(row) + 1, attempts, error, node.clocks().now()));
  }

  public synchronized void forget(ParkedEvent row) {
    failures.remove(row.generation());
  }
}
