// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.timers;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.common.WarningSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells operators of an event that holds back all deadlines of a manager, even before one is due.
 * Only the {@link DeadlineThread} calls {@link #poll} and {@link #clear}.
 */
public final class HoldAlarm {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final String subscription;
  private final Consumer<String> problems;
  private final WarningSummary warnings = new WarningSummary();

  @GuardedBy("this")
  private final List<Consumer<Optional<UnhandledEvents>>> watchers = new ArrayList<>();

  @GuardedBy("this")
  private Optional<UnhandledEvents> cause = Optional.empty();

  private @Nullable CompletableFuture<Optional<UnhandledEvents>> search;
  private long searchedNanos = System.nanoTime();

  HoldAlarm(String subscription, Consumer<String> problems) {
    this.subscription = subscription;
    this.problems = problems;
  }

  /** The watcher gets the present cause, and each change. */
  public synchronized void watch(Consumer<Optional<UnhandledEvents>> watcher) {
    watchers.add(watcher);
    watcher.accept(cause);
  }

  /** Never waits. After a failed search, the last result stands. */
  void poll(Watermark watermark) {
    if (search == null && System.nanoTime() - searchedNanos >= INTERVAL_NANOS) {
      search = StageFailures.caught(watermark::findUnassigned);
    } else if (search != null && search.isDone()) {
      if (!search.isCompletedExceptionally()) {
        Optional<UnhandledEvents> found = search.getNow(Optional.empty());
        set(found);
        found.ifPresent(this::report);
      }
      search = null;
      searchedNanos = System.nanoTime();
    }
  }

  /** This node no longer fires the deadlines. */
  void clear() {
    search = null;
    set(Optional.empty());
  }

  private synchronized void set(Optional<UnhandledEvents> found) {
    if (!found.equals(cause)) {
      cause = found;
      watchers.forEach(watcher -> watcher.accept(found));
    }
  }

  private void report(UnhandledEvents event) {
    String text =
        "No deadline of '%1$s' fires, because event %2$s of stream '%3$s' has failed, and may belong to any process. Fix the function that finds its process, or make the event readable. Once it is parked, run `holdfast parked replay %1$s --all`, or discard it with `holdfast parked drop`"
            .formatted(subscription, event.fromVersion(), event.streamId());
    warnings.warn(text, /* failure= */ null);
    problems.accept(text);
  }
}
