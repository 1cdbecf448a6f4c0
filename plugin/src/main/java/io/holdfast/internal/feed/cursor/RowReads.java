// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.cursor;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.PositionInRow;
import io.holdfast.internal.feed.order.LogMerge;
import io.holdfast.internal.feed.order.ReadingPositions;
import io.holdfast.internal.feed.selection.RowSelection;
import io.holdfast.internal.feed.summary.BackgroundSummaries;
import io.holdfast.internal.feed.summary.NeededRows;
import io.holdfast.internal.feed.summary.SoughtKeys;
import io.holdfast.internal.writerlog.LogRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Fetches the rows of the writer logs that one feed reader needs next, from the node's cache if
 * possible. At most one read per log is in flight. Not thread-safe.
 *
 * <p>A reader with a narrow filter first consults the log's summaries, an index of which rows may
 * match. If it needs only row 700 of rows 1–900, it skips to 700, reads that row and the next one,
 * which has its outcome, and skips to 901.
 *
 * <p>Any reader consults the summaries when it meets a row that retention has deleted, and fails
 * only if it may need that row. Rows that log another writer's batches again are kept with the
 * summaries, because a reader has often had those batches already.
 */
final class RowReads {
  /** A read of more rows takes a whole page, which other readers can share. */
  private static final int MAX_SHORT_READ = 50;

  private static final int PAGE_ROWS = 100;

  /**
   * Says which of a log's next rows the reader needs, according to the summaries.
   *
   * @param deleted the position of the deleted row that has caused this plan, if any. Unneeded rows
   *     must then be skipped even where a whole page would be cheaper: they may be deleted, too
   */
  private record Plan(NeededRows needed, OptionalLong deleted) {}

  private final LogCache logs;
  private final ReadingPositions positions;
  private final SoughtKeys sought;
  private final boolean isOneTag;
  private final Lanes lanes;
  private final Moment readerBegan; // Other readers' reads since then may be shared.
  private final UndecidedRows.Steps steps;
  private final Set<UUID> inFlight = new HashSet<>();
  private final Map<UUID, Plan> plans = new HashMap<>();

  RowReads(LogCursor.Node node, RowSelection selection, Lanes lanes, UndecidedRows.Steps steps) {
    this.logs = node.logs();
    this.positions = selection.positions();
    this.sought = selection.filter().keys();
    this.isOneTag = selection.filter().isOneTag();
    this.lanes = lanes;
    this.readerBegan = node.clocks().now();
    this.steps = steps;
  }

  /** The writers whose log is being read. */
  Set<UUID> inFlight() {
    return inFlight;
  }

  void readAll(LogMerge merge) {
    plans.keySet().retainAll(merge.ids());
    merge.ids().forEach(id -> read(merge, id));
  }

  /**
   * Gets a log's next rows in the first of these ways that applies:
   *
   * <ol>
   *   <li>Take them from the cache, unless it says "no new row" although one is known to be stored.
   *   <li>Follow the log's plan, if that covers the next row.
   *   <li>Read summaries for a new plan, if the filter is narrow and the end is not near.
   *   <li>Read a page of rows.
   * </ol>
   */
  void read(LogMerge merge, UUID id) {
    if (inFlight.contains(id) || !merge.needsRows(id)) {
      return;
    }
    long next = merge.nextToRead(id);
    Optional<List<LogRow>> cached = logs.latest(id, next).filter(lanes::areIn);
    boolean isOutdated =
        isKnownStored(merge, id) && cached.filter(List::isEmpty).isPresent(); // "no new row"
    Plan plan = plans.get(id);
    if (cached.isPresent() && !isOutdated) {
      add(merge, id, cached.get());
    } else if (plan != null && next < plan.needed().end()) {
      follow(plan, merge, id);
    } else if (sought.isSelective()
        && !isNearEnd(merge, id)
        && (plan == null || next >= plan.needed().nextPage())) {
      await(
          id,
          readSummaries(merge, id, sought),
          needed -> plans.put(id, new Plan(needed, OptionalLong.empty())));
    } else {
      readPage(merge, id);
    }
  }

  private boolean isKnownStored(LogMerge merge, UUID id) {
    return merge.nextToRead(id) < Math.max(merge.storedTo(id), logs.storedTo(id));
  }

  private static boolean isNearEnd(LogMerge merge, UUID id) {
    long end = merge.storedTo(id); // 0 if the reader knows no end
    return end > 0 && end - merge.nextToRead(id) < BackgroundSummaries.MIN_ROWS;
  }

  /**
   * Takes one step of a plan: it skips unneeded rows, reads a whole page where many rows are needed
   * ({@code isDense}), or reads just the few needed ones. A skip waits until the reader has taken
   * the buffered rows. If these lack their outcomes, the next row is read even if it is unneeded.
   */
  private void follow(Plan plan, LogMerge merge, UUID id) {
    NeededRows needed = plan.needed();
    long next = merge.nextToRead(id);
    int rows = (int) (needed.endOfRead(next, Math.min(needed.end(), next + PAGE_ROWS)) - next);
    boolean isDense = rows > MAX_SHORT_READ;
    // If the row with an outcome is deleted, UndecidedRows resolves the buffered rows instead.
    boolean readsOutcome = !merge.areAllFinal(id) && plan.deleted().orElse(0) != next;
    if (needed.next(next) > next && !readsOutcome && (plan.deleted().isPresent() || !isDense)) {
      if (merge.isDrained(id)) {
        merge.skip(id, needed.endOfSkip(next), needed.takeDependencies(next));
        steps.then(completedFuture(id), skipped -> {}); // The cursor may have to open further logs.
      }
    } else if (isDense) {
      readPage(merge, id);
    } else { // One more row, for the outcome of the last.
      await(
          id, logs.storage().readLog(id, next, rows + 1), found -> addOrReadPage(merge, id, found));
    }
  }

  /** Only the read of a page finds out why a row is missing. */
  private void addOrReadPage(LogMerge merge, UUID id, List<LogRow> rows) {
    if (rows.isEmpty() && merge.ids().contains(id)) {
      readPage(merge, id);
    } else {
      add(merge, id, rows);
    }
  }

  /** Drops the entries of unneeded rows, so that these wait for no outcome. */
  private void add(LogMerge merge, UUID id, List<LogRow> rows) {
    Plan plan = plans.get(id);
    merge.add(
        id,
        plan == null
            ? rows
            : rows.stream()
                .map(row ->
                    plan.needed().next(row.position()) > row.position()
                        ? row.withoutBatches()
                        : row)
                .toList());
  }

  private void readPage(LogMerge merge, UUID id) {
    CompletionStage<Runnable> nextStep =
        logs.readShared(id, merge.nextToRead(id), isKnownStored(merge, id), readerBegan, lanes)
            .<Runnable>thenApply(rows -> () -> add(merge, id, rows))
            .exceptionallyCompose(failure ->
                Stages.unwrap(failure) instanceof ExpiredOffsetException expired
                    ? completedFuture(() -> passDeleted(merge, id, expired))
                    : failedFuture(failure));
    await(id, nextStep, Runnable::run);
  }

  /**
   * Handles a next row that retention has deleted. If the summaries show that the reader does not
   * need it, the new plan skips it. Otherwise the reader takes the row that was kept with the
   * summaries, or fails with {@code expired} if there is none.
   */
  private void passDeleted(LogMerge merge, UUID id, ExpiredOffsetException expired) {
    if (!merge.ids().contains(id)) {
      return;
    }
    long next = merge.nextToRead(id);
    PositionInRow resumed = positions.positionInRow();
    // The reader resumes within this row, but has had all of its events with the tag.
    boolean hasHadAllMatches =
        resumed != null
            && resumed.isLastMatch()
            && isOneTag
            && resumed.writer() == merge.numberOf(id)
            && positions.of(resumed.writer()) == next;
    await(
        id,
        readSummaries(merge, id, sought.exactly()),
        needed -> {
          if (hasHadAllMatches) {
            needed.excludeFirst();
          }
          plans.put(id, new Plan(needed, OptionalLong.of(next)));
          if (merge.ids().contains(id) && needed.next(next) == next) {
            await(
                id,
                logs.queries()
                    .readKeptRow(id, next)
                    .thenApply(kept -> kept.orElseThrow(() -> expired)),
                row -> merge.add(id, List.of(row)));
          }
        });
  }

  /**
   * Reads the summaries. After a restore they may reach beyond the log's end, and are then ignored.
   */
  private CompletionStage<NeededRows> readSummaries(LogMerge merge, UUID id, SoughtKeys keys) {
    long next = merge.nextToRead(id);
    boolean stopsAtEnd = merge.storedTo(id) > 0;
    return NeededRows.read(logs.queries(), id, next, keys)
        .thenCompose(needed ->
            stopsAtEnd || needed.end() == next
                ? completedFuture(needed)
                : wasStored(id, needed.end() - 1)
                    .thenApply(stored -> stored ? needed : NeededRows.all(next)));
  }

  private CompletionStage<Boolean> wasStored(UUID id, long position) {
    return logs.queries()
        .contains(id, position)
        .thenCompose(found ->
            found
                ? completedFuture(true)
                : logs.storage().readLogBegin(id).thenApply(begin -> position < begin.position()));
  }

  private <T> void await(UUID id, CompletionStage<T> read, Consumer<T> next) {
    inFlight.add(id);
    steps.then(
        read,
        answer -> {
          inFlight.remove(id);
          next.accept(answer);
        });
  }
}
