// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.selection;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.order.ReadingPositions;
import io.holdfast.internal.feed.selection.DecidedRows.Decided;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.MergedLogs.Taken;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Removes from one reader's offsets what {@link PassedBatches} can tell without it:
 *
 * <ul>
 *   <li>a {@linkplain DecidedRows decided row}, once the reader has passed an acknowledgement or an
 *       adoption of each batch;
 *   <li>the position in a closed log, unless it is beyond the log's limit. Readers that learn of
 *       the closing sooner never take those rows.
 * </ul>
 *
 * <p>A longer offset is still right, and a stream that does not answer must stop no other. So if
 * storage fails, the reader goes on, and the checks back off. Not thread-safe.
 */
public final class OffsetPruning {
  private static final CompletionStage<Runnable> NOTHING = completedFuture(() -> {});
  private static final int MAX_ROWS_BETWEEN_CHECKS = 1_024;
  private static final Backoff BACKOFF = Backoff.ofMillis(1_000, 60_000);

  /** Consecutive rounds in which storage has failed. */
  private record Outage(int rounds, Moment lastAt) {}

  /** The results of the checks before one row. Thread-safe. */
  private static final class Round {
    final Queue<Runnable> removals = new ConcurrentLinkedQueue<>();
    volatile boolean hasFailed;

    CompletionStage<?> ignoringStorage(CompletionStage<?> check) {
      return check.exceptionallyCompose(failure -> {
        hasFailed = true;
        return Stages.unwrap(failure) instanceof StorageException
            ? completedFuture(null)
            : failedFuture(failure);
      });
    }
  }

  private final LogCache logs;
  private final DecidedRows decided;
  private final ReadingPositions positions;
  private final RowSelection selection;
  private final Clocks clocks;
  private final Set<Long> passedLimits = new HashSet<>();

  /** Checks become rarer while no row concerns the decided batches. */
  private long unrelatedRows;

  private @Nullable Outage outage;

  public OffsetPruning(LogCache logs, RowSelection selection, Clocks clocks) {
    this.clocks = clocks;
    this.logs = logs;
    this.selection = selection;
    this.decided = selection.decided();
    this.positions = selection.positions();
  }

  /**
   * Call this before the reader passes a row, and do not move it meanwhile.
   *
   * @return the step that removes; for most rows, the stage is complete at once
   */
  public CompletionStage<Runnable> before(Taken taken) {
    if (decided.isEmpty() && passedLimits.containsAll(positions.closed())) {
      unrelatedRows = 0;
      return NOTHING;
    }
    Round round = new Round();
    List<CompletionStage<Void>> checks = isBackingOff() ? List.of() : beginChecks(round);
    if (taken.entries().values().stream().anyMatch(decided::contains)) {
      unrelatedRows = 0;
    }
    return checks.isEmpty()
        ? NOTHING
        : Stages.all(checks, round::ignoringStorage).thenApply(done -> () -> apply(round));
  }

  private boolean isBackingOff() {
    return outage != null
        && !clocks.remaining(BACKOFF.after(outage.rounds()), outage.lastAt()).isZero();
  }

  private void apply(Round round) {
    round.removals.forEach(Runnable::run);
    int failedBefore = outage == null ? 0 : outage.rounds();
    outage = round.hasFailed ? new Outage(failedBefore + 1, clocks.now()) : null;
  }

  private List<CompletionStage<Void>> beginChecks(Round round) {
    List<CompletionStage<Void>> checks = new ArrayList<>();
    for (long number : positions.closed()) {
      if (!passedLimits.contains(number)) {
        checks.add(
            logs.storage()
                .readLogLimit(logs.writers().get(number).id())
                .thenAccept(limit -> round.removals.add(() -> finishUnlessBeyond(number, limit))));
      }
    }
    unrelatedRows++;
    if (outage != null
        || Long.bitCount(unrelatedRows) == 1
        || unrelatedRows % MAX_ROWS_BETWEEN_CHECKS == 0) {
      PassedBatches passed = new PassedBatches(logs, selection);
      decided.all().forEach(row -> checks.add(check(row, passed, round)));
    }
    return checks;
  }

  private void finishUnlessBeyond(long number, long limit) {
    boolean mayGetLimit = limit == Long.MAX_VALUE && !logs.writers().get(number).isFinished();
    if (mayGetLimit || positions.of(number) > limit) {
      passedLimits.add(number);
    } else {
      positions.finish(number);
    }
  }

  private CompletionStage<Void> check(Decided row, PassedBatches passed, Round round) {
    RegisteredWriter writer = logs.writers().get(row.writerNr);
    if (writer.isFinished() && positions.isFinished(row.writerNr)) {
      return passed
          .includesAdoptions(writer.id(), row.position, Set.copyOf(row.batchKeys.values()))
          .thenAccept(arePassed -> {
            if (arePassed) {
              round.removals.add(() -> remove(row));
            }
          });
    } else if (row.isDeleted) {
      return completedFuture(null);
    }
    Function<LogEntry, CompletionStage<Boolean>> prove =
        entry ->
            passed
                .containsOrIsGone(entry)
                .thenApply(isProved -> isProved && round.removals.add(() -> proved(row, entry)));
    // While the row stays unsettled, a check costs only the reads for one entry.
    List<LogEntry> entries = List.copyOf(row.unproved.values());
    return prove
        .apply(entries.get(0))
        .thenCompose(isProved ->
            isProved
                ? Stages.tryEach(
                    entries.subList(1, entries.size()), prove.andThen(round::ignoringStorage))
                : completedFuture(null));
  }

  private void proved(Decided row, LogEntry entry) {
    row.unproved.values().remove(entry);
    if (row.unproved.isEmpty()) {
      remove(row);
    }
  }

  private void remove(Decided row) {
    decided.remove(row);
    positions.decide(decided.inOffset());
  }
}
