// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.common.FeedSettings;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the writer logs for new rows while a node has feed readers. Writers normally announce their
 * rows with notifications, but these can be lost, so polling is the fallback. Polls run one after
 * the other, and need no lock.
 *
 * <ul>
 *   <li>Each poll reads the logs of active writers that send no notifications.
 *   <li>A full poll, which is rarer, reads the logs of all active writers.
 *   <li>The logs of writers that have reported being idle, or send no heartbeats, are called
 *       resting. Such a writer may still have added a row and died. So these logs are sampled
 *       round-robin, one per {@link #SAMPLE_INTERVAL}.
 * </ul>
 */
final class LogPolls {
  private static final Logger LOG = LoggerFactory.getLogger(LogPolls.class);

  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);

  /** How often to check whether rows were deleted that readers still wait for. */
  private static final Duration DELETION_INTERVAL = Duration.ofMinutes(5);

  /** A writer's report that it is idle is trusted for this long. Live writers renew it sooner. */
  private static final Duration IDLE_REPORT_AGE = Duration.ofSeconds(30);

  private enum Task {
    FULL_POLL,
    SAMPLE,
    DELETIONS
  }

  private final LogCache logs;
  private final FeedSettings settings;
  private final Clocks clocks;
  private final Map<Task, Moment> lastRuns = new EnumMap<>(Task.class);
  private int samples;

  LogPolls(LogCache logs, FeedSettings settings, Clocks clocks) {
    this.logs = logs;
    this.settings = settings;
    this.clocks = clocks;
  }

  void pollLater() {
    clocks.pause(settings.pollInterval()).thenRun(this::poll);
  }

  private void poll() {
    if (logs.stopIfUnused()) {
      return;
    }
    boolean isFull = startIfDue(Task.FULL_POLL, settings.hintedPollInterval());
    if (!isFull && logs.writers().living().stream().noneMatch(this::needsEachPoll)) {
      pollLater();
      return;
    }
    logs.readWriters()
        .exceptionally(failure -> logs.writers())
        .thenCompose(listed -> readLogs(isFull))
        .whenComplete((done, failure) -> {
          if (failure != null) {
            LOG.debug("Could not read the ends of the logs; it is tried again", failure);
          }
          pollLater();
        });
  }

  private boolean needsEachPoll(RegisteredWriter writer) {
    boolean isNextRowAwaited = logs.endOf(writer).isPresent();
    return isNextRowAwaited && logs.mayGrowUnannounced(writer);
  }

  private CompletionStage<Void> readLogs(boolean isFull) {
    boolean checksDeletions = isFull && startIfDue(Task.DELETIONS, DELETION_INTERVAL);
    List<CompletableFuture<?>> reads = new ArrayList<>();
    List<RegisteredWriter> resting = new ArrayList<>();
    for (RegisteredWriter writer : logs.writers().living()) {
      if (isIdle(writer) || logs.isSilent(writer)) {
        resting.add(writer);
      } else if (isFull || logs.mayGrowUnannounced(writer)) {
        reads.add(read(writer, checksDeletions));
      }
    }
    if (!resting.isEmpty() && startIfDue(Task.SAMPLE, SAMPLE_INTERVAL)) {
      RegisteredWriter writer = resting.get(Math.floorMod(samples++, resting.size()));
      reads.add(read(writer, /* checksDeletion= */ !isIdle(writer)));
    }
    return Stages.all(reads);
  }

  private boolean isIdle(RegisteredWriter writer) {
    return logs.endOf(writer).stream().anyMatch(writer::isIdleAt)
        && writer.lastHeartbeat().plus(IDLE_REPORT_AGE).isAfter(clocks.wall().instant());
  }

  /** Reads the row that readers wait for. If the check finds it deleted, they wake up and fail. */
  private CompletableFuture<Void> read(RegisteredWriter writer, boolean checksDeletion) {
    OptionalLong awaitedRow = logs.endOf(writer);
    return awaitedRow.isEmpty()
        ? completedFuture(null)
        : logs.read(writer.id(), awaitedRow.getAsLong(), /* isKnownStored= */ false)
            .<Void>thenCompose(
                rows -> checksDeletion ? logs.forgetDeleted(writer.id()) : completedFuture(null))
            .toCompletableFuture();
  }

  private boolean startIfDue(Task task, Duration interval) {
    boolean isDue =
        clocks.remaining(interval, lastRuns.computeIfAbsent(task, first -> clocks.now())).isZero();
    if (isDue) {
      lastRuns.put(task, clocks.now());
    }
    return isDue;
  }
}
